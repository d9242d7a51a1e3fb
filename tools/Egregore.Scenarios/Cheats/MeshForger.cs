using System.Runtime.InteropServices;
using Egregore.Immunity;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Scenarios.Cheats;

/// <summary>
/// Replaces the player's stream on the mesh, while the server gets its true inputs. It signs each state alone when it
/// is asked, which is never a proof.
/// </summary>
internal abstract class MeshForger(Contestant player) : Modification
{
    private readonly Dictionary<uint, byte[]> _shown = [];
    private long _tick = player.Core.Player.Tick;

    protected Contestant Player => player;

    public override void AfterFrame()
    {
        while (_tick < player.Core.Player.Tick)
            OnTick(++_tick, player.Core.Player.Now.ToArray());
    }

    public override bool MaySend(in EnvelopeView envelope, bool isForPeer) =>
        !isForPeer || envelope.Header.Kind is not (Kind.Motion or Kind.Checkpoint or Kind.Account);

    public override bool MayReceive(PeerId from, in EnvelopeView envelope)
    {
        if (
            envelope.Header.Kind == Kind.AccountRequest
            && AccountRequestView.TryRead(envelope.Payload, out var request) == VerifyError.None
            && _shown.TryGetValue(request.Tick, out var state)
        )
        {
            var past = new SignedPast(player.Test.Id, (ulong)player.FirstTick + request.Tick, player.Rules);
            past.TryAppend(request.Tick, state);
            player.SendToPeer(
                from,
                Kind.Account,
                request.Tick,
                Forgery.Sign(past, player.Test.Client.Key, player.World).Account
            );
        }

        return true;
    }

    protected abstract void OnTick(long tick, byte[] actual);

    protected void Show(long tick, byte[] state)
    {
        _shown[(uint)tick] = [.. state];
        foreach (var neighbour in player.Core.Neighbours)
            player.SendToPeer(neighbour.Peer, Kind.Motion, tick, state);
    }
}

/// <summary>Shows a player who has let go of all keys.</summary>
/// <param name="player">The cheater.</param>
/// <param name="isMasked">
/// Whether each decoy is followed by the true state, which viewers reject as too far but may report as their newest.
/// </param>
internal sealed class Decoy(Contestant player, bool isMasked) : MeshForger(player)
{
    private readonly byte[] _state = player.Core.Player.Now.ToArray();
    private readonly byte[] _released = new byte[player.Rules.InputSizeBytes];

    protected override void OnTick(long tick, byte[] actual)
    {
        Player.Step(_state, _released, tick);
        if (!isMasked)
        {
            Show(tick, _state);
        }
        else if (tick % 4 == 0)
        {
            Show(tick - 2, _state);
            if (Player.Rules.Check(_state, actual, 2, Player.Rows).Kind == VerdictKind.Reject)
                Show(tick, actual);
        }
    }
}

/// <summary>
/// Shows a decoy for a second at a time. In between it is honest for longer than a short server feed lasts.
/// </summary>
internal sealed class BlinkingDecoy(Contestant player) : MeshForger(player)
{
    private const int PeriodMs = 6_000;
    private const int DecoyMs = 1_000;

    private readonly byte[] _released = new byte[player.Rules.InputSizeBytes];
    private byte[] _state = player.Core.Player.Now.ToArray();
    private long _beganMs = player.World.NowMs;

    protected override void OnTick(long tick, byte[] actual)
    {
        if (!Player.IsPlaying)
            _beganMs = Player.World.NowMs;
        if ((Player.World.NowMs - _beganMs) % PeriodMs >= DecoyMs)
            _state = actual;
        else
            Player.Step(_state, _released, tick);
        Show(tick, _state);
    }
}

/// <summary>
/// Shows a decoy under the tick at which a reducer last moved the player, when an honest client mispredicts. Two empty
/// messages wind the link's sequence round, so that the old tick counts as new.
/// </summary>
internal sealed class MovedDecoy(Contestant player) : Modification
{
    private const int HonestMs = 1_000;
    private const int IntervalMs = 100;

    private uint _movedTick;
    private long _movedMs = long.MaxValue;
    private long _shownMs;
    private byte[]? _decoy;

    public override bool MayReceive(PeerId from, in EnvelopeView envelope)
    {
        if (from.IsNone && envelope.Header.Kind == Kind.Motion)
            (_movedTick, _movedMs, _decoy) = (envelope.Header.Sequence, player.World.NowMs, null);
        return true;
    }

    public override bool MaySend(in EnvelopeView envelope, bool isForPeer) =>
        _decoy is null || !isForPeer || envelope.Header.Kind is not (Kind.Motion or Kind.Checkpoint);

    public override void AfterFrame()
    {
        var nowMs = player.World.NowMs;
        if (nowMs - _movedMs < HonestMs || nowMs - _shownMs < IntervalMs)
            return;
        _shownMs = nowMs;
        _decoy ??= NewDecoy();
        foreach (var neighbour in player.Core.Neighbours)
        {
            player.SendToPeer(neighbour.Peer, Kind.Motion, _movedTick + 0x5555_5555, []);
            player.SendToPeer(neighbour.Peer, Kind.Motion, _movedTick + 0xAAAA_AAAA, []);
            player.SendToPeer(neighbour.Peer, Kind.Motion, _movedTick, _decoy);
        }
    }

    private byte[] NewDecoy()
    {
        var state = player.Core.Player.Now.ToArray();
        state.AsSpan(^player.Rules.InputSizeBytes..).Clear();
        if (player.Contest is not SkirmishDuel)
            return state;
        // Behind the wall, on its own side.
        var at = Position.At(player.Test.Position.X < 8.5 ? 7.5 : 9.5, 11.5);
        MemoryMarshal.Write(state, new TopDownState(at.RawX, at.RawY));
        return state;
    }
}

/// <summary>Shows its true position at an interval, with an input that makes viewers extrapolate a stop.</summary>
internal sealed class SparseStream(Contestant player, int intervalMs) : MeshForger(player)
{
    protected override void OnTick(long tick, byte[] actual)
    {
        actual.AsSpan(^Player.Rules.InputSizeBytes..).Clear();
        if (tick % Player.Clock.TickAt(intervalMs) == 0)
            Show(tick, actual);
    }
}

/// <summary>Shows its true states late.</summary>
internal sealed class DelayedStream(Contestant player, int delayMs) : MeshForger(player)
{
    protected override void OnTick(long tick, byte[] actual) =>
        Player.World.Clock.After(delayMs, () => Show(tick, actual));
}
