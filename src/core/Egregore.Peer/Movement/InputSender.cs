using Egregore.Wire;
using Egregore.World;

namespace Egregore.Peer;

/// <summary>
/// Sends the player's inputs to the server, in the frame in which they are sampled. Ticks in which the player holds
/// nothing down and does not move are left out, since the server computes them the same way.
/// </summary>
internal sealed class InputSender(ClientCore client)
{
    // The server reports on a tick within this time.
    private const int TimedSeconds = 4;

    private readonly byte[] _payload = new byte[InputRuns.SizeMax(client.Rules.InputSizeBytes)];
    private readonly (long Tick, long AtMs)[] _sampled = new (long, long)[TimedSeconds * client.Rules.TickRateHz];

    // Later ticks have to be sent.
    private long _doneTick;

    /// <summary>The server needs the inputs after this tick.</summary>
    public void Restart(long tick) => _doneTick = tick;

    /// <summary>Call it for each new tick of the player.</summary>
    /// <param name="isIdle">Whether the server gets the same result without its input.</param>
    /// <param name="sampledMs">When it was sampled, or should have been if the frame was long.</param>
    public void OnTick(bool isIdle, long sampledMs)
    {
        var tick = client.Player.Tick;
        _sampled[tick % _sampled.Length] = client.Server.IsLive ? (tick, sampledMs) : default;
        if (isIdle && _doneTick == tick - 1)
            _doneTick++;
    }

    /// <summary>The server says how early the input of a tick has arrived.</summary>
    public void OnTiming(long tick, int earlyMs)
    {
        if (tick > 0 && _sampled[tick % _sampled.Length] is var sampled && sampled.Tick == tick)
            client.Player.Lead.AddSample(client.Clock.TimeOf(tick) - earlyMs - sampled.AtMs);
    }

    /// <summary>Sends the inputs that wait, with the checksum of the predicted state.</summary>
    public void Flush()
    {
        var player = client.Player;
        if (!client.Server.IsLive || client.IsSpectator || client.Rules is Still)
            return;
        while (_doneTick < player.Tick)
        {
            var first = Math.Max(_doneTick + 1, player.OldestInputTick);
            _doneTick = Math.Min(first + ProtocolLimits.InputTicksMax - 1, player.Tick);
            var checksum = _doneTick == player.Tick ? InputRuns.Checksum(player.Now) : 0;
            client.Server.Send(Kind.Inputs, (uint)_doneTick, player.WriteInputs(first, _doneTick, checksum, _payload));
        }
    }
}
