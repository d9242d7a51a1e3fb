using System.Diagnostics;
using System.Runtime.CompilerServices;
using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Server.Sqlite;

namespace Egregore.Tools.Bench;

#pragma warning disable CA2007 // A command has no synchronization context.

/// <summary>
/// Durable transfers from one hot account, compared with the same SQLite settings without group commit.
/// </summary>
public sealed class LedgerArea : IBenchArea
{
    private const int Callers = 2_000;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(3);

    /// <inheritdoc/>
    public string Name => "ledger";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new("durable transfers, against plain SQLite with one transaction each", "nothing", Seconds: 30);

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        var (ours, plain) = (new List<double>(), new List<double>());
        var folder = Directory.CreateTempSubdirectory("egregore-ledger-");
        try
        {
            for (var i = 0; i < context.Repeats; i++)
            {
                cancellation.ThrowIfCancellationRequested();
                ours.Add(await MeasureLedgerAsync(Path.Combine(folder.FullName, $"ledger-{i}.db")));
                plain.Add(MeasurePlain(Path.Combine(folder.FullName, $"plain-{i}.db")));
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
        yield return Measure.MoreIsBetter(
            "ledger.transfers",
            "transfers/s",
            Figure.Of(ours),
            "SQLite, one transaction each",
            Figure.Of(plain),
            $"one hot account, random ids; each of {Callers} callers waits until its transfer is on the disk"
        );
    }

    private static Transfer Next(int caller, long number)
    {
        var player = new PeerId(1, (ulong)caller);
        return new(
            Input.IdOf("grant", player, $"{number}"),
            AccountKind.Grants,
            new(AccountKind.Granted, player),
            1,
            Reason.Grant
        );
    }

    private static async Task<double> MeasureLedgerAsync(string file)
    {
        using var database = SqlDatabase.InFile(file, TimeProvider.System);
        await Schema.PrepareAsync(database);
        var clock = Stopwatch.StartNew();
        var count = (await Task.WhenAll(Enumerable.Range(0, Callers).Select(CallAsync))).Sum();
        var rate = count / clock.Elapsed.TotalSeconds;
        return await database.ReadAsync(Audit.Verify) is { Problems: [] } audit && audit.Transfers == count
            ? rate
            : throw new BenchException("The ledger does not have the acknowledged transfers.");

        async Task<long> CallAsync(int caller)
        {
            var done = 0L;
            for (; clock.Elapsed < Duration; done++)
            {
                var transfer = Next(caller, done);
                await database.WriteAsync(sql => sql.Post(transfer));
            }
            return done;
        }
    }

    /// <summary>A minimal ledger: prepared statements, no checks, and no index for the history.</summary>
    private static double MeasurePlain(string file)
    {
        using var connection = SqlDatabase.ConnectTo(file);
        var sql = new Sql(connection);
        sql.RunScript("CREATE TABLE entry (id PRIMARY KEY, debit, credit, amount)");
        sql.RunScript("CREATE TABLE account (name PRIMARY KEY, balance)");
        var (clock, done) = (Stopwatch.StartNew(), 0);
        for (; clock.Elapsed < Duration; done++)
        {
            var one = Next(done % Callers, done);
            sql.Run($"BEGIN IMMEDIATE");
            sql.Run($"INSERT INTO entry VALUES ({one.Id}, {one.Debit}, {one.Credit}, {one.Amount})");
            sql.Run(
                $"""
                INSERT INTO account VALUES ({one.Debit}, {-one.Amount}), ({one.Credit}, {one.Amount})
                ON CONFLICT DO UPDATE SET balance = balance + excluded.balance
                """
            );
            sql.Run($"COMMIT");
        }
        return done / clock.Elapsed.TotalSeconds;
    }
}
