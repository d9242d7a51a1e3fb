using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using Egregore.Helpers.Lend;
using Egregore.Protocol;

namespace Egregore.Lend.Tests;

/// <summary>The command-line helper, run within the test, with real worker processes.</summary>
internal sealed class Helper : IAsyncDisposable
{
    /// <summary>With a share below 1, the helper offers one slot for each free worker instead of two.</summary>
    private const double AlmostFullShare = 0.99;

    private readonly CancellationTokenSource _stop = new();
    private readonly HttpClient _http;
    private readonly Task _running;

    public Helper(
        FakeCoordinator coordinator,
        int cores = 1,
        double share = AlmostFullShare,
        IdleDetection? idle = null,
        Func<ProcessStartInfo>? worker = null
    )
        : this(coordinator.Url, cores, share, idle, worker) { }

    public Helper(
        Uri url,
        int cores = 1,
        double share = AlmostFullShare,
        IdleDetection? idle = null,
        Func<ProcessStartInfo>? worker = null
    )
    {
        _http = new HttpClient { BaseAddress = url };
        Lender = new Lender(
            _http,
            Key,
            new HelperHello { Ticket = "", Name = "test" },
            new LendOptions { Cores = cores, Share = share },
            worker ?? (() => Isolation.Worker(null, 256 << 20, 1_024)),
            idle ?? new IdleDetection("/none", "/none", 1, onBattery: true),
            View
        );
        _running = Lender.RunAsync(_stop.Token);
    }

    public EcdsaP256 Key { get; } = EcdsaP256.Create();

    public RecordingView View { get; } = new();

    public Lender Lender { get; }

    public Task Running => _running;

    /// <summary>Stops the helper, as Ctrl+C does.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        try
        {
            await _running;
        }
        catch (EgregoreEnvironmentException)
        {
            // The test has already checked this exception.
        }

        _http.Dispose();
        _stop.Dispose();
        Key.Dispose();
    }
}

/// <summary>Records the displayed statuses, and lets a test wait for one.</summary>
internal sealed class RecordingView : ILendView
{
    private readonly Channel<LendStatus> _shown = Channel.CreateUnbounded<LendStatus>();

    public int IntervalMs => 100;

    public LendStatus Latest { get; private set; } = new();

    public ConcurrentQueue<TaskEvent> Receipts { get; } = [];

    public void Show(LendStatus status) => _shown.Writer.TryWrite(Latest = status with { });

    public void Show(TaskEvent task)
    {
        if (task.Type == "receipt")
            Receipts.Enqueue(task);
    }

    /// <summary>Waits for the next status that matches.</summary>
    public async Task<LendStatus> UntilAsync(Func<LendStatus, bool> wanted)
    {
        using var limit = new CancellationTokenSource(FakeCoordinator.WaitTimeout);
        while (true)
        {
            var status = await _shown.Reader.ReadAsync(limit.Token);
            if (wanted(status))
                return status;
        }
    }
}
