namespace Egregore.WebRtc.Sctp;

/// <summary>
/// Limits the payload in flight as browsers do: slow start, then one more packet per round trip, and half the window
/// after a loss (Reno, RFC 9260 section 7.2).
/// </summary>
internal sealed class CongestionWindow
{
    private const int Packet = PacketWriter.PayloadBytesMax;

    private int _slowStartThreshold = int.MaxValue;

    public int Bytes { get; private set; } = 10 * Packet;

    public void OnAcknowledged(int bytes, int inFlightBefore)
    {
        // A window that was not full says nothing about the path.
        if (inFlightBefore + Packet < Bytes)
            return;
        Bytes += Bytes < _slowStartThreshold ? Math.Min(bytes, 2 * Packet) : (int)((long)Packet * bytes / Bytes);
    }

    public void OnLoss() => Bytes = _slowStartThreshold = Math.Max(Bytes / 2, 4 * Packet);

    public void OnTimeout()
    {
        OnLoss();
        // A single packet would wait for the peer's delayed acknowledgement.
        Bytes = 2 * Packet;
    }
}
