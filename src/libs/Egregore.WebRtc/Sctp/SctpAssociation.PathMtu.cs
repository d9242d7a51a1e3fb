using System.Buffers.Binary;

namespace Egregore.WebRtc.Sctp;

/// <content> Larger packets where the path takes them (RFC 8899 over SCTP): a HEARTBEAT padded to the size under test.
/// What arrives is used; three losses end the search for ten minutes; timeouts in a row bring the safe size back.
/// </content>
internal sealed partial class SctpAssociation
{
    private const int SizeTriesMax = 3;
    private const long SizeRaiseTime = 600_000_000;
    private const int SizeProbeInfoBytes = 12;

    /// <summary>
    /// Ethernet less IPv6 or IPv4, UDP and DTLS; a WireGuard tunnel; jumbo frames; the loopback interface.
    /// </summary>
    private static readonly int[] SizeSteps = [1_332, 1_412, 1_432, 4_000, 8_000, 16_000];

    private int _sizeProbed;
    private int _sizeTries;
    private int _packetBytesLargest;
    private long _sizeDeadline = Never;

    private void BeginSizeSearch(long now)
    {
        _sizeTries = 0;
        _sizeProbed = NextSize();
        _sizeDeadline = _sizeProbed == 0 ? Never : now;
    }

    /// <summary>The next size to test; 0 if there is none.</summary>
    private int NextSize()
    {
        foreach (var step in SizeSteps)
        {
            if (step > _packetBytes && step <= _options.PacketProbeBytesMax)
                return step;
        }
        return 0;
    }

    private void OnSizeTimeout(long now)
    {
        _sizeDeadline = Never;
        if (!IsOpen)
            return;
        if (_sizeProbed == 0 || _sizeTries >= SizeTriesMax)
        {
            if (_sizeProbed != 0)
            {
                _sizeProbed = 0;
                _sizeDeadline = now + SizeRaiseTime;
                return;
            }
            BeginSizeSearch(now);
            if (_sizeProbed == 0)
                return;
        }
        _sizeTries++;
        _sizeDeadline = now + _rtt.Rto;
        SendSizeProbe(now);
    }

    private void SendSizeProbe(long now)
    {
        Span<byte> buffer = stackalloc byte[_sizeProbed];
        var writer = new PacketWriter(buffer);
        var value = writer.Chunk(ChunkType.Heartbeat, 0, 4 + SizeProbeInfoBytes);
        WriteParameter(value, ParameterType.HeartbeatInfo, stackalloc byte[SizeProbeInfoBytes]);
        BinaryPrimitives.WriteInt64BigEndian(value[4..], now ^ HeartbeatMask);
        BinaryPrimitives.WriteInt32BigEndian(value[12..], _sizeProbed);
        writer.Chunk(ChunkType.Pad, 0, writer.Room - PacketWriter.ChunkHeaderBytes).Clear();
        Emit(ref writer, _peerTag, checksum: !_sendsZeroChecksum);
    }

    private void OnSizeAck(ReadOnlySpan<byte> info, long now)
    {
        var size = BinaryPrimitives.ReadInt32BigEndian(info[8..]);
        var age = now - (BinaryPrimitives.ReadInt64BigEndian(info) ^ HeartbeatMask);
        if (_sizeProbed == 0 || size != _sizeProbed || age < 0 || age > 120_000_000)
            return;
        SetPacketBytes(size);
        BeginSizeSearch(now);
    }

    /// <summary>Several timeouts in a row: the path may have stopped taking large packets.</summary>
    private void FallBackToSafeSize(long now)
    {
        if (_packetBytes == _options.PacketBytes)
            return;
        SetPacketBytes(_options.PacketBytes);
        _sizeProbed = 0;
        _sizeDeadline = now + SizeRaiseTime;
    }

    private void SetPacketBytes(int bytes)
    {
        _packetBytes = bytes;
        _packetBytesLargest = Math.Max(_packetBytesLargest, bytes);
        _congestion.OnPacketSize(PacketDataBytes);
    }

    /// <summary>
    /// Bytes of the next packet: more than usual only for a chunk that was sent in a larger one, as a chunk cannot be
    /// cut again.
    /// </summary>
    private int PacketLimit(long now) =>
        _packetBytes < _packetBytesLargest
        && _outbound.TryNextLost(now, out var tsn)
        && _outbound.ChunkOf(tsn).Length > PacketDataBytes
            ? _packetBytesLargest
            : _packetBytes;
}
