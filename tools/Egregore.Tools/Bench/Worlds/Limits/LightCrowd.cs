using Egregore.Tools.Bench.Net;

namespace Egregore.Tools.Bench.Worlds;

/// <summary>Runs the frames of light players on one thread of one core, evenly staggered.</summary>
internal sealed class LightCrowd : IAsyncDisposable
{
    private const int FrameMs = 50;

    private readonly Task _frames;
    private volatile LightPlayer[] _players = [];
    private volatile bool _isStopping;

    public LightCrowd(int core) => _frames = Task.Factory.StartNew(() => Run(core), TaskCreationOptions.LongRunning);

    public static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public LightPlayer[] Players => _players;

    public double CpuSeconds { get; private set; }

    /// <summary>The time for which the thread has run no frames, because it was behind.</summary>
    public double MissedSeconds { get; private set; }

    public void Add(LightPlayer player)
    {
        lock (_frames)
            _players = [.. _players, player];
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _frames;
        Array.ForEach(_players, player => player.Socket.Dispose());
    }

    private void Run(int core)
    {
        _ = Libc.sched_setaffinity(0, sizeof(ulong), 1UL << core);
        for (var (slot, dueUs) = (0, Libc.NowUs); !_isStopping; slot = (slot + 1) % FrameMs)
        {
            var missedUs = Math.Max(0, Libc.NowUs - dueUs - (FrameMs * 1_000));
            MissedSeconds += missedUs / 1e6;
            dueUs += missedUs + 1_000;
            Libc.WaitUntil(dueUs);
            var (players, nowMs) = (_players, NowMs);
            for (var i = slot; i < players.Length; i += FrameMs)
                players[i].Frame(nowMs);
            CpuSeconds = Libc.ThreadCpuNs() / 1e9;
        }
    }
}
