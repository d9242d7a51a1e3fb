using System.Diagnostics;
using System.Net.WebSockets;
using System.Security.Cryptography;
using Egregore.Wire;
using Egregore.Work;

namespace Egregore.Helpers.Lend;

/// <summary>
/// The helper: maintains a connection, checks whether this machine is idle, and dispatches the server's messages to
/// their handlers. One loop owns all state; sockets, workers and the clock post events to its queue.
/// </summary>
internal sealed class Lender : IAsyncDisposable
{
    private const ushort Protocol = 1;
    private const int SharedMax = 48;
    private const long SharedBytesMax = 64 << 20;
    private const int TickMs = 100;
    private const int LookEveryMs = 1_000;
    private const int PingEveryMs = 5_000;
    private const int ExpectedMax = 8;
    private const int WelcomeMs = 10_000;
    private const int RetryMsMin = 1_000;
    private const int RetryMsMax = 30_000;

    // After a refusal that another attempt will hardly change.
    private const int RefusedRetryMs = 60_000;

    // How long a task that runs may go on when the helper leaves. With the socket's close it fits into the two seconds
    // that a command has after Ctrl+C.
    private const int LeaveMs = 1_000;

    private readonly LendOptions _options;
    private readonly HttpClient _http;
    private readonly EcdsaP256 _key;
    private readonly IdleDetection _senses;
    private readonly ILendView _view;
    private readonly KernelStore _kernels;
    private readonly EventLoop _loop = new();
    private readonly ServerLine _line = new();
    private readonly LendLedger _ledger = new();
    private readonly List<WorkerSlot> _slots = [];
    private readonly FreeSlots _parking;
    private readonly LendDispatcher _desk;
    private readonly LendStatus _status;
    private int _failures;
    private uint _pings;
    private long _pingAtMs;
    private long _lookAtMs;

    public Lender(LendOptions options, HttpClient http, EcdsaP256 key, IdleDetection senses, ILendView view)
    {
        _options = options;
        _http = http;
        _key = key;
        _senses = senses;
        _view = view;
        _kernels = new KernelStore(http);
        var blocks = new BlockCache(SharedMax, SharedBytesMax);
        _parking = new FreeSlots(_line, _kernels, blocks);
        _desk = new LendDispatcher(_slots, options.Share < 1, blocks, _parking, _line, _ledger, view);
        _status = new LendStatus(view, _ledger, _desk, _slots, options.Pay);
        for (var i = 0; i < options.Cores; i++)
        {
            _slots.Add(
                new WorkerSlot(
                    options.Worker,
                    _kernels,
                    options.Share,
                    options.WorkerBytes,
                    () => Environment.TickCount64,
                    (item, run) => _loop.Put(() => _desk.Ended(item, run)),
                    problem => _loop.Put(() => Changed(problem))
                )
            );
        }
    }

    /// <summary>The workers' process ids, for monitoring.</summary>
    public IEnumerable<int> ProcessIds => _slots.Select(slot => slot.ProcessId).Where(id => id != 0);

    /// <summary>
    /// Lends until it is cancelled, then leaves: parked slots are taken back, what runs is finished or declined.
    /// </summary>
    /// <exception cref="EgregoreEnvironmentException">The server refuses this helper for good: another version, or an
    /// API key that it does not take.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        // The clock goes on while the helper takes its leave.
        using var stop = new CancellationTokenSource();
        var ticking = _loop.TickAsync(Tick, TickMs, stop.Token);
        var asking = _options.Pay?.RunAsync(_http, _key, stop.Token) ?? Task.CompletedTask;
        try
        {
            while (true)
            {
                var wait = await ConnectAndServeAsync(cancel);
                _status.Show(force: true);
                await WaitAsync(wait, cancel);
            }
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            await LeaveAsync();
            _status.Show(force: true);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(ticking, asking);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _line.DisposeAsync();
        foreach (var slot in _slots)
            await slot.DisposeAsync();
    }

