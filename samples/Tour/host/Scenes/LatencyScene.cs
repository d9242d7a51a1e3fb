namespace Tour.Host;

/// <summary>Moves the server away. Both players run in the browser.</summary>
internal sealed class LatencyScene(Relay relay) : IScene
{
    private const int RoundTripMsMax = 300;

    public async Task RunAsync(Func<object, Task> report, CancellationToken cancel)
    {
        await report(new { });
        await Task.Delay(Timeout.Infinite, cancel);
    }

    public bool Press(string button, int value)
    {
        if (button != "distance" || value is < 0 or > RoundTripMsMax)
            return false;
        relay.RoundTripMs = value;
        return true;
    }
}
