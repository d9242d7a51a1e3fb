using Egregore.Protocol;

namespace Egregore.Client.Core;

/// <summary>Keeps reducer calls and module messages within the limits in the Welcome message.</summary>
internal sealed class RequestPacer(ClientContext context, ServerSession server)
{
    private TokenBucket _callRate;
    private TokenBucket _callBytes;
    private int _callsPerSecond;
    private bool _hasDropped;

    public void OnWelcome(Welcome welcome, bool isSameSession)
    {
        _callsPerSecond = welcome.CallsPerSecond == 0 ? ushort.MaxValue : welcome.CallsPerSecond;
        _callRate = new TokenBucket(_callsPerSecond, _callsPerSecond, context.NowMs);
        var bytes = LimitOf(welcome.BytesPerSecond);
        _callBytes = new TokenBucket(Math.Max(1, bytes / 4), bytes, context.NowMs);
        context.Cache.ArgumentBytesMax = Math.Min(
            LimitOf(welcome.ArgumentBytesMax),
            ProtocolLimits.MessageBytesMax - 1_024
        );
        context.Cache.Connected(isSameSession);
        SendPaced();
    }

    /// <summary>
    /// The server lets two seconds' worth of calls pass at once. With one second's worth as the burst and as many in
    /// flight, no network delay can make more than that arrive together.
    /// </summary>
    public void SendPaced()
    {
        while (
            server.IsLive
            && context.Cache.NextToSend(_callsPerSecond, ref _callRate, ref _callBytes, context.NowMs) is { } action
        )
        {
            server.Send(Kind.Call, action.ToArray());
        }
    }

    /// <summary>Sends the piece of a large call that the server has asked for. The server sets the pace.</summary>
    public void SendPiece(PieceView asked)
    {
        var (arguments, start, end) = (context.Cache.ArgumentsOf(asked.Request), asked.Start, asked.End);
        if (start < 0 || start >= end || end > arguments.Length || end - start > ProtocolLimits.PieceBytesMax)
            return;
        var piece = new Piece
        {
            Request = asked.Request,
            Start = start,
            Bytes = arguments[start..end],
        };
        server.Send(Kind.Piece, piece.ToArray());
    }

    /// <summary>Charges a module's message to the allowance of reducer calls. Waiting calls go first.</summary>
    public bool TryCharge(int bytes)
    {
        SendPaced();
        var left = _callRate;
        if (!left.TryTake(1, context.NowMs) || !_callBytes.TryTake(bytes, context.NowMs))
            return false;
        _callRate = left;
        return true;
    }

    /// <summary>The server has dropped a message unread, which may have been a call.</summary>
    public void OnDropped() => _hasDropped = true;

    /// <summary>Resends all unanswered requests if the server has dropped one.</summary>
    public void ResendDropped()
    {
        if (_hasDropped)
            context.Cache.SendAgain();
        _hasDropped = false;
    }

    private static int LimitOf(uint limit) => limit is 0 or > int.MaxValue ? int.MaxValue : (int)limit;
}
