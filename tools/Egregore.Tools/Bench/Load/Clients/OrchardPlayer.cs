using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Tools.Bench.Load;

/// <summary>
/// A hero of Orchard, which follows only the monsters. It predicts no paths, so after each dash it provokes a
/// correction, which tells it where it is.
/// </summary>
internal sealed class OrchardPlayer(LightSocket socket, string ticket, int index, Hunter hunter)
    : LightPlayer<ClickToMoveInput>(socket, ticket, index, Motion.TickRateHz)
{
    private const uint WrongChecksum = 1;

    private static readonly IMotion Motion = new ClickToMove(new TopDown());

    private readonly SnapshotReader _snapshots = new(UncompressedStates.Of(Motion).PackedBytes + 1);
    private readonly Dictionary<ushort, (PeerId Id, Position At)> _monsters = [];
    private bool _hasDashed;

    protected override int HeartbeatMs => ProtocolLimits.OrderCheckMs;

    protected override void Decide(long nowMs)
    {
        if (!hunter.IsDue(nowMs))
            return;
        var prey = FindNearestMonster();
        switch (hunter.Decide(prey?.At, nowMs))
        {
            case Hunt.Click:
                Input = ClickToMoveInput.To(hunter.Goal);
                break;
            case Hunt.Dash:
                Call(Skills.Calls.Dash(hunter.Goal), Tick);
                _hasDashed = true;
                break;
            case Hunt.Strike:
                Call(Combat.Calls.Strike(prey!.Value.Id), Tick);
                break;
        }
    }

    protected override void OnSampled() => Input = default;

    protected override uint TakeChecksum() => Interlocked.Exchange(ref _hasDashed, false) ? WrongChecksum : 0;

    protected override void OnAnswer(long nowMs) => ServedMs = nowMs;

    protected override void OnMessage(Kind kind, uint sequence, ReadOnlySpan<byte> payload, long nowMs)
    {
        base.OnMessage(kind, sequence, payload, nowMs);
        switch (kind)
        {
            case Kind.Motion:
                hunter.Here = Motion.Position(payload[..Motion.StateSizeBytes]);
                break;
            case Kind.Neighbours when NeighboursView.TryRead(payload, out var near) == VerifyError.None:
                OnNeighbours(near);
                break;
            case Kind.Snapshot when _monsters.Count > 0:
                OnSnapshot(payload[SnapshotHeader.SizeBytes..]);
                break;
        }
    }

    private (PeerId Id, Position At)? FindNearestMonster() =>
        _monsters.Count == 0 ? null : _monsters.Values.MinBy(monster => monster.At.DistanceTo(hunter.Here));

    private void OnNeighbours(NeighboursView near)
    {
        for (var i = 0; i < near.Left.Count; i++)
        {
            if (_monsters.Remove(near.Left[i]))
                _snapshots.Remove(near.Left[i]);
        }

        for (var i = 0; i < near.Peers.Count; i++)
        {
            var one = near.Peers[i];
            if (one.IsBot && _monsters.TryAdd(one.Handle, (one.Peer, Position.FromRaw(one.X, one.Y, one.Z))))
                _snapshots.Add(one.Handle);
        }
    }

    private void OnSnapshot(ReadOnlySpan<byte> records)
    {
        for (ushort handle = 0; _snapshots.TryRead(ref records, ref handle, out var at, out _); )
        {
            // A snapshot has a flat game's y in its z.
            if (_monsters.TryGetValue(handle, out var monster))
                _monsters[handle] = (monster.Id, Position.FromRaw(at.RawX, at.RawZ, 0));
        }
    }
}
