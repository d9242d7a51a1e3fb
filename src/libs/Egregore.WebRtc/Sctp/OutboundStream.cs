using System.Numerics;

namespace Egregore.WebRtc.Sctp;

/// <summary>A message that is queued and not yet wholly sent.</summary>
internal struct QueuedMessage
{
    public int Length;
    public uint ProtocolId;
    public long ExpiresAt;
    public ushort RetransmitsMax;
    public bool Unordered;
    public bool Uncounted;
}

internal enum StreamResetState : byte
{
    None,

    /// <summary>Wanted; waits until the queue is empty and no other request is under way.</summary>
    Wanted,

    /// <summary>Part of the request that is under way.</summary>
    Requested,
}

/// <summary>
/// The queue of one outgoing stream: bytes in a ring that grows by doubling and goes back to the pool when it is empty,
/// and the messages they make.
/// </summary>
/// <remarks>
/// Positions are absolute and rise for ever; a chunk in flight names its bytes by position, so its payload is copied
/// once when queued and once into each packet. <c>released &lt;= sent &lt;= end</c>: bytes before <c>released</c> are
/// acknowledged, before <c>sent</c> in flight.
/// </remarks>
internal sealed class OutboundStream(ushort id)
{
    private const int RingBytesMin = 1_024;
    private const int RingBytesKept = 4_096;
    private const int MessagesMin = 16;
    private const int MessagesKept = 64;

    private byte[] _ring = [];
    private int _capacity;
    private int _latestCapacity;
    private long _released;
    private long _sent;
    private long _end;
    private QueuedMessage[] _messages = [];
    private int _firstMessage;

    public ushort Id { get; } = id;

    public ushort NextSequence { get; set; }

    public StreamResetState ResetState { get; set; }

    /// <summary>Share among streams that have messages waiting, 1 to 65,535.</summary>
    public ushort Weight { get; set; } = 256;

    /// <summary>When the scheduler will have served this stream, in weighted bytes.</summary>
    public ulong VirtualTime { get; set; }

    public bool IsScheduled { get; set; }

    /// <summary>Bytes queued and not yet sent, control messages left out.</summary>
    public long BufferedBytes { get; private set; }

    public long BufferedLowThreshold { get; set; }

    public int MessageCount { get; private set; }

    /// <summary>Bytes of the first message that have been sent.</summary>
    public int FirstMessageSent { get; private set; }

    /// <summary>Chunks of this stream that are in flight or wait for retransmission.</summary>
    public int ChunksOutstanding { get; set; }

    public long SentPosition => _sent;

    public long EndPosition => _end;

    public ref QueuedMessage First => ref _messages[_firstMessage];

    public void Enqueue(in QueuedMessage message, ReadOnlySpan<byte> payload)
    {
        EnsureRing(payload.Length);
        Copy(payload, _end);
        _end += payload.Length;
        if (MessageCount == _messages.Length)
            GrowMessages();
        _messages[(_firstMessage + MessageCount++) & (_messages.Length - 1)] = message;
        if (!message.Uncounted)
            BufferedBytes += message.Length;
    }

    /// <summary>The first message's next bytes are in flight now.</summary>
    /// <returns>True if that was the rest of it.</returns>
    public bool MarkSent(int bytes)
    {
        ref var message = ref First;
        _sent += bytes;
        FirstMessageSent += bytes;
        if (!message.Uncounted)
            BufferedBytes -= bytes;
        if (FirstMessageSent < message.Length)
            return false;
        RemoveFirst();
        return true;
    }

    /// <summary>
    /// Drops what is left of the first message. Its bytes are released with those after or before them.
    /// </summary>
    /// <returns>How many bytes of it had not been sent.</returns>
    public int DropFirst()
    {
        ref var message = ref First;
        var rest = message.Length - FirstMessageSent;
        _sent += rest;
        if (!message.Uncounted)
            BufferedBytes -= rest;
        RemoveFirst();
        return rest;
    }

    /// <summary>Frees the bytes before a position.</summary>
    /// <returns>How many.</returns>
    public long Release(long position)
    {
        var freed = position - _released;
        if (freed <= 0)
            return 0;
        _released = position;
        if (_released == _end && _capacity > RingBytesKept)
        {
            SharedArrays<byte>.Return(_ring);
            _ring = [];
            _latestCapacity = _capacity;
            _capacity = 0;
        }
        return freed;
    }

    /// <summary>Drops everything.</summary>
    /// <returns>The bytes freed.</returns>
    public long Clear()
    {
        _sent = _end;
        BufferedBytes = 0;
        MessageCount = 0;
        FirstMessageSent = 0;
        if (_messages.Length > 0)
            SharedArrays<QueuedMessage>.Return(_messages);
        _messages = [];
        _firstMessage = 0;
        return Release(_end);
    }

    /// <summary>Copies bytes that are queued or in flight.</summary>
    public void Read(long position, Span<byte> destination)
    {
        var at = (int)(position & (_capacity - 1));
        var head = Math.Min(destination.Length, _capacity - at);
        _ring.AsSpan(at, head).CopyTo(destination);
        _ring.AsSpan(0, destination.Length - head).CopyTo(destination[head..]);
    }

    private void Copy(ReadOnlySpan<byte> payload, long position)
    {
        var at = (int)(position & (_capacity - 1));
        var head = Math.Min(payload.Length, _capacity - at);
        payload[..head].CopyTo(_ring.AsSpan(at));
        payload[head..].CopyTo(_ring);
    }

    private void RemoveFirst()
    {
        FirstMessageSent = 0;
        _firstMessage = (_firstMessage + 1) & (_messages.Length - 1);
        if (--MessageCount > 0)
            return;
        _firstMessage = 0;
        if (_messages.Length > MessagesKept)
        {
            SharedArrays<QueuedMessage>.Return(_messages);
            _messages = [];
        }
    }

    private void GrowMessages()
    {
        var length = Math.Max(MessagesMin, _messages.Length * 2);
        // From the pool whatever its length: a queue that fills and empties again and again would else grow from new
        // small arrays each time.
        var larger = SharedArrays<QueuedMessage>.Rent(length);
        for (var i = 0; i < MessageCount; i++)
            larger[i] = _messages[(_firstMessage + i) & (_messages.Length - 1)];
        if (_messages.Length > 0)
            SharedArrays<QueuedMessage>.Return(_messages);
        _messages = larger;
        _firstMessage = 0;
    }

    private void EnsureRing(int more)
    {
        var needed = _end - _released + more;
        if (needed <= _capacity)
            return;
        // What was needed lately will be again: half of it at once saves most of the copying while it grows.
        var least = _capacity > 0 ? RingBytesMin : Math.Max(RingBytesMin, _latestCapacity / 2);
        var length = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(needed, least));
        var larger = SharedArrays<byte>.Rent(length);
        for (var position = _released; position < _end; )
        {
            var from = (int)(position & (_capacity - 1));
            var to = (int)(position & (length - 1));
            var run = (int)Math.Min(_end - position, Math.Min(_capacity - from, length - to));
            _ring.AsSpan(from, run).CopyTo(larger.AsSpan(to));
            position += run;
        }
        if (_capacity > 0)
            SharedArrays<byte>.Return(_ring);
        _ring = larger;
        _capacity = length;
    }
}
