using Egregore.Judges;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Simulation.Immunity;

// No truth: each player's machine has the engine's JudgePart, and removes whom it convicts.
public sealed partial class ImmunityRun
{
    private const int JudgeTickUs = 100_000;
    private const int NoteUs = 60_000_000;

    private bool HasTruth => _settings.Server != 0;

    private void Judge(VirtualPlayer player)
    {
        if (HasTruth)
            return;
        player.Machine = new JudgeMachine(this, player);
        In(_random.Next(JudgeTickUs), () => Tick(player));
    }

    private void Tick(VirtualPlayer player)
    {
        if (player.IsGone)
            return;
        player.Machine!.Part.Tick();
        In(JudgeTickUs, () => Tick(player));
    }

    /// <summary>Everybody who is there hears it, sooner or later.</summary>
    private void Publish(VirtualPlayer from, byte[] message)
    {
        foreach (var player in _players)
        {
            if (player != from && !player.IsGone)
                SendReliably(from, player, () => player.Machine!.Part.Receive(from.Peer, message, isDirect: false));
        }
    }

    private void Removed(VirtualPlayer judge, PeerId peer)
    {
        if (Array.Find(_players, player => player.Peer == peer) is not { } player)
            return;
        player.Viewers.RemoveAll(viewer => viewer.Who == judge);
        if (!judge.IsHonest)
            return;
        player.IsRemoved = true;
        player.Removals++;
        // A proof convinces all, but those who came later have not heard it. A vote convinces those who watch the
        // player, and have links with others who do: half of them have to remove it.
        var isCaught =
            player.Cheat < Cheat.Equivocate
                ? Array.TrueForAll(_players, other =>
                    !other.IsHonest || other.JoinedUs > player.OffendedUs || other.Machine!.Has(peer)
                )
                : player.Removals >= player.Viewers.Count(viewer => viewer.Who is { IsHonest: true });
        if (isCaught && player.CaughtUs < 0)
            player.CaughtUs = _nowUs;
    }

    private void NotePenalties()
    {
        if (HasTruth)
            return;
        In(NoteUs, NotePenalties);
        foreach (var player in _players.Where(player => player.IsHonest))
        {
            player.IsPenalised |= Array.Exists(_players, other =>
                other.IsHonest && other.Machine!.Part.PenaltyOf(player.Peer) is not null
            );
            player.IsAccused |= player.IsPenalised;
        }
    }

    /// <summary>A player's machine, as the part sees it.</summary>
    internal sealed class JudgeMachine : IJudgeHost
    {
        private readonly ImmunityRun _run;
        private readonly VirtualPlayer _player;

        public JudgeMachine(ImmunityRun run, VirtualPlayer player)
        {
            (_run, _player) = (run, player);
            Part.Start(this);
        }

        public JudgePart Part { get; } = new();

        public PeerId Self => _player.Peer;

        public ReadOnlyMemory<byte> PublicKey => _player.Key.PublicKey;

        public long NowMs => _run.NowMs;

        public IReadOnlyList<PeerId> Players => Array.ConvertAll(_run._players, player => player.Peer);

        public IReadOnlyList<PeerId> Linked =>
            [
                .. _run
                    ._players.Where(player => player.Viewers.Exists(viewer => viewer.Who == _player))
                    .Select(player => player.Peer),
            ];

        public Egregore.World.IReflexRules Rules => _run._rules;

        public bool HasServer => false;

        public bool Has(PeerId player) => Part.Removed.Contains(player);

        public int WeightOf(PeerId player) => 1;

        public int Random(int exclusiveMax) => _run._random.Next(exclusiveMax);

        public bool Publish(ReadOnlySpan<byte> message)
        {
            _run.Publish(_player, message.ToArray());
            return true;
        }

        public bool Send(PeerId player, ReadOnlySpan<byte> message)
        {
            if (Array.Find(_run._players, other => other.Peer == player) is not { IsGone: false } to)
                return false;
            var copy = message.ToArray();
            _run.SendReliably(_player, to, () => to.Machine!.Part.Receive(Self, copy, isDirect: true));
            return true;
        }

        public bool Route(PeerId player, ReadOnlySpan<byte> message) => false;

        public void Sign(ReadOnlySpan<byte> bytes, Action<ReadOnlyMemory<byte>> then) => then(_player.Key.Sign(bytes));

        public void Verify(
            ReadOnlySpan<byte> publicKey,
            ReadOnlySpan<byte> signature,
            ReadOnlySpan<byte> bytes,
            Action<bool> then
        ) => then(VirtualKey.Verify(publicKey, signature, bytes));

        public void Accuse(ReadOnlySpan<byte> accusation) { }

        public void Remove(PeerId player) => _run.Removed(_player, player);

        public void Admit(PeerId player) { }

        public void Save(ReadOnlySpan<byte> state) { }

        public void Emit(ReadOnlySpan<byte> news) { }
    }
}
