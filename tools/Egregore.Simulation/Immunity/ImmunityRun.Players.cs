using Egregore.Immunity;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Simulation.Immunity;

// The players: who they are, what they send, and what their neighbours make of it.
public sealed partial class ImmunityRun
{
    private const int TickUs = 50_000;
    private const int LongLinks = 3;

    private void Populate()
    {
        var keys = _players.Select(_ => NewKey()).ToArray();
        foreach (var key in keys)
        {
            // Each has played for 2 to 20 hours before, a minute at a time.
            for (var minute = 60 * (2 + _random.Next(19)); minute > 0; minute--)
                _trust.Saw(key.Peer, StartMs - (minute * 60_000L));
        }

        var order = keys.Select((_, index) => (index, _random.Next())).OrderBy(entry => entry.Item2).ToArray();
        var all = keys.Sum(key => (long)_trust.WeightOf(key.Peer, StartMs));
        long together = 0;
        var cheats = (int)(_settings.Cheats * keys.Length);
        foreach ((var index, _) in order)
        {
            var weight = _trust.WeightOf(keys[index].Peer, StartMs);
            var isColluder = together + weight <= _settings.Colluders * all;
            together += isColluder ? weight : 0;
            var isCheat = cheats > 0 && (isColluder || _settings.Colluders == 0);
            var cheat = isCheat
                ? (Cheat)(1 + ((cheats-- + (int)_settings.Seed) % (int)Cheat.Clairvoyance))
                : Cheat.None;
            _players[index] = new VirtualPlayer(index, keys[index], isColluder, cheat, ref _random)
            {
                JoinedUs = _nowUs,
            };
        }

        _result.ColluderWeightBefore = ColluderWeight();
        foreach (var player in _players)
            Start(player);
    }

    private VirtualKey NewKey() => new(_settings.Seed, ++_keys);

    private void Start(VirtualPlayer player)
    {
        for (var i = 1; i <= _settings.Links / 2; i++)
        {
            Watch(player, _players[(player.Index + i) % _players.Length]);
            Watch(player, _players[(player.Index + _players.Length - i) % _players.Length]);
        }

        foreach (var far in Draw(player, LongLinks))
            Watch(player, far);
        if (HasTruth)
            DrawWitnesses(player);
        Judge(player);
        In(_random.Next(TickUs), () => Step(player));
        if (player.Cheat != Cheat.None)
            In(10_000_000 + _random.Next(10_000_000), () => player.IsCheating = true);
    }

    private void Watch(VirtualPlayer player, VirtualPlayer? who, bool isJuror = false) =>
        player.Viewers.Add(
            new Viewer(who, player, NowMs)
            {
                IsJuror = isJuror,
                HearsOtherStory =
                    who is { IsColluder: false }
                    && player.Viewers.Count(viewer => viewer.Who is { IsColluder: false }) % 2 == 1,
            }
        );

    private void Step(VirtualPlayer player)
    {
        if (player.IsGone)
            return;
        In(player.IsCheating && player.Cheat == Cheat.Pace ? TickUs * 5 / 6 : TickUs, () => Step(player));
        var before = player.State;
        player.Step(ref _random);
        NoteOffence(player, before);
        TellWitnesses(player);
        TellPlace(player);
        var isSurrounded = _settings.Surrounded != 0 && player.IsCheating;

        // Held back for four fifths of each second, and then sent at once.
        var phase = player.Tick % 20;
        var heldUs = player.IsCheating && player.Cheat == Cheat.Delay && phase < 16 ? (16 - phase) * TickUs : 0;
        var actions =
            player.IsCheating && player.Cheat == Cheat.Spam ? 5
            : player.Tick % 10 == 0 ? 1
            : 0;
        var tick = player.Tick;
        // Jurors may be drawn meanwhile.
        for (var i = 0; i < player.Viewers.Count; i++)
        {
            var viewer = player.Viewers[i];
            // Those who work together say what they like, whatever they see.
            if (viewer.Who is { IsColluder: true } or { IsGone: true } || (isSurrounded && viewer.Who is not null))
                continue;
            if (phase == 0)
                Meet(player, viewer);
            for (var action = 0; action < actions; action++)
                SendReliably(player, viewer.Who, () => Tell(player, viewer, viewer.Watch.Action(NowMs)));
            if ((tick + i) % 3 == 0)
                Compare(player, viewer);
            if (_random.Chance(_settings.Loss))
                continue;
            var state = player.StateFor(viewer);
            // Jurors get it by way of truth.
            var wayUs = viewer.IsJuror ? PathUs(player, null) + PathUs(null, viewer.Who) : PathUs(player, viewer.Who);
            In(heldUs + wayUs, () => Receive(player, viewer, tick, state));
        }

        if (phase == 0 && player.IsHonest && _random.Chance(_settings.Churn))
            Replace(player);
    }

