using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Hosting;
using Egregore.Server.Sqlite;
using Egregore.World;

namespace Egregore.Tools.Bench.Durability;

/// <summary>
/// <c>truth.*</c>: reducer calls that change one row and are acknowledged once their transaction is on disk (always WAL
/// with synchronous=FULL). Each of 64 callers sends its next call when the previous one is acknowledged. It compares
/// the server's <see cref="WorldLoop"/> with plain SQLite (<see cref="SqliteWriter"/>), both with and without group
/// commit.
/// </summary>
public sealed class TransactorArea : IBenchArea
{
    private const int Callers = 64;
    private const int RunMs = 2_000;

    /// <inheritdoc/>
    public string Name => "truth";

    /// <inheritdoc/>
    public AreaHelp Help => new("durable calls per second, against plain SQLite", "nothing", Seconds: 60);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await Task.Yield();
        var inMemory = await Sampling
            .InterleavedAsync(context.Repeats, 1, () => Task.FromResult(InMemory()))
            .ConfigureAwait(false);
        yield return Measure.Alone(
            "truth.reducers",
            "ops/s",
            inMemory[0],
            "submitted, run, encoded for the journal and answered on one core, without a store"
        );
        var ours = new List<Load>();
        var groups = new List<Load>();
        var each = new List<Load>();
        var bare = new List<double>();
        for (var i = 0; i <= context.Repeats; i++)
        {
            cancellation.ThrowIfCancellationRequested();
            Load[] round =
            [
                await OursAsync(context, Callers).ConfigureAwait(false),
                await SqliteAsync(context, Callers).ConfigureAwait(false),
                await SqliteAsync(context, groupMax: 1).ConfigureAwait(false),
            ];
            var loop = BareSqlite(context, (int)round[0].PerGroup);
            if (i > 0)
            {
                ours.Add(round[0]);
                groups.Add(round[1]);
                each.Add(round[2]);
                bare.Add(loop);
            }
        }
        var settings = $"{Callers} callers; SQLite {SqliteBank.Version}, both WAL and synchronous=FULL";
        yield return Measure.MoreIsBetter(
            "truth.durable",
            "ops/s",
            PerSecond(ours),
            "SQLite, group commit",
            PerSecond(groups),
            $"{settings}; {PerGroup(ours):0} and {PerGroup(groups):0} calls per commit; the peer updates a row with a "
                + $"prepared statement: no permissions, replication or replay. Without callers, in a loop of our "
                + $"group size, SQLite does {Figure.Of(bare).Middle:#,0}"
        );
        yield return Measure.MoreIsBetter(
            "truth.durable_each",
            "ops/s",
            PerSecond(ours),
            "SQLite, one commit each",
            PerSecond(each),
            $"the same with a commit for each of the peer's calls; {settings}"
        );
        var alone = await OursAsync(context, 1).ConfigureAwait(false);
        yield return Measure.Alone(
            "truth.p50_ms",
            "ms",
            alone.Percentile(0.50),
            "unloaded: one caller, from send to acknowledgement"
        );
        yield return Measure.Alone("truth.p99_ms", "ms", alone.Percentile(0.99), "unloaded");
        yield return Measure.Alone(
            "truth.p50_loaded_ms",
            "ms",
            Figure.Of(ours.Select(load => load.Percentile(0.50))),
            $"{Callers} callers at full rate; SQLite with group commit "
                + $"{Sampling.Middle(groups.Select(load => load.Percentile(0.50))):0.00}"
        );
        yield return Measure.Alone(
            "truth.p99_loaded_ms",
            "ms",
            Figure.Of(ours.Select(load => load.Percentile(0.99))),
            $"{Callers} callers at full rate, snapshots included; SQLite with group commit "
                + $"{Sampling.Middle(groups.Select(load => load.Percentile(0.99))):0.00}"
        );
    }

    private static double InMemory()
    {
        var game = new Bank();
        var transactor = new Transactor(WorldDefinition.Of(game), new TransactorOptions(), new NullOutput());
        var session = transactor.Sessions.Open(new PeerId(1, 1), 0, 1).Session;
        var buffer = new byte[256];
        var started = Stopwatch.GetTimestamp();
        const uint count = 400_000;
        for (uint i = 1; i <= count; i++)
        {
            var length = CreateCall(i, i % 1000).Write(buffer);
            transactor.Calls.Submit(session, buffer.AsSpan(0, length), i);
            if (i % 64 == 0)
            {
                transactor.Journal.Persisted(transactor.Journal.TakeGroup()!);
            }
        }
        return count / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    private static Figure PerSecond(List<Load> loads) => Figure.Of(loads.Select(load => load.PerSecond));

    private static double PerGroup(List<Load> loads) => Sampling.Middle(loads.Select(load => load.PerGroup));

    /// <summary>SQLite's upper bound: no callers, no threads, and the next group always ready.</summary>
    private static double BareSqlite(BenchContext context, int groupSize)
    {
        using var folder = new Folder(context);
        using var bank = new SqliteBank(folder.Journal);
        ulong deposits = 0;
        var started = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(started).TotalMilliseconds < RunMs)
        {
            bank.Begin();
            for (var i = 0; i < groupSize; i++)
                bank.Deposit(deposits++ % Callers + 1, 1);
            bank.Commit();
        }
        return deposits / Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    private static async Task<Load> SqliteAsync(BenchContext context, int groupMax)
    {
        using var folder = new Folder(context);
        using var writer = new SqliteWriter(folder.Journal, groupMax);
        var callers = Enumerable.Range(1, Callers).Select(account => new Caller((ulong)account)).ToArray();
        return await LoadAsync(callers, (caller, _) => writer.Post(caller), () => writer.Commits).ConfigureAwait(false);
    }

    private static async Task<Load> LoadAsync(Caller[] callers, Action<Caller, uint> post, Func<long> commits)
    {
        var started = Stopwatch.GetTimestamp();
        var latencies = await Task.WhenAll(
                callers.Select(caller =>
                    Task.Run(() => caller.RunAsync(request => post(caller, request), started, RunMs))
                )
            )
            .ConfigureAwait(false);
        var seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        double[] all = [.. latencies.SelectMany(list => list).Order()];
        return new Load(all, all.Length / seconds, all.Length / (double)Math.Max(1, commits()));
    }

    private static async Task<Load> OursAsync(BenchContext context, int count)
    {
        using var folder = new Folder(context);
        using var store = new SqliteJournalStore(folder.Journal);
        var answers = new Answers();
        var transactor = WorldRecovery.Open(WorldDefinition.Of(new Bank()), store, answers).Transactor;
        var inbox = new Inbox(transactor);
        using var host = new WorldLoop(
            transactor,
            store,
            inbox,
            new WorldLoopOptions { SnapshotEveryBytes = 8 * 1024 * 1024 },
            TimeProvider.System,
            HostThreads.Dedicated()
        );
        inbox.Host = host;
        var callers = new Caller[count];
        var sessions = new Dictionary<Caller, ulong>();
        for (var i = 0; i < count; i++)
        {
            callers[i] = new Caller((ulong)i + 1);
            sessions[callers[i]] = transactor.Sessions.Open(new PeerId(1, callers[i].Account), 0, 1).Session;
            answers.Add(sessions[callers[i]], callers[i]);
        }
        host.Start();
        return await LoadAsync(
                callers,
                (caller, request) => inbox.Post(sessions[caller], CreateCall(request, caller.Account).ToArray()),
                () => host.Statistics.Groups
            )
            .ConfigureAwait(false);
    }

    private static CallRequest CreateCall(uint request, ulong account) =>
        new()
        {
            Request = request,
            Reducer = "deposit",
            Arguments = new Deposit { Id = account, Amount = 1 }.ToArray(),
        };

    private sealed record Load(double[] LatenciesMs, double PerSecond, double PerGroup)
    {
        public double Percentile(double part) =>
            LatenciesMs[Math.Min(LatenciesMs.Length - 1, (int)(LatenciesMs.Length * part))];
    }

    private sealed class Bank : Game
    {
        public override string Name => "bank";

        protected override void Register(WorldBuilder world)
        {
            var accounts = world.Table<Account, ulong>("account", account => account.Id);
            world.Reducer<Deposit>("deposit", (ctx, args) =>
            {
                var table = ctx.Db.Table(accounts);
                var balance = table.Find(args.Id)?.Balance ?? 0;
                table.Put(new Account { Id = args.Id, Balance = balance + args.Amount });
            });
        }
    }

    /// <summary>
    /// Runs the callers' calls on the world's thread. In the server, <c>WorldAuthority</c> does this.
    /// </summary>
    private sealed class Inbox(Transactor transactor) : ILoopWork
    {
        private readonly ConcurrentQueue<(ulong Session, byte[] Action)> _posted = new();

        public WorldLoop? Host { get; set; }

        public void Post(ulong session, byte[] action)
        {
            _posted.Enqueue((session, action));
            Host!.Wake();
        }

        public void Take(long nowMs)
        {
            while (_posted.TryDequeue(out var posted))
            {
                transactor.Calls.Submit(posted.Session, posted.Action, nowMs);
            }
        }

        public void Tick(long tick, long nowMs)
        {
            transactor.Tick(nowMs);
            transactor.Replicator.Flush();
        }

        public void EndTurn() { }

        public void Committed(GroupCommit commit) { }

        public void Stopped() { }

        public void Faulted(Exception exception) => Environment.FailFast("the world's loop failed", exception);
    }

    private sealed class Answers : ITransactorOutput
    {
        private readonly ConcurrentDictionary<ulong, Caller> _callers = new();

        public void Add(ulong session, Caller caller) => _callers[session] = caller;

        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
        {
            if (kind == Kind.CallResult && CallResultView.TryRead(payload, out var result) == VerifyError.None)
            {
                if (result.Code != RefusalCode.None)
                {
                    throw new InvalidOperationException(result.Text);
                }
                _callers[session].Answered();
            }
        }

        public void ReducerFailed(string reducer, Exception exception) =>
            throw new InvalidOperationException(reducer, exception);
    }

    internal sealed class NullOutput : ITransactorOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) =>
            throw new InvalidOperationException(reducer, exception);
    }

    /// <summary>
    /// A folder next to tools/bench/peers, on the clone's disk. The temporary folder may be in memory, where nothing is
    /// durable.
    /// </summary>
    private sealed class Folder : IDisposable
    {
        private readonly string _path;

        public Folder(BenchContext context)
        {
            _path = Path.Combine(
                Path.GetDirectoryName(context.PeersDirectory)!,
                "obj",
                $"truth-{Environment.ProcessId}-{Guid.NewGuid():n}"
            );
            Directory.CreateDirectory(_path);
        }

        public string Journal => Path.Combine(_path, "world.journal");

        public void Dispose() => Directory.Delete(_path, recursive: true);
    }
}
