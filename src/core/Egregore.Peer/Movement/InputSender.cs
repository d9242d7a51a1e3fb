using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Sends the player's inputs to the server: at every tick, or in batches while the server allows it. Ticks in which
/// the player holds nothing down and does not move are left out, since the server computes them the same way.
/// </summary>
internal sealed class InputSender(ClientCore client)
{
    private readonly byte[] _payload = new byte[InputRuns.SizeMax(client.Rules.InputSizeBytes)];

    // The server's dead reckoning of the player: the state of the last message, stepped on with its input.
    private byte[] _reckoned = new byte[client.Rules.StateSizeBytes];
    private byte[] _reckonedBefore = new byte[client.Rules.StateSizeBytes];
    private int _errorMax;
    private bool _hasStrayed;

    // Later ticks have to be sent.
    private long _doneTick;
    private long _sentTick;
    private long _catchUpTick;
    private bool _mayBatch;
    private long _second;

    /// <summary>Whether this frame is the first of a second, in which messages that could wait leave.</summary>
    public bool IsNewSecond { get; private set; }

    /// <summary>The server needs the inputs after this tick.</summary>
    public void Restart(long tick) => _doneTick = _sentTick = tick;

    public void OnWelcome(long stateTick, long welcomeTick)
    {
        // After an outage or a handoff, calls wait for the inputs up to the server's present, idle ones included.
        _catchUpTick = stateTick < welcomeTick ? welcomeTick + 2 : 0;
        _mayBatch = false;
        Restart(stateTick);
        Flush();
    }

    public void SetMode(in InputModeView mode)
    {
        // The margin covers small errors of prediction.
        (_mayBatch, _errorMax) = (mode.MayBatch, mode.ErrorMax * 7 / 8);
        _hasStrayed = true;
        if (!_mayBatch && _doneTick < client.Player.Tick)
            Flush();
    }

    public void OnTick(bool isIdle)
    {
        var (player, rules) = (client.Player, client.Rules);
        if (isIdle && _doneTick == player.Tick - 1 && _sentTick >= _catchUpTick)
            _doneTick++;
        if (!_mayBatch)
            return;
        (_reckonedBefore, _reckoned) = (_reckoned, _reckonedBefore);
        player.Extrapolate(_reckonedBefore, player.Tick, _reckoned);
        _hasStrayed |= !rules.Position(_reckoned).IsWithinRaw(_errorMax, player.Position);
    }

    /// <summary>
    /// Call it once per frame. Whatever can wait leaves at the full seconds of the server's clock: messages that arrive
    /// together cost the server a fifth of what they cost one by one.
    /// </summary>
    public void Send(long nowMs)
    {
        var second = (nowMs + client.TruthOffsetMs) / ProtocolLimits.BatchMs;
        IsNewSecond = second != _second;
        _second = second;
        if (!client.Server.IsLive)
            return;
        var isPingDue = IsNewSecond && client.Server.IsPingDue(nowMs);
        var hasReceipts = client.Receipts.Send(nowMs, IsNewSecond);
        if (isPingDue || hasReceipts || _hasStrayed || ((IsNewSecond || !_mayBatch) && _doneTick < client.Player.Tick))
            Flush();
        if (isPingDue)
            client.Server.Ping(nowMs);
    }

    /// <summary>
    /// Sends all inputs that wait, and at least that of the newest tick, with the predicted checksum.
    /// </summary>
    public void Flush()
    {
        var player = client.Player;
        if (!client.Server.IsLive || client.IsSpectator || _sentTick >= player.Tick)
            return;
        for (var tick = Math.Clamp(_doneTick + 1, player.OldestInputTick, player.Tick); tick <= player.Tick; )
        {
            var last = Math.Min(tick + ProtocolLimits.InputTicksMax - 1, player.Tick);
            var length = InputRuns.Begin(_payload, last == player.Tick ? InputRuns.Checksum(player.Now) : 0);
            for (; tick <= last; tick++)
                length = InputRuns.Append(_payload, length, player.InputAt(tick));
            client.Server.Send(Kind.Inputs, (uint)last, _payload.AsSpan(0, length));
        }

        Restart(player.Tick);
        player.Now.CopyTo(_reckoned);
        _hasStrayed = false;
    }
}
