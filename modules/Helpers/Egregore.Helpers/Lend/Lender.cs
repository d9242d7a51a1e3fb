using System.Diagnostics;
using System.Net.WebSockets;
using System.Security.Cryptography;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Tasks.Work;

namespace Egregore.Helpers.Lend;

/// <summary>
/// The native helper. It runs three kinds of loops: the connection to the server, a timer, and a
/// <see cref="WorkerSlot"/> for each core. They meet in the <see cref="LeaseTable"/>. All of them run on one exclusive
/// scheduler, so they interleave only at an <c>await</c>, and need no locks.
/// </summary>
internal sealed class Lender
{
    private const int TickMs = 100;
    private const int IdleCheckTicks = 10;
    private const int PingTicks = 50;
    private const int RetryMsMin = 1_000;
    private const int RetryMsMax = 30_000;
    private const int RefusedRetryMs = 60_000;

    // The state stays Computing for this long after a task, so that it does not flicker.
    private const int ComputingMs = 2_500;

    // The time for running tasks and for the close handshake. A command has two seconds after Ctrl+C.
    private const int LeaveMs = 1_000;
    private const int CloseMs = 500;

    private readonly HttpClient _http;
    private readonly EcdsaP256 _key;
    private readonly HelperHello _hello;
    private readonly IdleDetection _idle;
    private readonly ILendView _view;
    private readonly LendStatus _status = new();
    private readonly KernelStore _kernels;
    private readonly LeaseTable _leases;
    private readonly WorkerSlot[] _slots;
    private (LendSocket Socket, HelperWelcome Welcome)? _session;
    private (long UntilMs, string Reason) _ban = (0, "");
    private long _assignedMs = long.MinValue;
    private int _failures;

    /// <param name="http">Its base address is the server's.</param>
    /// <param name="key">The helper's identity.</param>
    /// <param name="hello">Has the helper's name, tier and API key.</param>
    /// <param name="options">How much to lend.</param>
    /// <param name="worker">Returns the command that starts a worker.</param>
    /// <param name="idle">Decides when to pause.</param>
    /// <param name="view">Shows the progress.</param>
    public Lender(
        HttpClient http,
        EcdsaP256 key,
        HelperHello hello,
        LendOptions options,
        Func<ProcessStartInfo> worker,
        IdleDetection idle,
        ILendView view
    )
    {
        _http = http;
        _key = key;
        _idle = idle;
        _view = view;
        _hello = hello with { Slots = (byte)options.Cores };
        _kernels = new KernelStore(http);
        _leases = new LeaseTable(options, _kernels, _status, view);
        _slots =
        [
            .. Enumerable
                .Range(0, options.Cores)
                .Select(_ => new WorkerSlot(worker, options, _kernels, _leases, _status)),
        ];
    }

    /// <summary>Adds an estimate of earnings and electricity to the status.</summary>
    public PayMonitor? Pay { get; init; }

    /// <summary>The workers' process ids.</summary>
    public IEnumerable<int> ProcessIds => _slots.Select(slot => slot.ProcessId).OfType<int>();

    /// <summary>Lends until it is cancelled. Then it finishes or declines its tasks, and stops the workers.</summary>
    /// <exception cref="EgregoreEnvironmentException">The protocol version or the API key is refused.</exception>
    public Task RunAsync(CancellationToken cancel)
    {
        var factory = new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        return factory.StartNew(() => RunLoopsAsync(cancel), CancellationToken.None).Unwrap();
    }

    private static bool? IsSigned(WorkReceipt receipt, HelperWelcome welcome)
    {
        if (receipt.Signature.IsEmpty)
            return null;
        if (receipt.Kernel.Length != KernelHash.Size || welcome.Peer is not { } owner)
            return false;
        Span<byte> bytes = stackalloc byte[ReceiptBytes.Size];
        var kernel = KernelHash.Read(receipt.Kernel.Span);
        var signed = new Receipt(receipt.Lease, kernel, receipt.Verdict, receipt.Fuel, receipt.Credits, null);
        ReceiptBytes.Write(bytes, owner, signed, receipt.Time);
        return EcdsaP256.Verify(welcome.PublicKey.Span, bytes, receipt.Signature.Span);
    }

