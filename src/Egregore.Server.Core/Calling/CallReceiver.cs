using Egregore.Protocol;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Calling;

/// <summary>Decides what a client's call waits for: the rest of its arguments, its tick, or nothing.</summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class CallReceiver(WorldSettings settings, Uploads uploads, HeldCalls held, CallRunner runner)
{
    /// <param name="session">The sender.</param>
    /// <param name="request">A <see cref="CallRequest"/>, not yet validated.</param>
    /// <param name="isExcess">Whether it is over the rate limit, so that it is refused in its turn.</param>
    /// <param name="arrivedMs">When it reached the socket.</param>
    /// <param name="nowMs">The server's clock.</param>
    public void Receive(Session session, ReadOnlySpan<byte> request, bool isExcess, long arrivedMs, long nowMs)
    {
        if (!isExcess && uploads.TryBegin(session, request, nowMs))
            return;
        if (settings.HasTicks && !session.IsSpectator)
            held.Add(session, request, isExcess, arrivedMs);
        else
            runner.Run(session, request, isExcess, nowMs);
    }

    /// <summary>Takes a validated piece of a large call's arguments.</summary>
    public void ReceivePiece(Session session, ReadOnlySpan<byte> piece, long arrivedMs, long nowMs)
    {
        if (uploads.Receive(session, piece, arrivedMs) is { } call)
            Receive(session, call.ToArray(), isExcess: false, arrivedMs, nowMs);
    }
}
