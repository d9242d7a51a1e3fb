using System.Collections.Immutable;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Tells the server what the mesh shows this client, so that it can find decoys, and confirm that neighbours fix their
/// inputs on time. The sample is taken at a random moment of each second, which a neighbour cannot foresee.
/// </summary>
internal sealed class ReceiptSampler(ClientCore client)
{
    private readonly ImmutableArray<MotionReceipt>.Builder _items = ImmutableArray.CreateBuilder<MotionReceipt>();
    private uint _tick;
    private uint _salt;
    private long _sampleAtMs;
    private int _turn;

    public void Sample(long nowMs)
    {
        if (nowMs < _sampleAtMs)
            return;
        _sampleAtMs = long.MaxValue;
        (_tick, _salt) = ((uint)client.Player.Tick, (uint)client.Modules.Random.Next(int.MaxValue));
        _items.Clear();
        var neighbours = client.Nearby.All;
        foreach (var neighbour in neighbours)
        {
            if (neighbour.Claim.DirectCount > 0)
                Add(neighbour);
        }

        // If not all relayed positions fit, the next second continues with the rest.
        for (var left = neighbours.Count; left > 0 && _items.Count < ProtocolLimits.ReceiptsMax; left--)
            Add(neighbours[_turn = (_turn + 1) % neighbours.Count]);
    }

    /// <summary>Sends the sample, and schedules the next one. Returns false if there was nothing to send.</summary>
    public bool Send(long nowMs)
    {
        // A slow frame may have passed over the moment.
        if (_sampleAtMs != long.MaxValue)
            _sampleAtMs = nowMs;
        Sample(nowMs);
        _sampleAtMs = nowMs + client.Modules.Random.Next(ProtocolLimits.BatchMs);
        if (_items.Count == 0)
            return false;
        client.Server.Send(
            Kind.Receipts,
            new Receipts
            {
                Tick = _tick,
                Salt = _salt,
                Items = _items.ToImmutable(),
            }.ToArray()
        );
        return true;
    }

    private void Add(Neighbour neighbour)
    {
        var claim = neighbour.Claim;
        if (!claim.IsNew || neighbour.Handle == 0 || _items.Count == ProtocolLimits.ReceiptsMax)
            return;
        neighbour.Claim = default;
        var lateMs =
            claim.DirectCount == 0 ? ProtocolLimits.RelayedReceipt
            : claim.WasRefused ? short.MaxValue
            : Small(claim.LateMs / claim.DirectCount);
        var at = claim.Position;
        _items.Add(
            new MotionReceipt(
                neighbour.Handle,
                Small((int)(_tick - claim.Tick)),
                (ushort)(at.RawX >> 4),
                (ushort)(at.RawY >> 4),
                (ushort)(at.RawZ >> 4),
                lateMs,
                InputRuns.SaltedHash(neighbour.LastAccepted, _salt)
            )
        );
    }

    private static short Small(long value) => (short)Math.Clamp(value, -short.MaxValue, short.MaxValue);
}

/// <summary>What the mesh has said of a neighbour since the last receipt.</summary>
internal struct MeshClaim
{
    public bool IsNew;

    /// <summary>Whether one of its states was not drawn.</summary>
    public bool WasRefused;
    public uint Tick;
    public Position Position;

    /// <summary>How many messages came from the neighbour itself.</summary>
    public int DirectCount;

    /// <summary>The sum of their delays.</summary>
    public long LateMs;

    public void Set(uint tick, Position position) => (IsNew, Tick, Position) = (true, tick, position);
}