    /// <summary>One connection, from login to its end; gives how long to wait before the next.</summary>
    private async Task<int> ConnectAndServeAsync(CancellationToken cancel)
    {
        _status.Become("connecting");
        try
        {
            var (socket, ticket) = await LendSocket.OpenAsync(_options.Url, _http, _key, cancel);
            await using (socket)
            {
                _line.Open(socket);
                try
                {
                    var hello = new HelperHello
                    {
                        Ticket = ticket,
                        Protocol = Protocol,
                        Name = _options.Name,
                        Tier = _options.Tier,
                        ApiKey = _options.ApiKey ?? "",
                        Slots = (byte)_options.Cores,
                    };
                    socket.Send(Kind.HelperHello, hello);
                    await ServeAsync(socket, cancel);
                }
                catch (OperationCanceledException) when (cancel.IsCancellationRequested)
                {
                    // The connection is still good: the helper takes its leave over it.
                    await LeaveAsync();
                    throw;
                }
                finally
                {
                    Disconnected();
                }

                _status.Become("away", socket.Closed);
            }
        }
        catch (RefusedException e) when (e.Final)
        {
            throw new EgregoreEnvironmentException($"{_options.Url}: {e.Message}", e);
        }
        catch (RefusedException e)
        {
            _status.Become("refused", e.Message);
            return RefusedRetryMs;
        }
        catch (InvalidDataException e)
        {
            _status.Become("away", $"the server sent what this program cannot read: {e.Message}");
        }
        catch (Exception e)
            when (e is HttpRequestException or WebSocketException or IOException
                || (e is OperationCanceledException && !cancel.IsCancellationRequested)
            )
        {
            _status.Become(
                "away",
                e is OperationCanceledException ? "the server does not answer" : LendLedger.Clean(e.Message)
            );
        }

        return (int)(
            Math.Min(RetryMsMax, RetryMsMin << Math.Min(10, _failures++))
            * (0.75 + (RandomNumberGenerator.GetInt32(500) / 1000.0))
        );
    }

    private async Task ServeAsync(LendSocket socket, CancellationToken cancel)
    {
        var opened = Environment.TickCount64;
        var received = socket.Received.WaitToReadAsync(cancel).AsTask();
        var happening = _loop.WaitAsync(cancel);
        while (true)
        {
            while (socket.Received.TryRead(out var message))
                LendSocket.Read(message, Take);
            _loop.Run();
            if (_line.Welcome is null && Environment.TickCount64 - opened > WelcomeMs)
                throw new IOException("the server did not answer");
            await Task.WhenAny(received, happening);
            cancel.ThrowIfCancellationRequested();
            if (received.IsCompleted)
            {
                if (!await received)
                    return;
                received = socket.Received.WaitToReadAsync(cancel).AsTask();
            }

            if (happening.IsCompleted)
                happening = _loop.WaitAsync(cancel);
        }
    }

    /// <summary>Lets what happens happen while there is no connection.</summary>
    private async Task WaitAsync(int waitMs, CancellationToken cancel)
    {
        for (var until = Environment.TickCount64 + waitMs; Environment.TickCount64 < until; )
        {
            await _loop.WaitAsync(cancel);
            _loop.Run();
        }
    }

    private async Task LeaveAsync()
    {
        if (_parking.IsLeaving)
            return;
        _parking.Leave();
        _status.Become("leaving");
        if (_line.Welcome is null)
            return;
        for (var until = Environment.TickCount64 + LeaveMs; !_desk.IsEmpty && Environment.TickCount64 < until; )
        {
            // The tick puts something into the queue all along.
            await _loop.WaitAsync();
            _loop.Run();
        }

        _desk.DeclineAll("the helper leaves");
        await _line.CloseAsync();
    }

    private void Disconnected()
    {
        _line.Lose();
        _parking.Forget();
        _desk.Forget();
        _status.Disconnected();
    }

