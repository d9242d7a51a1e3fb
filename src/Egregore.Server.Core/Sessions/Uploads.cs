using Egregore.Protocol;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// Fetches the arguments of large calls, one call for each session. A client announces their size, and then sends only
/// the pieces that it is asked for, so the server alone sets the pace. For the world's loop only.
/// </summary>
internal sealed class Uploads(WorldSettings settings, Transactor transactor, SessionSender sender)
{
    private const int StalledMs = 30_000;
    private const string Stalled = "the call's arguments have stopped arriving";

    // How long pieces may hold up a client's other messages, with and without inputs among them.
    private const int InputQueuingMs = 20;
    private const int QueuingMs = 250;

    private const int IntervalMsMin = 30;

    private readonly Dictionary<Session, Upload> _uploads = [];

    // Pieces take at most a quarter of a player's messages.
    private readonly int _intervalMs = Math.Max(IntervalMsMin, 4_000 / settings.Options.MessagesPerSecond);

    public bool IsBusy => _uploads.Count > 0;

    /// <summary>Whether a session has a large call that has not run yet.</summary>
    public bool Has(Session session) => _uploads.ContainsKey(session);

    /// <summary>Returns false if a call has its arguments, or can be answered without them.</summary>
    public bool TryBegin(Session session, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            CallRequestView.TryRead(payload, out var call) != VerifyError.None
            || call.Size == 0
            || settings.Definition.FindReducer(call.Reducer) is not { IsInternal: false } reducer
            || call.Size > reducer.BytesMax
            || (session.IsSpectator && !reducer.IsForSpectators)
            || !IsUnanswered(session.Id, call.Request)
        )
        {
            return false;
        }

        // A client announces its call again after a reconnect, and if the server has dropped a message.
        if (Find(session, call.Request) is not { } upload || upload.IsComplete)
        {
            var queuingMs = settings.HasTicks ? InputQueuingMs : QueuingMs;
            _uploads[session] = upload = new Upload(session.Id, call.ToRecord(), queuingMs, nowMs);
        }

        upload.Resume(session.Connection!);
        return true;
    }

    /// <summary>Takes a validated <see cref="Piece"/>. Returns the whole call with its last piece.</summary>
    public CallRequest? Receive(Session session, ReadOnlySpan<byte> payload, long arrivedMs)
    {
        PieceView.TryRead(payload, out var piece);
        if (Find(session, piece.Request) is { } upload && upload.TryAdd(piece, arrivedMs))
            return upload.IsComplete ? upload.ToCall() : null;
        // It is no offence: it may answer a question from before the call was announced again.
        ServerMeter.Refused(RefusalCode.Replayed);
        return null;
    }

    public void Tick(long nowMs)
    {
        foreach (var (session, upload) in _uploads)
        {
            var connection = session.Connection == upload.Connection && !session.IsMoving ? upload.Connection : null;
            if (!IsUnanswered(upload.Session, upload.Request) || nowMs - upload.ProgressMs > StalledMs)
            {
                _uploads.Remove(session);
                if (connection is not null && !upload.IsComplete)
                    transactor.Calls.Decline(upload.Session, upload.Request, RefusalCode.Overloaded, Stalled);
            }
            else if (
                connection is not null
                && nowMs - upload.AskedMs >= _intervalMs
                && upload.Ask(ref connection.Allowance.Pieces, nowMs) is { } piece
            )
            {
                sender.Send(session, Kind.Piece, piece.ToArray());
            }
        }
    }

    private Upload? Find(Session session, uint request) =>
        _uploads.TryGetValue(session, out var upload) && upload.Session == session.Id && upload.Request == request
            ? upload
            : null;

    private bool IsUnanswered(ulong session, uint request) => request > transactor.Sessions.Find(session)?.Request;
}
