using System.Diagnostics;
using Egregore.WebRtc;

namespace Egregore.Bench.WebRtc;

/// <summary>
/// What flows over the channels of one of our processes: it sends as fast as the buffer lets it, counts what arrives,
/// and echoes pings. Nothing is allocated for a message.
/// </summary>
internal sealed class RtcTraffic : IDisposable
{
    /// <summary>Ordered and reliable.</summary>
    public const string Reliable = "reliable";

    /// <summary>Unordered, never sent again.</summary>
    public const string Unreliable = "unreliable";

    /// <summary>Ordered and reliable; what comes goes back.</summary>
    public const string Echo = "echo";

    // The same in tools/bench/peers/pion: filled up to a megabyte, and again from a quarter on.
    private const long BufferedHigh = 1 << 20;
    private const long BufferedLow = 1 << 18;

    /// <summary>The buffer is looked at after this many bytes.</summary>
    private const int BytesPerLook = 16_384;

    private readonly Dictionary<string, RtcDataChannel> _channels = [];
    private readonly AutoResetEvent _low = new(false);
    private readonly byte[] _message = new byte[1 << 18];
    private long _messages;
    private long _bytes;
    private long _sent;
    private Thread? _sender;
    private volatile bool _stopped;
    private Action? _pong;

    /// <summary>Messages handed over since the last start.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>Takes a channel of either side.</summary>
    public void Adopt(RtcDataChannel channel, Action opened)
    {
        lock (_channels)
            _channels.TryAdd(channel.Label, channel);
        channel.BufferedAmountLowThreshold = BufferedLow;
        if (channel.Label == Echo)
        {
            channel.Message += (from, received, _) =>
            {
                if (_pong is { } mine)
                    mine();
                else
                    from.TrySend(received);
            };
        }
        else
        {
            channel.BufferedAmountLow += _ => _low.Set();
            channel.Message += (_, received, _) =>
            {
                Volatile.Write(ref _messages, _messages + 1);
                Volatile.Write(ref _bytes, _bytes + received.Length);
            };
        }
        if (channel.ReadyState == RtcDataChannelState.Open)
            opened();
        else
            channel.Opened += _ => opened();
    }

    /// <summary>
    /// Pings that the other side's echo answers, one after another; the round trip in the middle, in microseconds.
    /// </summary>
    public void PingPong(int count, int size, Action<double> done)
    {
        var trips = new long[count];
        var at = 0;
        long leftAt = 0;
        var channel = Find(Echo);
        _pong = () =>
        {
            trips[at++] = Stopwatch.GetTimestamp() - leftAt;
            if (at == count)
            {
                _pong = null;
                Array.Sort(trips);
                done(trips[count / 2] * 1e6 / Stopwatch.Frequency);
                return;
            }
            leftAt = Stopwatch.GetTimestamp();
            channel.TrySend(_message.AsSpan(0, size));
        };
        leftAt = Stopwatch.GetTimestamp();
        channel.TrySend(_message.AsSpan(0, size));
    }

    /// <summary>Sends messages of a size until <see cref="Stop"/>.</summary>
    public void Start(string label, int size)
    {
        var channel = Find(label);
        _stopped = false;
        _sent = 0;
        _low.Reset();
        _sender = new Thread(() => Send(channel, size)) { IsBackground = true, Name = "sender" };
        _sender.Start();
    }

    /// <summary>Ends the sending.</summary>
    public void Stop()
    {
        _stopped = true;
        _low.Set();
        _sender?.Join();
        _sender = null;
    }

    /// <summary>What has arrived, and when this was seen.</summary>
    public RtcAnswer Mark() =>
        new()
        {
            Event = "mark",
            Messages = Volatile.Read(ref _messages),
            Bytes = Volatile.Read(ref _bytes),
            Sent = Sent,
            Seconds = Stopwatch.GetTimestamp() / (double)Stopwatch.Frequency,
        };

    /// <summary>
    /// What the whole process allocates in some time, with the messages that it sends or receives in it.
    /// </summary>
    public RtcAnswer Allocations(TimeSpan time)
    {
        var sentBefore = Sent;
        var before = Volatile.Read(ref _messages);
        var allocatedBefore = GC.GetTotalAllocatedBytes(precise: true);
        Thread.Sleep(time);
        var allocated = GC.GetTotalAllocatedBytes(precise: true) - allocatedBefore;
        return new RtcAnswer
        {
            Event = "mark",
            Messages = Volatile.Read(ref _messages) - before,
            Sent = Sent - sentBefore,
            Allocated = allocated,
        };
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Stop();
        _low.Dispose();
    }

    private RtcDataChannel Find(string label)
    {
        lock (_channels)
            return _channels[label];
    }

    private void Send(RtcDataChannel channel, int size)
    {
        ReadOnlySpan<byte> one = _message.AsSpan(0, size);
        var perLook = Math.Max(1, BytesPerLook / size);
        while (!_stopped)
        {
            if (channel.BufferedAmount >= BufferedHigh)
            {
                _low.WaitOne();
                continue;
            }
            for (var i = 0; i < perLook; i++)
            {
                if (channel.TrySend(one) != RtcSendResult.Queued)
                    break;
                Volatile.Write(ref _sent, _sent + 1);
            }
        }
    }
}
