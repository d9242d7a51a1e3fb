namespace Egregore.WebRtc.Sctp;

/// <summary>
/// Limits the payload in flight as browsers do: slow start, then one more packet per round trip, and half the window
/// after a loss (Reno, RFC 9260 section 7.2).
/// </summary>
internal sealed class CongestionWindow
{
    private const int Packet = PacketWriter.PayloadBytesMax;

    // A full window must fit a browser's socket buffer, which holds about 90 packets. Otherwise the end of a burst is
    // lost, including the unreliable messages in it.
    private const int BytesMax = 64 * Packet;

    private int _slowStartThreshold = int.MaxValue;

    public int Bytes { get; private set; } = 10 * Packet;

    public void OnAcknowledged(int bytes, int inFlightBefore)
    {
        // A window that was not full says nothing about the path.
        if (inFlightBefore + Packet < Bytes)
            return;
        var growth = Bytes < _slowStartThreshold ? Math.Min(bytes, 2 * Packet) : Packet * bytes / Bytes;
        Bytes = Math.Min(Bytes + growth, BytesMax);
    }

    public void OnLoss() => Bytes = _slowStartThreshold = Math.Max(Bytes / 2, 4 * Packet);

    public void OnTimeout()
    {
        OnLoss();
        // A single packet would wait for the peer's delayed acknowledgement.
        Bytes = 2 * Packet;
    }
}
