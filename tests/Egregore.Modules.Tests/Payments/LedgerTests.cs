using System.Data.Common;
using Egregore.Payments.Server;
using Egregore.Payments.Server.Accounting;
using Egregore.Payments.Server.Storage;
using Egregore.Server.Sqlite;
using static Egregore.Payments.Server.Accounting.AccountKind;
using static Egregore.Payments.Tests.Support.PaymentTest;

namespace Egregore.Payments.Tests;

public sealed class LedgerTests : IAsyncLifetime
{
    private static readonly Account Wallet = new(Granted, Ada);
    private static readonly Transfer Gift = new("gift", Grants, Wallet, 100, Reason.Grant);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-ledger-");
    private SqlDatabase _database = null!;

    public async Task InitializeAsync()
    {
        _database = Open();
        await Schema.PrepareAsync(_database);
        await PostAsync(Gift);
    }

    public Task DisposeAsync()
    {
        _database.Dispose();
        _folder.Delete(recursive: true);
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_repeated_transfer_counts_once_and_its_id_fits_no_other()
    {
        await PostAsync(Gift, Gift);
        await RefusedAsync("id-reused", () => PostAsync(Gift with { Amount = 101 }));
        Assert.Equal(new(100, 0, 0), await BalanceAsync());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(long.MinValue)]
    [InlineData(long.MaxValue)]
    public Task An_amount_out_of_range_is_refused(long amount) =>
        RefusedAsync("bad-arguments", () => PostAsync(Spend("a", amount)));

    [Fact]
    public Task A_balance_cannot_overflow() =>
        RefusedAsync("balance", () =>
            PostAsync([.. Enumerable.Range(0, 1_000).Select(i => Gift with { Id = $"{i}", Amount = Ledger.AmountMax })])
        );

    [Fact]
    public Task Free_credit_cannot_reach_an_account_of_money() =>
        RefusedAsync("bad-arguments", () => PostAsync(Spend("a", 1) with { Credit = Escrow }));

    [Fact]
    public Task A_payout_cannot_be_reserved_on_credit() =>
        RefusedAsync("bad-arguments", () =>
            PostAsync(new Transfer("a", new(Debt, Ada), Provider, 1, Reason.Payout, Phase.Pending))
        );

    [Fact]
    public async Task Linked_transfers_fail_together()
    {
        await RefusedAsync("balance", () => PostAsync(Spend("a", 60), Spend("b", 60)));
        await PostAsync(Spend("a", 1));
        Assert.Equal(new(99, 0, 0), await BalanceAsync());
    }

    [Theory]
    [InlineData(true, 40)]
    [InlineData(false, 100)]
    public async Task A_pending_transfer_reserves_its_amount_and_ends_once(bool posts, long left)
    {
        await PostAsync(Spend("a", 60) with { Phase = Phase.Pending });
        await RefusedAsync("balance", () => PostAsync(Spend("b", 41)));
        await EndAsync("a", posts);
        await EndAsync("a", posts);
        await RefusedAsync("id-reused", () => EndAsync("a", !posts));
        await RefusedAsync("not-found", () => EndAsync("gift", posts));
        Assert.Equal(new(left, 0, 0), await BalanceAsync());

        Task EndAsync(string id, bool shouldPost) => _database.WriteAsync(sql => sql.EndPending(id, shouldPost));
    }

    [Fact]
    public async Task Concurrent_writes_on_two_connections_spend_a_balance_once()
    {
        using var other = Open();
        var writes = Enumerable
            .Range(0, 200)
            .Select(i =>
                (i % 2 == 0 ? _database : other).WriteAsync(sql =>
                {
                    sql.Post(Spend($"{i}a", 1));
                    sql.Post(Spend($"{i}b", 6));
                })
            )
            .ToArray();
        await Assert.ThrowsAsync<PaymentRefusal>(() => Task.WhenAll(writes));
        Assert.Equal(14, writes.Count(write => write.IsCompletedSuccessfully));
        Assert.Equal(new(2, 0, 0), await BalanceAsync());
        Assert.Equal((0, "29 transfers: the books are balanced."), await CommandAsync("verify"));
    }

    [Theory]
    [InlineData("UPDATE ledger_transfer SET amount = 1")]
    [InlineData("DELETE FROM ledger_transfer")]
    public async Task The_database_refuses_to_change_a_transfer(string statement) =>
        Assert.Contains(
            "immutable",
            (
                await Assert.ThrowsAnyAsync<DbException>(() => _database.WriteAsync(sql => sql.RunScript(statement)))
            ).Message
        );

    [Theory]
    [InlineData("UPDATE ledger_account SET balance = 2 * balance", "but its transfers add up")]
    [InlineData("UPDATE ledger_transfer SET number = 2", "the entry before it is missing")]
    [InlineData("UPDATE ledger_transfer SET debit = 'Provider'", "mixes money and free credit")]
    [InlineData("UPDATE ledger_transfer SET debit = credit, credit = debit", "out of its bounds")]
    [InlineData("UPDATE ledger_transfer SET phase = 'Posted'", "matches no pending transfer")]
    [InlineData("UPDATE ledger_transfer SET phase = 'Pending'", "no order or payout will end it")]
    [InlineData("UPDATE ledger_transfer SET reason = 'Deposit'", "Deposits sum to 0")]
    public async Task Verify_finds_damage(string statement, string finding)
    {
        await _database.WriteAsync(sql => sql.RunScript($"DROP TRIGGER ledger_no_update; {statement}"));
        var (exit, output) = await CommandAsync("verify");
        Assert.Equal(1, exit);
        Assert.Contains(finding, output);
    }

    [Fact]
    public async Task Export_writes_each_entry_in_credits() =>
        Assert.Matches(
            $@"^number,.*\r\n1,20\S+Z,gift,Immediate,Grant,Grants,{Wallet},free,0.0001,0.0001$",
            (await CommandAsync("export")).Output
        );

    private static Transfer Spend(string id, long amount) => new(id, Wallet, Grants, amount, Reason.Commission);

    private SqlDatabase Open() =>
        SqlDatabase.InFile(Path.Combine(_folder.FullName, "payments.db"), TimeProvider.System);

    private Task PostAsync(params Transfer[] linked) => _database.WriteAsync(sql => Array.ForEach(linked, sql.Post));

    private Task<Balance> BalanceAsync() => _database.ReadAsync(sql => sql.BalanceOf(Wallet));

    private async Task<(int Exit, string Output)> CommandAsync(string verb)
    {
        using var output = new StringWriter();
        var exit = await new LedgerCommand()
            .Parse([verb, "--data", _folder.FullName])
            .InvokeAsync(new() { Output = output });
        return (exit, output.ToString().Trim());
    }
}