    private async Task RunLoopsAsync(CancellationToken cancel)
    {
        // The timer and the workers keep running while the connection ends. The first loop that ends stops the others.
        using var stop = new CancellationTokenSource();
        using var leave = CancellationTokenSource.CreateLinkedTokenSource(cancel, stop.Token);
        var asking = Pay?.RunAsync(_http, _key, stop.Token) ?? Task.CompletedTask;
        Task[] loops =
        [
            ConnectAsync(leave.Token),
            TickAsync(stop.Token),
            .. _slots.Select(slot => slot.RunAsync(stop.Token)),
        ];
        var first = await Task.WhenAny(loops);
        await stop.CancelAsync();
        await Task.WhenAny(Task.WhenAll([asking, .. loops]));
        _view.Show(_status);
        if (!first.IsCanceled)
            await first;
    }

    private async Task ConnectAsync(CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                SetState(LendState.Connecting);
                await ServeAsync(cancel);
            }
            catch (InvalidDataException e)
            {
                SetState(LendState.Away, $"cannot read the server's message: {e.Message}");
            }
            catch (Exception e) when (e is HttpRequestException or WebSocketException or IOException)
            {
                SetState(LendState.Away, e.Message);
            }
            catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
            {
                SetState(LendState.Away, "the server is not responding");
            }

