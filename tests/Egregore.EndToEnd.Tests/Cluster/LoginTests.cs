using Egregore.Cluster.Players;
using Egregore.Cluster.Storage;
using Egregore.Server.Core;
using Egregore.Server.Core.Identity;
using Egregore.Server.Hosting;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Cluster.Tests;

/// <summary>Nodes share their login keys and their used tickets through the database.</summary>
[Trait("Suite", "Full")]
public sealed class LoginTests : IAsyncLifetime, IDisposable
{
    private const int TicketMs = 30_000;

    private static readonly PeerId Device = new(1, 2);

    private readonly Postgres _postgres = new();
    private readonly Clock _clock = new();
    private readonly List<ClusterLogins> _logins = [];
    private Npgsql.NpgsqlDataSource _data = null!;

    private ClusterOptions Options => new() { Database = _postgres.Database };

    public async Task InitializeAsync() =>
        (_data, _, _) = await ClusterDatabase.OpenAsync(Options, seed: null, CancellationToken.None);

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _data.Dispose();
        _postgres.Dispose();
    }

    [Fact]
    public async Task A_ticket_that_races_to_all_nodes_works_on_one()
    {
        Tickets[] nodes = [await NewNodeAsync(), await NewNodeAsync(), await NewNodeAsync()];
        var ticket = (await NewNodeAsync()).IssueFor(Device);
        var results = await Task.WhenAll(nodes.Select(node => RedeemAsync(node, ticket)));
        Assert.Equal([IdentityResult.Ok, IdentityResult.Replayed, IdentityResult.Replayed], results.Order());
    }

    [Fact]
    public async Task A_replaced_key_stays_valid_until_its_last_ticket_has_expired()
    {
        var (first, second, thief) = (await NewNodeAsync(), await NewNodeAsync(), await NewNodeAsync());
        var startsMs = await _logins[0].RotateAsync();
        await _logins[0].RefreshAsync();
        Assert.Equal(IdentityResult.Ok, await RedeemAsync(second, first.IssueFor(Device)));
        await _logins[1].RefreshAsync();

        _clock.NowMs = startsMs - 1;
        var last = first.IssueFor(Device);
        _clock.NowMs = startsMs;
        Assert.Equal(IdentityResult.Forged, await RedeemAsync(thief, first.IssueFor(Device)));
        Assert.Equal(IdentityResult.Ok, await RedeemAsync(second, first.IssueFor(Device)));

        _clock.NowMs = startsMs + TicketMs - 1;
        Assert.Equal(IdentityResult.Ok, await RedeemAsync(second, last));
        _clock.NowMs++;
        Assert.Equal(IdentityResult.Forged, await RedeemAsync(second, thief.IssueFor(Device)));
    }

    [Fact]
    public async Task Old_keys_and_expired_nonces_are_deleted()
    {
        var node = await NewNodeAsync();
        Assert.Equal(IdentityResult.Ok, await RedeemAsync(node, node.IssueFor(Device)));
        for (var i = 0; i < 20; i++, _clock.NowMs += TicketMs)
            await _logins[0].RotateAsync();
        await _logins[0].RefreshAsync();
        await using var count = _data.CreateCommand(
            "SELECT (SELECT count(*) FROM login_key) || ' ' || (SELECT count(*) FROM login_nonce)"
        );
        Assert.Equal("8 0", await count.ExecuteScalarAsync());
    }

    [Fact]
    public async Task No_ticket_is_accepted_while_the_database_is_down()
    {
        var node = await NewNodeAsync();
        _postgres.Stop();
        Assert.Equal(IdentityResult.Unavailable, await RedeemAsync(node, node.IssueFor(Device)));
        _postgres.Restart();
        Assert.Equal(IdentityResult.Ok, await RedeemAsync(node, node.IssueFor(Device)));
    }

    /// <summary>Redeems a ticket as a new connection does.</summary>
    private static Task<IdentityResult> RedeemAsync(Tickets node, string ticket)
    {
        var done = new TaskCompletionSource<IdentityResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Redeem(ticket, (result, _) => done.SetResult(result));
        return done.Task;
    }

    private async Task<Tickets> NewNodeAsync()
    {
        var keys = new LoginKeys(_clock, new SystemRandom());
        _logins.Add(new ClusterLogins(keys, _data, _clock));
        await _logins[^1].RefreshAsync();
        return new Tickets(_clock, new SystemRandom(), keys, _logins[^1]);
    }

    private sealed class Clock : TimeProvider
    {
        public long NowMs { get; set; } = 1_800_000_000_000;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(NowMs);
    }
}
