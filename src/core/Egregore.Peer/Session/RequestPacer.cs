using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>Keeps subscriptions, reducer calls and module messages within the limits of the server's welcome.</summary>
internal sealed class RequestPacer(ClientCore client)
{
    // Waiting subscriptions, in order. Those of a reconnect have the id 0.
    private readonly List<(uint Id, byte[] Payload)> _subscribes = [];
    private TokenBucket _subscribeRate;
    private TokenBucket _callRate;
    private TokenBucket _callBytes;
    private int _callsPerSecond;
    private bool _hasDropped;

    public void OnWelcome(Welcome welcome, bool isSameSession, long nowMs)
    {
        _callsPerSecond = welcome.CallsPerSecond == 0 ? ushort.MaxValue : welcome.CallsPerSecond;
        _callRate = new TokenBucket(_callsPerSecond, _callsPerSecond, nowMs);
        var (messages, bytes) = (LimitOf(welcome.MessagesPerSecond), LimitOf(welcome.BytesPerSecond));
        _subscribeRate = new TokenBucket(Math.Max(1, messages / 4), Math.Max(1, messages / 2), nowMs);
        _callBytes = new TokenBucket(Math.Max(1, bytes / 4), bytes, nowMs);
        client.Cache.ArgumentBytesMax = Math.Min(
            LimitOf(welcome.ArgumentBytesMax),
            ProtocolLimits.MessageBytesMax - 1_024
        );
        _subscribes.Clear();
        foreach (var (_, payload) in client.Cache.Connected(isSameSession, welcome.Resumed))
            _subscribes.Add((0, payload));
        SendPaced(nowMs);
    }

    /// <summary>Queues a subscription, in place of a waiting one with the same id.</summary>
    public void Send(Subscribe subscription)
    {
        _subscribes.RemoveAll(waiting => waiting.Id == subscription.Id);
        _subscribes.Add((subscription.Id, subscription.ToArray()));
        SendPaced(client.NowMs);
    }

    /// <summary>
    /// The server lets two seconds' worth of calls pass at once. With one second's worth as the burst and as many in
    /// flight, no delay on the way can make more than that arrive together.
    /// </summary>
    public void SendPaced(long nowMs)
    {
        while (client.Server.IsLive && _subscribes.Count > 0 && _subscribeRate.TryTake(1, nowMs))
        {
            client.Server.Send(Kind.Subscribe, _subscribes[0].Payload);
            _subscribes.RemoveAt(0);
        }

        while (
            client.Server.IsLive
            && client.Cache.NextToSend(_callsPerSecond, ref _callRate, ref _callBytes, nowMs) is { } action
        )
        {
            client.Server.Send(Kind.Action, action.ToArray());
        }
    }

    /// <summary>Charges a module's message to the allowance of reducer calls. Waiting calls go first.</summary>
    public bool TryCharge(int bytes)
    {
        SendPaced(client.NowMs);
        var left = _callRate;
        if (!left.TryTake(1, client.NowMs) || !_callBytes.TryTake(bytes, client.NowMs))
            return false;
        _callRate = left;
        return true;
    }

    /// <summary>The server has dropped a message unread, which may have been a call or a subscription.</summary>
    public void OnDropped() => _hasDropped = true;

    /// <summary>Repeats all unanswered requests if the server has dropped one.</summary>
    public void RepeatDropped()
    {
        if (!_hasDropped)
            return;
        _hasDropped = false;
        client.Cache.SendAgain();
        client.Exchanges.TellAgain();
        foreach (var subscription in client.Cache.Subscriptions.Incomplete())
            Send(subscription);
    }

    private static int LimitOf(uint limit) => limit is 0 or > int.MaxValue ? int.MaxValue : (int)limit;
}
