using System.ComponentModel;
using Egregore.World.Replication;

namespace Egregore.World.Client;

/// <summary>What a client does with a correction.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CorrectionVerdict
{
    Apply,

    /// <summary>It is a copy, is out of date, or has overtaken the rows of a call or a touch.</summary>
    Skip,

    /// <summary>It is malformed, or its baseline is unknown. The server has to send another one.</summary>
    Unreadable,
}

/// <summary>Puts a local seat's corrections in order, and restores their whole rows.</summary>
/// <remarks>
/// Each correction comes over the socket, and perhaps earlier or later as a datagram. Its rows are differences from
/// rows whose checksum this client has sent, so the reader keeps those.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CorrectionReader(PredictedSeat seat)
{
    // At most one is sent in each tick. A baseline is up to 48 ticks old, and the rest is for the round trip.
    private const int SentMax = 128;

    private readonly (uint Checksum, List<ControlledRow>? Rows)[] _sent = new (uint, List<ControlledRow>?)[SentMax];
    private readonly List<ControlledRow> _noRows = [];
    private readonly CorrectionRows _format = new();
    private readonly PartWriter _rows = new();
    private int _newestSent;

    // The newest state that the seat has taken from the server. Only corrections have a serial number.
    private (long Tick, byte? Serial, bool IsDatagram) _newest;

    // The socket has brought the rows up to this transaction, even if no delta has named it.
    private ulong _deliveredTransaction;

    /// <summary>The last call that the correction to apply includes.</summary>
    public uint LastCall { get; private set; }

    /// <summary>Its rows, for <see cref="Predictor.Reconcile"/>. They are valid until the next one is read.</summary>
    public ReadOnlySpan<byte> Rows => _rows.Written.Span;

    /// <summary>Call it for each welcome, with the tick of its state.</summary>
    public void Restart(long tick)
    {
        _newest = (tick, null, false);
        _deliveredTransaction = 0;
    }

    /// <summary>Keeps the seat's present rows, whose checksum is being sent.</summary>
    public void Remember(uint checksum)
    {
        if (seat.Rows.Count == 0 || _sent[_newestSent].Checksum == checksum)
            return;
        _newestSent = (_newestSent + 1) % SentMax;
        var rows = _sent[_newestSent].Rows ?? [];
        rows.Clear();
        rows.AddRange(seat.Rows);
        _sent[_newestSent] = (checksum, rows);
    }

    /// <param name="tick">The correction's tick.</param>
    /// <param name="bytes">What follows its state and marks; empty for a client without prediction. Untrusted.</param>
    /// <param name="isDatagram">Whether it has come as a datagram.</param>
    /// <param name="transaction">The cache's <see cref="ClientCache.Transaction"/>.</param>
    public CorrectionVerdict Read(long tick, ReadOnlySpan<byte> bytes, bool isDatagram, ulong transaction)
    {
        var reader = new PartReader(bytes);
        var header = bytes.IsEmpty ? default : CorrectionHeader.Read(ref reader);
        if (reader.Failed)
            return CorrectionVerdict.Unreadable;
        if (!isDatagram)
            _deliveredTransaction = Math.Max(_deliveredTransaction, header.Transaction);
        if (header.Transaction > Math.Max(transaction, _deliveredTransaction))
            return CorrectionVerdict.Skip;
        // The socket keeps its own messages in order.
        if (!bytes.IsEmpty && (isDatagram || _newest.IsDatagram) && !IsNewer(tick, header.Serial))
            return CorrectionVerdict.Skip;
        _rows.Clear();
        if (Find(header.Baseline) is not { } baseline || !_format.TryRead(ref reader, baseline, _rows))
            return CorrectionVerdict.Unreadable;
        LastCall = header.LastCall;
        _newest = (tick, bytes.IsEmpty ? null : header.Serial, isDatagram);
        return CorrectionVerdict.Apply;
    }

    private bool IsNewer(long tick, byte serial) =>
        tick == _newest.Tick ? _newest.Serial is { } newest && (sbyte)(serial - newest) > 0 : tick > _newest.Tick;

    private List<ControlledRow>? Find(uint checksum)
    {
        if (checksum == 0)
            return _noRows;
        foreach (var sent in _sent)
        {
            if (sent.Checksum == checksum)
                return sent.Rows;
        }

        return null;
    }
}