            var backoffMs = Math.Min(RetryMsMax, RetryMsMin << Math.Min(10, _failures++));
            var jitteredMs = backoffMs * RandomNumberGenerator.GetInt32(75, 125) / 100;
            await Task.Delay(_status.State == LendState.Refused ? RefusedRetryMs : jitteredMs, cancel);
        }
    }

    /// <summary>Serves one connection. It returns if the server refuses the hello, and otherwise throws.</summary>
    private async Task ServeAsync(CancellationToken cancel)
    {
        await using var socket = await LendSocket.OpenAsync(_http, _key, _hello, cancel);
        var receiving = ReceiveAsync(socket);
        try
        {
            await receiving.WaitAsync(cancel);
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            SetState(LendState.Leaving);
            _leases.SetPause("the helper is leaving");
            var untilMs = Environment.TickCount64 + LeaveMs;
            while (!_leases.IsEmpty && Environment.TickCount64 < untilMs)
                await Task.Delay(TickMs / 4, CancellationToken.None);
            _leases.DeclineAll();
            _leases.Disconnect();
            socket.Close();
            // Until the server has closed its side, it may not have read everything.
            await Task.WhenAny(receiving, Task.Delay(CloseMs, CancellationToken.None));
            throw;
        }
        finally
        {
            _session = null;
            _leases.Disconnect();
        }
    }

    private async Task ReceiveAsync(LendSocket socket)
    {
        while (_status.State != LendState.Refused)
        {
            foreach (var (kind, payload) in await socket.ReceiveAsync())
            {
                if (_session is var (_, welcome))
                    OnMessage(kind, payload, welcome);
                else if (kind == Kind.HelperWelcome)
                    _ = OnWelcomeAsync(socket, LendSocket.Parse<HelperWelcome>(payload));
                else if (kind == Kind.Refusal)
                    OnHelloRefused(LendSocket.Parse<Refusal>(payload));
            }
        }
    }

    private async Task OnWelcomeAsync(LendSocket socket, HelperWelcome welcome)
    {
        (_session, _failures) = ((socket, welcome), 0);
        await _kernels.PreloadAsync(welcome.Kernels);
        if (_session?.Socket != socket || _status.State == LendState.Leaving)
            return;
        _leases.Connect(socket, welcome.CreditsMax);
        SetState(LendState.Ready);
    }

    private void OnHelloRefused(Refusal refusal)
    {
        var text = LendStatus.Sanitize($"{refusal.Code}: {refusal.Text}");
        if (refusal.Code is RefusalCode.Unauthenticated or RefusalCode.Overloaded or RefusalCode.RateLimited)
            throw new IOException(text);
        var isBadKey = refusal.Code == RefusalCode.Forbidden && _hello.Tier != HelperTier.Peer;
        if (isBadKey || refusal.Code == RefusalCode.VersionMismatch)
            throw new EgregoreEnvironmentException($"{_http.BaseAddress}: {text}");
        SetState(LendState.Refused, text);
    }

    private void OnMessage(Kind kind, byte[] payload, HelperWelcome welcome)
    {
        switch (kind)
        {
            case Kind.WorkAssign:
                _assignedMs = Environment.TickCount64;
                _leases.Assign(LendSocket.Parse<WorkAssign>(payload));
                break;
            case Kind.WorkCancel:
                _leases.Cancel(LendSocket.Parse<WorkCancel>(payload).Lease);
                break;
            case Kind.WorkReceipt:
                OnReceipt(LendSocket.Parse<WorkReceipt>(payload), welcome);
                break;
            case Kind.WorkStanding:
                var standing = LendSocket.Parse<WorkStanding>(payload);
                _ban = (Environment.TickCount64 + standing.BannedMs, standing.Reason);
                _status.BalanceMillionths = standing.Balance;
                _status.Trust = [.. standing.Kernels.Select(one => KeyValuePair.Create(one.Name, one.Trust / 1000.0))];
                break;
            case Kind.Refusal:
                _status.Problem = $"the server has refused a message: {LendSocket.Parse<Refusal>(payload).Text}";
                break;
        }
    }

    private void OnReceipt(WorkReceipt receipt, HelperWelcome welcome)
    {
        var isSigned = IsSigned(receipt, welcome);
        var credits = isSigned == false ? 0 : receipt.Credits;
        _status.EarnedMillionths += credits;
        _status.Forged += isSigned == false ? 1 : 0;
        _status.Accepted += receipt.Verdict == WorkVerdict.Accepted ? 1 : 0;
        _status.Rejected += receipt.Verdict is WorkVerdict.Late or WorkVerdict.Wrong or WorkVerdict.Refused ? 1 : 0;
        _view.Show(
            new TaskEvent("receipt", receipt.Lease, $"{receipt.Verdict}", receipt.Fuel, receipt.Text, credits, isSigned)
        );
    }

    private async Task TickAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(TickMs));
        var startMs = Environment.TickCount64;
        for (var tick = 0L; await timer.WaitForNextTickAsync(stop); tick++)
        {
            var nowMs = Environment.TickCount64;
            if (tick % IdleCheckTicks == 0 && _status.State != LendState.Leaving)
            {
                _leases.SetPause(
                    nowMs < _ban.UntilMs
                        ? $"banned: {_ban.Reason}"
                        : _idle.PauseReason(ProcessTree.Of(Environment.ProcessId).CpuTicks)
                );
            }
            if (tick % PingTicks == 0 && _status.State != LendState.Leaving)
                _session?.Socket.Send(Kind.Ping, new Ping { Id = (uint)tick });
            _leases.Tick();
            _status.Hourly = Pay?.Estimate(_status.EarnedMillionths, 1000 * _status.BusySeconds, nowMs - startMs);
            if (_session is not null && _status.State is LendState.Ready or LendState.Computing or LendState.Paused)
            {
                var isComputing = !_leases.IsEmpty || nowMs < _assignedMs + ComputingMs;
                var working = isComputing ? LendState.Computing : LendState.Ready;
                SetState(_leases.Pause is null ? working : LendState.Paused, _leases.Pause ?? "");
            }

            if (tick % (_view.IntervalMs / TickMs) == 0)
                _view.Show(_status);
        }
    }

    private void SetState(LendState state, string reason = "")
    {
        var isNew = state != _status.State;
        _status.State = state;
        _status.Why = reason;
        if (isNew)
            _view.Show(_status);
    }
}
