using Egregore.Authority.Routing;
using Egregore.Authority.Sessions;
using Egregore.Wire;

namespace Egregore.Authority;

// Deltas and events that do not fit a connection's send queue wait here, in order, and go out as the client reads.
internal sealed partial class WorldAuthority
{
    private const int StalledMs = 10_000;

    // A browser cannot slow its socket down, so a backlog goes out no faster than a hidden tab reads.
    private const int BacklogBytesPerSecond = 4 << 20;

    private readonly List<Session> _backlogged = [];
    private long _backlogBytes;

    /// <summary>Keeps a Delta or an event back if earlier ones wait or the send queue is filling up.</summary>
    private bool TryDefer(Session session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (kind is not (Kind.Delta or Kind.Event) || session.Connection is not { IsClosing: false } connection)
            return false;
        if (session.Backlog is not { } backlog)
        {
            if (HasRoom(connection))
                return false;
            session.Backlog = backlog = new DeltaBacklog { ProgressMs = NowMs };
            _backlogged.Add(session);
        }

        backlog.Messages.Enqueue((kind, payload.ToArray()));
        backlog.Bytes += payload.Length;
        _backlogBytes += payload.Length;
        if (_backlogBytes > _options.BacklogBytesMax)
            CutOff(_backlogged.MaxBy(other => other.Backlog!.Bytes)!, "the world is over BacklogBytesMax");
        return true;
    }

    private bool HasRoom(Connection connection) => connection.BytesWaiting < _options.SendQueueBytesMax / 2;

    private void SendBacklogs(long nowMs)
    {
        for (var i = _backlogged.Count - 1; i >= 0; i--)
        {
            var (session, backlog) = (_backlogged[i], _backlogged[i].Backlog!);
            var budget = BacklogBytesPerSecond / _options.TickRateHz;
            while (
                budget > 0
                && session.Connection is { } connection
                && HasRoom(connection)
                && backlog.Messages.TryDequeue(out var message)
            )
            {
                session.Send(message.Kind, message.Payload);
                budget -= message.Payload.Length;
                backlog.Bytes -= message.Payload.Length;
                _backlogBytes -= message.Payload.Length;
                backlog.ProgressMs = nowMs;
            }

            // A send is one piece, which a slow link takes long to finish: small backlogs get more time.
            var waiting = backlog.Bytes + (session.Connection?.BytesWaiting ?? 0);
            var patienceMs = waiting > _options.SendQueueBytesMax ? StalledMs : _options.IdleSeconds * 1000L;
            if (backlog.Messages.Count == 0)
                DropBacklog(session);
            else if (nowMs - backlog.ProgressMs > patienceMs)
                CutOff(session, "the client does not read");
        }
    }

    private void CutOff(Session session, string why)
    {
        LogCutOff(_log, session.Peer, session.Backlog!.Bytes, why);
        DropBacklog(session);
        session.Connection?.CloseSlow();
    }

    private void DropBacklog(Session session)
    {
        if (session.Backlog is not { } backlog)
            return;
        _backlogged.Remove(session);
        _backlogBytes -= backlog.Bytes;
        session.Backlog = null;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "player {Peer} was disconnected with {Bytes} bytes of rows unsent: {Why}"
    )]
    private static partial void LogCutOff(ILogger log, PeerId peer, long bytes, string why);
}
