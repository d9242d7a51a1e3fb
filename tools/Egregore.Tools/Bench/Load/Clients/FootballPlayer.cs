using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;
using Egregore.World.Rollback;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// Runs about with a keyboard, and kicks. It changes its keys as often as a <see cref="Play.FootballBot"/>, and
/// acknowledges confirmations without simulating them.
/// </summary>
internal sealed class FootballPlayer(LightSocket socket, string ticket, int index)
    : LightPlayer<Football.Pad>(socket, ticket, index, Football.TicksPerSecond)
{
    private const double KeptKeysShare = 0.35;
    private const double KickShare = 0.1;

    private readonly Random _random = new(index);
    private long _decidesAtMs;
    private long _confirmedTick;

    protected override Kind InputKind => Kind.RollbackInputs;

    protected override void Decide(long nowMs)
    {
        if (nowMs < _decidesAtMs)
            return;
        _decidesAtMs = nowMs + _random.Next(150, 350);
        if (_random.NextDouble() >= KeptKeysShare)
            Input = new(Stick.Of(_random.Next(-1, 2), _random.Next(-1, 2)), _random.NextDouble() < KickShare);
    }

    protected override int WriteDigest(Span<byte> payload)
    {
        var state = _confirmedTick == 0 ? ReplicaState.Loading : ReplicaState.Synchronized;
        MemoryMarshal.Write(payload, new InputDigest((uint)_confirmedTick, Count: 0, state));
        return InputDigest.HeadBytes;
    }

    protected override void OnMessage(Kind kind, uint sequence, ReadOnlySpan<byte> payload, long nowMs)
    {
        base.OnMessage(kind, sequence, payload, nowMs);
        if (kind == Kind.Keyframe)
            _confirmedTick = MemoryMarshal.Read<long>(payload);
        if (kind != Kind.Confirmation || _confirmedTick == 0)
            return;
        var tick = MotionClock.Expand(MemoryMarshal.Read<SnapshotHeader>(payload).Number, _confirmedTick);
        _confirmedTick = Math.Max(_confirmedTick, tick);
        ServedMs = nowMs;
    }
}
