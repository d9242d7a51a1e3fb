namespace Egregore.Tools.Bench.Net;

/// <summary>Runs the frames of many clients on one thread, evenly staggered, as if on separate machines.</summary>
internal static class Frames
{
    public const int RateHz = 60;

    /// <summary>Calls <paramref name="frame"/> with each client's index in turn, until it is stopped.</summary>
    public static Task RunAsync(int clients, Action<int> frame, CancellationToken stop, int rateHz = RateHz) =>
        Task.Factory.StartNew(
            () =>
            {
                var startUs = Libc.NowUs;
                for (var slot = 0L; !stop.IsCancellationRequested; slot++)
                {
                    var dueUs = startUs + (slot * 1_000_000 / (rateHz * clients));
                    // After a stall, a client skips the frames that it has missed.
                    if (Libc.NowUs - dueUs > 1_000_000 / rateHz)
                        continue;
                    Libc.WaitUntil(dueUs);
                    frame((int)(slot % clients));
                }
            },
            TaskCreationOptions.LongRunning
        );
}
