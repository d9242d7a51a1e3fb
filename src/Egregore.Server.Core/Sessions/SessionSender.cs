using System.Buffers;
using Egregore.Protocol;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// Queues the loop's messages, which are sent by the end of its iteration. Deltas and events that do not fit a send
/// queue wait here, in order and within a bound for the whole world, and go out as the client reads.
/// </summary>
internal sealed class SessionSender(AuthorityOptions options, int sessionsMax, WorldLog log, TimeProvider time)
{
    /// <summary>A longer message is sent in parts.</summary>
    public const int PartBytesMax = 32 * 1024;

    private const int StalledMs = 10_000;

    // The total backlog limit for all sessions. Above it, the session with the largest backlog is closed.
    private const int BacklogBytesMax = 512 << 20;

    // A client that asks for more long answers while it joins is cut off.
    private const int AfterDeltaMax = 16;

    // A browser cannot slow its socket down, so a backlog goes out no faster than a hidden tab reads.
    private const int BacklogBytesPerSecond = 4 << 20;

    private readonly List<Session> _unflushed = [];
    private readonly OrderedDictionary<Session, DeltaBacklog> _backlogs = [];

    // The sessions that are in the middle of a delta. Parts cannot be interleaved, so other long messages wait here.
    private readonly Dictionary<Session, List<(Kind Kind, byte[] Payload)>> _afterDelta = [];
    private long _backlogBytes;

    public bool HasBacklog => _backlogs.Count > 0;

    public bool HasBacklogFor(Session session) => HasBacklog && _backlogs.ContainsKey(session);

    public bool HasRoomFor(Session session) =>
        session.Connection is { } connection && !HasBacklogFor(session) && HasQueueSpace(connection);

    public bool Send(Session session, Kind kind, ReadOnlySpan<byte> payload, uint? sequence = null)
    {
        if (!session.Send(kind, payload, sequence))
            return false;
        if (_unflushed.Count < sessionsMax)
            FlushLater(session);
        return true;
    }

    /// <summary>Holds a delta or an event back if earlier ones wait, or the send queue is filling up.</summary>
    public void SendOrDefer(Session session, Kind kind, ReadOnlySpan<byte> payload, uint? sequence = null)
    {
        if (
            kind is not (Kind.Delta or Kind.Event or Kind.Part)
            || session.Connection is not { IsClosing: false } connection
            || (!HasBacklogFor(session) && HasQueueSpace(connection))
        )
        {
            Send(session, kind, payload, sequence);
            return;
        }

        if (!_backlogs.TryGetValue(session, out var backlog))
            _backlogs.Add(session, backlog = new DeltaBacklog { ProgressMs = time.NowMs() });
        backlog.Messages.Enqueue((kind, payload.ToArray(), sequence));
        backlog.Bytes += payload.Length;
        _backlogBytes += payload.Length;
        if (_backlogBytes > BacklogBytesMax)
            Disconnect(_backlogs.MaxBy(other => other.Value.Bytes).Key, "the world's send backlog is full");
    }

    /// <summary>Sends a message of any length, in order with deltas and events.</summary>
    public void SendInParts(Session session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (!_afterDelta.TryGetValue(session, out var waiting))
            SendParts(session, kind, payload);
        else if (waiting.Count < AfterDeltaMax)
            waiting.Add((kind, payload.ToArray()));
        else
            session.Connection?.CloseSlow();
    }

    /// <summary>Sends the next bytes of a delta that is written over several flushes.</summary>
    public void ContinueDelta(Session session, ReadOnlySpan<byte> bytes, bool isLast)
    {
        SendParts(session, isLast ? Kind.Delta : Kind.None, bytes);
        if (!isLast)
            _afterDelta.TryAdd(session, []);
        else if (_afterDelta.Remove(session, out var waiting))
            waiting.ForEach(message => SendParts(session, message.Kind, message.Payload));
    }

    /// <summary>The last part names the kind; with none, the message goes on.</summary>
    private void SendParts(Session session, Kind kind, ReadOnlySpan<byte> payload)
    {
        var part = ArrayPool<byte>.Shared.Rent(1 + PartBytesMax);
        do
        {
            var length = Math.Min(payload.Length, PartBytesMax);
            part[0] = (byte)(length == payload.Length ? kind : Kind.None);
            payload[..length].CopyTo(part.AsSpan(1));
            SendOrDefer(session, Kind.Part, part.AsSpan(0, 1 + length));
            payload = payload[length..];
        } while (!payload.IsEmpty);
        ArrayPool<byte>.Shared.Return(part);
    }

    public void FlushLater(Session session) => _unflushed.Add(session);

    public void FlushQueued()
    {
        _unflushed.ForEach(static session => session.Flush());
        _unflushed.Clear();
    }

    public static void FlushDatagrams(SessionTable sessions) =>
        Array.ForEach(sessions.All, static session => session.Connection?.Datagrams?.Flush());

    public void FlushAll(SessionTable sessions)
    {
        FlushDatagrams(sessions);
        Array.ForEach(sessions.All, static session => session.Flush());
        _unflushed.Clear();
    }

    public void SendBacklogs(long nowMs)
    {
        for (var i = _backlogs.Count - 1; i >= 0; i--)
        {
            var (session, backlog) = _backlogs.GetAt(i);
            var budget = BacklogBytesPerSecond / options.TickRateHz;
            while (
                budget > 0
                && session.Connection is { } connection
                && HasQueueSpace(connection)
                && backlog.Messages.TryDequeue(out var message)
            )
            {
                session.Send(message.Kind, message.Payload, message.Sequence);
                budget -= message.Payload.Length;
                backlog.Bytes -= message.Payload.Length;
                _backlogBytes -= message.Payload.Length;
                backlog.ProgressMs = nowMs;
            }

            // A send completes as a whole, which takes long on a slow link, so small backlogs get more time.
            var waiting = backlog.Bytes + (session.Connection?.BytesWaiting ?? 0);
            var timeoutMs = waiting > options.SendQueueBytesMax ? StalledMs : options.IdleSeconds * 1000L;
            if (backlog.Messages.Count == 0)
                DropBacklog(session);
            else if (nowMs - backlog.ProgressMs > timeoutMs)
                Disconnect(session, "the client is not reading");
        }
    }

    /// <summary>Forgets what waits for a session whose connection has ended.</summary>
    public void Forget(Session session)
    {
        _afterDelta.Remove(session);
        DropBacklog(session);
    }

    private void DropBacklog(Session session)
    {
        if (_backlogs.Remove(session, out var backlog))
            _backlogBytes -= backlog.Bytes;
    }

    private bool HasQueueSpace(Connection connection) => connection.BytesWaiting < options.SendQueueBytesMax / 2;

    private void Disconnect(Session session, string reason)
    {
        log.LogCutOff(session.Peer, _backlogs[session].Bytes, reason);
        DropBacklog(session);
        session.Connection?.CloseSlow();
    }
}