    private void Take(Kind kind, byte[] payload)
    {
        switch (kind)
        {
            case Kind.HelperWelcome:
                _line.Welcome = LendSocket.Parse<HelperWelcome>(payload);
                _failures = 0;
                _pingAtMs = 0;
                _ = ExpectAsync(_line.Welcome);
                break;
            case Kind.Refusal:
                Refused(LendSocket.Parse<Refusal>(payload));
                break;
            case Kind.WorkAssign when _line.Welcome is not null:
                _desk.Assigned(LendSocket.Parse<WorkAssign>(payload));
                break;
            case Kind.WorkCancel:
                _desk.Cancelled(LendSocket.Parse<WorkCancel>(payload).Lease);
                break;
            case Kind.WorkReceipt when _line.Welcome is { } welcome:
                var receipt = LendSocket.Parse<WorkReceipt>(payload);
                if (_ledger.Receipt(receipt, ReceiptSignature.IsValid(receipt, welcome)) is { } record)
                    _view.Task(record, isReceipt: true);
                break;
            case Kind.WorkStanding:
                _ledger.Stood(LendSocket.Parse<WorkStanding>(payload), Environment.TickCount64);
                break;
            case Kind.Pong:
                var sent = (long)LendSocket.Parse<Pong>(payload).Sent;
                _status.Answered(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
                break;
            default: // A newer server's; nothing here depends on it.
                break;
        }
    }

    // Tasks of these kernels will not wait for a compiler: they are fetched, loaded and tried before the first slot is
    // parked.
    private async Task ExpectAsync(HelperWelcome welcome)
    {
        var bytes = Math.Min(welcome.Kernels.Length, ExpectedMax * KernelHash.Size);
        for (var at = 0; at + KernelHash.Size <= bytes; at += KernelHash.Size)
        {
            try
            {
                await _kernels.ExpectAsync(KernelHash.Read(welcome.Kernels.Span.Slice(at, KernelHash.Size)));
            }
            catch (HttpRequestException)
            {
                // Its first task will say so.
            }
        }

        _loop.Put(() =>
        {
            if (_line.Welcome != welcome)
                return;
            foreach (var slot in _slots)
                slot.Preload();
            _parking.IsReady = true;
            _status.Become("ready");
            Tick();
        });
    }

    private void Refused(Refusal refusal)
    {
        var text = LendLedger.Clean($"{refusal.Code}{(refusal.Text.Length == 0 ? "" : $": {refusal.Text}")}");
        if (_line.Welcome is not null)
        {
            _status.Problem = $"the server said: {text}";
        }
        else if (
            refusal.Code
            is not RefusalCode.Unauthenticated
                and not RefusalCode.Overloaded
                and not RefusalCode.RateLimited
        )
        {
            throw new RefusedException(
                text,
                refusal.Code == RefusalCode.VersionMismatch
                    || (refusal.Code == RefusalCode.Forbidden && _options.Tier != HelperTier.Peer)
            );
        }
        else
        {
            throw new IOException(text);
        }
    }

    private void Tick()
    {
        var now = Environment.TickCount64;
        if (now >= _lookAtMs)
        {
            _lookAtMs = now + LookEveryMs;
            _parking.SetPause(WhyPaused(now));
        }

        if (_line.Welcome is not null)
        {
            if (now >= _pingAtMs)
            {
                _pingAtMs = now + PingEveryMs;
                _line.Send(Kind.Ping, new Ping { Id = ++_pings, Sent = (ulong)Stopwatch.GetTimestamp() });
            }

            _desk.DropLate(now);
            _parking.Fill(_desk.Room);
            if (_parking.Pause is { } pause)
                _status.Become("paused", pause);
            else if (_desk.IsBusy(now))
                _status.Become("computing");
            else
                _status.Become("ready", "waiting for tasks");
        }

        _status.Show(force: false);
    }

    private string? WhyPaused(long now)
    {
        var ticks = ProcessTree.Of(Environment.ProcessId).CpuTicks;
        var banned = _ledger.BannedMs(now);
        return banned > 0
            ? $"the server gives this helper nothing for another {TimeSpan.FromMilliseconds(banned):hh\\:mm\\:ss}: "
                + LendLedger.Clean(_ledger.Standing!.Reason)
            : _senses.Look(ticks);
    }

    private void Changed(string? problem)
    {
        _status.Problem = problem ?? _status.Problem;
        _desk.RunWaiting();
        if (_line.Welcome is not null)
            _parking.Fill(_desk.Room);
    }

    private sealed class RefusedException(string message, bool final) : Exception(message)
    {
        public bool Final => final;
    }
}