    /// <summary>Once a second: a heartbeat, something hit, and something acted on.</summary>
    private void Meet(VirtualPlayer player, Viewer viewer)
    {
        if (!_random.Chance(2 * _settings.Loss))
        {
            var rttUs = PathUs(player, viewer.Who) + PathUs(viewer.Who, player);
            viewer.Watch.Tolerance.Heartbeat((int)(rttUs / 1_000));
        }

        // Whoever looks is right four times out of five.
        var aims = _random.Chance(player.IsCheating && player.Cheat == Cheat.Aim ? 0.8 : 0.2);
        Tell(player, viewer, viewer.Watch.Hit(aims ? 90 : 240, NowMs));
        var guesses = _random.Chance(player.IsCheating && player.Cheat == Cheat.Clairvoyance ? 0.8 : 0.2);
        Tell(player, viewer, viewer.Watch.Act(!guesses, NowMs));
    }

    private void NoteOffence(VirtualPlayer player, byte[] before)
    {
        if (!player.IsCheating || player.OffendedUs >= 0)
            return;
        var isForbidden = player.Cheat switch
        {
            Cheat.Speed or Cheat.Dash or Cheat.Teleport => _rules.CheckAnywhere(before, player.State, 1),
            Cheat.Fly or Cheat.NoClip or Cheat.Withhold => _rules.Check(before, player.State, 1, _world),
            _ => Verdict.Reject("from the first tick"),
        };
        if (isForbidden.Kind == VerdictKind.Reject)
            player.OffendedUs = _nowUs;
    }

    private void Receive(VirtualPlayer player, Viewer viewer, uint tick, byte[] state)
    {
        viewer.Sent.Add(tick, state);
        var verdict =
            viewer.Newest is null || tick <= viewer.NewestTick
                ? Verdict.Ignore
                : _rules.Check(viewer.Newest, state, (int)(tick - viewer.NewestTick), _world);
        if (verdict.Kind == VerdictKind.Reject)
            Ask(player, viewer, tick);
        else if (tick > viewer.NewestTick)
            (viewer.Newest, viewer.NewestTick) = (state, tick);
        Tell(player, viewer, viewer.Watch.State(tick, verdict, NowMs));
    }

    /// <summary>Seven times a second each neighbour tells another one what it was sent last.</summary>
    private void Compare(VirtualPlayer player, Viewer viewer)
    {
        var other = player.Viewers[_random.Next(player.Viewers.Count)];
        var tick = viewer.NewestTick;
        if (other == viewer || other.Who is { IsColluder: true } || !viewer.Sent.TryGet(tick, out var span))
            return;
        var sent = span.ToArray();
        In(PathUs(viewer.Who, other.Who), () =>
        {
            if (!other.Sent.TryGet(tick, out var state) || state.SequenceEqual(sent))
                return;
            other.IsContradicted = true;
            Ask(player, other, tick);
        });
    }

    private void Ask(VirtualPlayer player, Viewer viewer, uint tick)
    {
        if (NowMs - viewer.AskedMs < 500)
            return;
        viewer.AskedMs = NowMs;
        viewer.Watch.Ask(NowMs);
        SendReliably(viewer.Who, player, () =>
        {
            if (!player.IsGone && player.Account(tick, viewer) is { } account)
                SendReliably(player, viewer.Who, () => Answered(player, viewer, account));
        });
    }

    private void Answered(VirtualPlayer player, Viewer viewer, byte[] account)
    {
        var verdict = Judge(player, viewer, account);
        if (verdict == AccountVerdict.Proof && !HasTruth)
            viewer.Who!.Machine!.Part.OnViolation(Kind.Accusation, account);
        else if (verdict == AccountVerdict.Proof)
            SendReliably(viewer.Who, null, () => Prove(player, account));
        if (viewer.IsContradicted && HasTruth)
            SendReliably(viewer.Who, null, () => ProveTwofold(player, account));
        Tell(player, viewer, viewer.Watch.Answer(verdict, NowMs));
    }

    private void Replace(VirtualPlayer left)
    {
        left.IsGone = true;
        _gone.Add(left);
        var joined = new VirtualPlayer(left.Index, NewKey(), false, Cheat.None, ref _random) { JoinedUs = _nowUs };
        _players[left.Index] = joined;
        foreach (var player in _players)
        {
            if (player.Viewers.RemoveAll(viewer => viewer.Who == left) > 0)
                Watch(player, joined);
        }

        Start(joined);
    }
}
