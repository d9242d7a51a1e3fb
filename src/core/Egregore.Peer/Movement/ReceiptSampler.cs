using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Tells the server what the mesh shows this client, so that it can find decoys, and confirm that neighbours fix their
/// inputs on time. The sample is taken at a random moment of each second, which a neighbour cannot foresee.
/// </summary>
/// <remarks>
/// Direct neighbours are sampled more often in a game with lag compensation, when one of them is not drawn, and
/// before a server feed ends.
/// </remarks>
internal sealed class ReceiptSampler(ClientCore client)
{
    // The interval is between this and twice this.
    private const int ExtraIntervalMs = 150;

    // Beyond the ticks that a neighbour may send together.
    private const int SilentMsMax = 200;

    private readonly MotionReceipt[] _items = new MotionReceipt[ProtocolLimits.ReceiptsMax];
    private int _count;
    private uint _tick;
    private uint _salt;
    private long _sampleAtMs;
    private long _extraAtMs;
    private bool _isUrgent;
    private int _turn;

    /// <summary>Takes an extra sample of the direct neighbours, as soon as the rate allows.</summary>
    public void SendSoon() => _isUrgent = true;

    /// <summary>
    /// Marks a near neighbour who is silent now. Call it before each of its states too, so that every gap is reported
    /// and not only those that a sample happens to meet.
    /// </summary>
    public void NoteGap(Neighbour neighbour, long nowMs) =>
        neighbour.Claim.HadGap |=
            client.Rules.RewindMs == 0
            && IsSilent(neighbour, nowMs)
            && neighbour.LastAcceptedTick is not null
            && client.Player.Position.DistanceTo(client.Rules.Position(neighbour.LastAccepted))
                <= ProtocolLimits.NearUnits;

    public void Sample(long nowMs)
    {
        if (nowMs < _sampleAtMs)
            return;
        _sampleAtMs = long.MaxValue;
        SampleDirect(nowMs);
        // If not all relayed positions fit, the next second continues with the rest.
        var neighbours = client.Nearby.All;
        for (var left = neighbours.Count; left > 0 && _count < _items.Length; left--)
        {
            if (neighbours[_turn = (_turn + 1) % neighbours.Count] is { Claim.IsNew: true } neighbour)
                Add(neighbour);
        }
    }

    /// <summary>Sends the samples that are due. Returns whether there were any.</summary>
    public bool Send(long nowMs, bool isNewSecond)
    {
        if (isNewSecond)
        {
            // A slow frame may have passed over the moment.
            if (_sampleAtMs != long.MaxValue)
                _sampleAtMs = nowMs;
            Sample(nowMs);
            _sampleAtMs = nowMs + client.Modules.Random.Next(ProtocolLimits.BatchMs);
            return Flush();
        }

        if (nowMs < _extraAtMs || !(_isUrgent || client.Rules.RewindMs > 0))
            return false;
        (_isUrgent, _extraAtMs) = (false, nowMs + ExtraIntervalMs + client.Modules.Random.Next(ExtraIntervalMs));
        var hasSent = Flush();
        SampleDirect(nowMs);
        return Flush() || hasSent;
    }

    private void SampleDirect(long nowMs)
    {
        (_tick, _salt, _count) = ((uint)client.Player.Tick, (uint)client.Modules.Random.Next(int.MaxValue), 0);
        foreach (var neighbour in client.Nearby.All)
        {
            // A fight cannot wait until the neighbour counts as missing.
            neighbour.Claim.WasRefused |= client.Rules.RewindMs > 0 && IsSilent(neighbour, nowMs);
            NoteGap(neighbour, nowMs);
            if (neighbour.Claim is { DirectCount: > 0 } or { WasRefused: true } or { HadGap: true })
                Add(neighbour);
        }
    }

    private bool IsSilent(Neighbour neighbour, long nowMs) =>
        nowMs - neighbour.HeardItselfMs is < NeighbourTable.PeersYieldMs and var silentMs
        && silentMs > SilentMsMax + (client.Mesh.Options.MotionTogether * 1_000 / client.Rules.TickRateHz);

    private bool Flush()
    {
        if (_count == 0)
            return false;
        var receipts = new Receipts
        {
            Tick = _tick,
            Salt = _salt,
            Items = [.. _items.AsSpan(0, _count)],
        };
        client.Server.Send(Kind.Receipts, receipts.ToArray());
        _count = 0;
        return true;
    }

    private void Add(Neighbour neighbour)
    {
        var claim = neighbour.Claim;
        if (neighbour.Handle == 0 || _count == _items.Length)
            return;
        neighbour.Claim = default;
        // A refused state may be the jump back from a decoy, so the server checks the last one that was drawn.
        if ((claim.WasRefused || claim.HadGap) && neighbour.LastAcceptedTick is { } tick)
            claim.Set(tick, client.Rules.Position(neighbour.LastAccepted));
        var lateMs =
            claim.WasRefused ? ProtocolLimits.RefusedReceipt
            : claim.HadGap && neighbour.LastAcceptedTick is not null ? ProtocolLimits.GapReceipt
            : claim.DirectCount == 0 ? ProtocolLimits.RelayedReceipt
            : Small(claim.LateMs);
        var at = claim.Position;
        _items[_count++] = new MotionReceipt(
            neighbour.Handle,
            Small((int)(_tick - claim.Tick)),
            (ushort)(at.RawX >> 4),
            (ushort)(at.RawY >> 4),
            (ushort)(at.RawZ >> 4),
            lateMs,
            InputRuns.SaltedHash(neighbour.LastAccepted, _salt)
        );
    }

    private static short Small(long value) => (short)Math.Clamp(value, -short.MaxValue, short.MaxValue);
}

/// <summary>What the mesh has said of a neighbour since the last receipt.</summary>
internal struct MeshClaim
{
    private const int JitterMs = 50;
    private const int SpikeMs = 200;

    private long _leastMs;
    private long _mostMs;
    private long _sumMs;

    public bool IsNew;

    /// <summary>Whether one of its states was not drawn, or has not come.</summary>
    public bool WasRefused;

    /// <summary>Whether it was silent for longer than a lost message explains.</summary>
    public bool HadGap;
    public uint Tick;
    public Position Position;

    /// <summary>How many messages came from the neighbour itself.</summary>
    public int DirectCount;

    /// <summary>Their least delay, by which they are played back. Heavy jitter counts as delay.</summary>
    public readonly long LateMs => Math.Max(_leastMs, Math.Max((_sumMs / DirectCount) - JitterMs, _mostMs - SpikeMs));

    public void AddDelay(long ms)
    {
        (_leastMs, _mostMs) = DirectCount++ == 0 ? (ms, ms) : (Math.Min(_leastMs, ms), Math.Max(_mostMs, ms));
        _sumMs += ms;
    }

    public void Set(uint tick, Position position) => (IsNew, Tick, Position) = (true, tick, position);
}
