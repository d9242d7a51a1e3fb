using System.Threading.Channels;

namespace Egregore.Helpers.Lend;

/// <summary>
/// What happened, in order: sockets, workers and the clock put it in from their threads, and the one loop that owns the
/// helper's state runs it.
/// </summary>
internal sealed class EventLoop
{
    private const int EventsMax = 4096;

    private readonly Channel<Action> _events = Channel.CreateBounded<Action>(
        new BoundedChannelOptions(EventsMax) { SingleReader = true }
    );

    /// <summary>Puts something in. A full queue means that the loop stands still; the caller waits then.</summary>
    public void Put(Action happened)
    {
        if (!_events.Writer.TryWrite(happened))
            _events.Writer.WriteAsync(happened).AsTask().Wait();
    }

    /// <summary>Puts a tick in again and again, until it is cancelled.</summary>
    public async Task TickAsync(Action tick, int everyMs, CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(everyMs));
        try
        {
            while (await timer.WaitForNextTickAsync(cancel))
                await _events.Writer.WriteAsync(tick, cancel);
        }
        catch (OperationCanceledException)
        {
            // The helper has left.
        }
    }

    /// <summary>Waits until something is in.</summary>
    public async Task WaitAsync(CancellationToken cancel = default) => await _events.Reader.WaitToReadAsync(cancel);

    /// <summary>Runs what is in.</summary>
    public void Run()
    {
        while (_events.Reader.TryRead(out var happened))
            happened();
    }
}
