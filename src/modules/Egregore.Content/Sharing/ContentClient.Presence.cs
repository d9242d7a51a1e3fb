using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// Not every player's machine has this module: bots have none, and pages load it on demand. Only players that have
// announced themselves can be asked. All clients have to know roughly the same players, or they draw different
// electors: each sends a greeting periodically, and a newcomer gets lists from a few others.
public sealed partial class ContentClient
{
    private const int GreetMs = 20_000;
    private const int GreetingsPerSecond = 5;
    private const int MeetMs = 1_000;
    private const int KnownMax = 2_048;
    private const int ListMax = 1_800;
    private const int ListsMax = 4;

    // Beside the kinds in a list of players.
    private const byte AbstainsBit = 0x80;

    private readonly Dictionary<PeerId, Presence> _known = [];
    private readonly Dictionary<PeerId, PeerId> _toldBy = [];
    private readonly HashSet<PeerId> _askedWho = [];
    private readonly HashSet<PeerId> _toldWho = [];
    private long _greetedMs = long.MinValue / 2;
    private long _greetedEarlyMs = long.MinValue / 2;
    private long _beganMs = long.MaxValue / 2;
    private long _metMs;
    private byte _greetedBreadth;

    /// <summary>
    /// When a player was last heard, whether the mesh knew them since, how much they keep, which kinds, and
    /// whether their machine cannot judge.
    /// </summary>
    private readonly record struct Presence(long HeardMs, bool IsMember, int Breadth, byte Kinds, bool Abstains);

    /// <summary>
    /// How often each one greets: in a large world less often, so that nobody hears more than a few greetings a second.
    /// </summary>
    private int GreetEveryMs => Math.Max(GreetMs, 1_000 / GreetingsPerSecond * _known.Count);

    private int AwayMs => 3 * GreetEveryMs;

    /// <summary>Players who can be asked, without this one.</summary>
    private List<PeerId> Players
    {
        get
        {
            NoteWhoLeft();
            return [.. _known.Keys];
        }
    }

    /// <summary>Those of them who care for one of these kinds.</summary>
    private List<PeerId> PlayersFor(byte kinds) => [.. Players.Where(player => (KindsOf(player) & kinds) != 0)];

    private byte KindsOf(PeerId player) =>
        player == Host.Self ? _kinds
        : _known.TryGetValue(player, out var presence) ? presence.Kinds
        : Kinds.All;

    /// <summary>The kind of a thing, or all for bytes that are none: everybody may judge those.</summary>
    private byte KindsOf(ReadOnlySpan<byte> creation) =>
        Creation.TryRead(creation, out var read) == VerifyError.None ? Kinds.Of(_catalog, read!.Thing) : Kinds.All;

    private void Heard(PeerId player, object? word = null, byte? listed = null)
    {
        if (player == Host.Self)
            return;
        if (_known.Count >= KnownMax && !_known.ContainsKey(player))
            _known.Remove(_known.MinBy(one => (_trust.Has(one.Key), one.Value.HeardMs)).Key);
        var greeting = word as Summary;
        var isGreeting = greeting is { Breadth: > 0 };
        var breadth = isGreeting ? Math.Min((int)greeting!.Breadth, ContentOptions.BreadthMax) : BreadthOf(player);
        var kinds = isGreeting ? Kinds.Read(greeting!.Kinds) : Kinds.Read(listed ?? KindsOf(player));
        var abstains = word switch
        {
            Summary summary => summary.Abstains,
            Who who => who.Abstains,
            _ => listed is { } bits ? (bits & AbstainsBit) != 0 : Abstains(player),
        };
        _known[player] = new Presence(Host.NowMs, false, breadth, kinds, abstains);
        _toldBy.Remove(player);
    }

    private bool Abstains(PeerId player) => player == Host.Self ? !CanJudge : _known.GetValueOrDefault(player).Abstains;

    private int BreadthOf(PeerId player) => _known.TryGetValue(player, out var presence) ? presence.Breadth : 1;

    /// <summary>The mesh tells when somebody leaves, but does not know everybody in a large world.</summary>
    private void NoteWhoLeft()
    {
        var nowMs = Host.NowMs;
        if (nowMs == _metMs)
            return;
        _metMs = nowMs;
        var members = Host.Players.ToHashSet();
        foreach (var (player, presence) in _known.ToArray())
        {
            var isMember = members.Contains(player);
            if ((presence.IsMember && !isMember) || nowMs - presence.HeardMs > AwayMs)
                _known.Remove(player);
            else if (isMember != presence.IsMember)
                _known[player] = presence with { IsMember = isMember };
        }
    }

    /// <summary>Says that this player is here, and asks the first few linked ones who else is.</summary>
    private void Greet()
    {
        var nowMs = Host.NowMs;
        var linked = Host.Linked;
        if (linked.Count == 0)
            return;
        _beganMs = Math.Min(_beganMs, nowMs);
        if (nowMs - _metMs >= MeetMs)
            NoteWhoLeft();
        foreach (var player in _toldWho.Count < ListsMax ? linked : [])
        {
            if (_askedWho.Count < KnownMax && _askedWho.Add(player))
                Host.Send(player, Signed.Pack(Word.Who(new Who { Abstains = !CanJudge })));
        }

        var breadth = nowMs - _beganMs < _options.SuperPeerAfterMs ? (byte)1 : _options.Breadth;
        if (nowMs - _greetedMs < GreetEveryMs && breadth == _greetedBreadth)
            return;
        (_greetedMs, _greetedBreadth) = (nowMs, breadth);
        var greeting = new Summary
        {
            Digest = _library.Digest,
            Breadth = breadth,
            Kinds = Kinds.Write(_kinds),
            Abstains = !CanJudge,
        };
        Host.Publish(Signed.Pack(Word.Summary(greeting)));
    }

    /// <summary>
    /// Answers follow the reverse route of this player's last greeting, whose links may have closed since. This renews
    /// the route, at most once in a greeting interval.
    /// </summary>
    private void GreetEarly()
    {
        if (Host.NowMs - _greetedEarlyMs >= GreetEveryMs)
            (_greetedEarlyMs, _greetedMs) = (Host.NowMs, long.MinValue / 2);
    }

    private bool Receive(PeerId from, Who who)
    {
        if (!who.IsAnswer)
        {
            if (!MayServe(from, _listedMs))
                return false;
            var players = Players.OrderByDescending(_trust.Has).Take(ListMax).ToArray();
            var answer = new Who
            {
                Players = [.. players.Select(player => (Member)player)],
                IsAnswer = true,
                Kinds = players
                    .Select(player => (byte)(Kinds.Write(KindsOf(player)) | (Abstains(player) ? AbstainsBit : 0)))
                    .ToArray(),
                Abstains = !CanJudge,
            };
            return Host.Send(from, Signed.Pack(Word.Who(answer)));
        }

        if (!_askedWho.Contains(from) || !_toldWho.Add(from))
            return false;
        // One alone could invent a crowd.
        var hasKinds = who.Kinds.Length == who.Players.Length;
        for (var i = 0; i < Math.Min(who.Players.Length, ListMax); i++)
        {
            PeerId player = who.Players[i];
            if (_known.ContainsKey(player))
                continue;
            if (_toldBy.TryGetValue(player, out var other) && other != from)
                Heard(player, listed: hasKinds ? who.Kinds.Span[i] : (byte)0);
            else if (_toldBy.Count < KnownMax)
                _toldBy[player] = from;
        }

        return true;
    }
}
