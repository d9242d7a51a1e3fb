using Egregore.Cluster.Players;
using Egregore.Cluster.Storage;
using Egregore.Server;
using Egregore.Server.Core.Immunity;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Hosting;
using Egregore.Tools.Bench.Nodes;
using Egregore.World.Immunity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>Nodes share reputations and sanctions.</summary>
[Trait("Suite", "Full")]
public sealed class ReputationTests(Postgres postgres) : IClassFixture<Postgres>, IAsyncLifetime, IDisposable
{
    private const long NowMs = 1_800_000_000_000;

    private static readonly PeerId Witness = new(1, 1);

    private readonly PeerId _cheat = new(2, (ulong)Random.Shared.NextInt64());

    private NpgsqlDataSource _data = null!;

    public async Task InitializeAsync()
    {
        var options = new ClusterOptions { Database = postgres.Database };
        (_data, _, _) = await ClusterDatabase.OpenAsync(options, seed: null, CancellationToken.None);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _data.Dispose();

    [Fact]
    public async Task A_ban_on_one_node_applies_on_all_nodes_even_after_that_node_stops()
    {
        var (first, second) = (NewNode(), NewNode());
        await ShareAsync(first, second);
        for (var i = 0; i < 4; i++)
            Convict(first.Reputation, _cheat, NowMs + (i * 3_000));
        await ShareAsync(first, second);
        var third = NewNode();
        await ShareAsync(third);
        foreach (var node in (Node[])[second, third])
            Assert.Equal(PenaltyStep.Removal, node.Reputation.PenaltyOf(_cheat, NowMs + 10_000));
    }

    [Fact]
    public async Task Simultaneous_offences_on_two_nodes_add_up_to_the_harsher_penalty()
    {
        var (first, second) = (NewNode(), NewNode());
        await ShareAsync(first, second);
        Convict(first.Reputation, _cheat, NowMs);
        Convict(first.Reputation, _cheat, NowMs + 3_000);
        Convict(second.Reputation, _cheat, NowMs + 4_000);
        await ShareAsync(first, second, first);
        foreach (var node in (Node[])[first, second])
            Assert.Equal(PenaltyStep.SecondWarning, node.Reputation.PenaltyOf(_cheat, NowMs + 5_000));
    }

    [Fact]
    public async Task Stored_reputations_do_not_grow_over_time_or_with_new_players()
    {
        var node = NewNode();
        await ShareAsync(node);
        for (ulong i = 0; i < 100; i++)
            node.Reputation.RecordWitness(Witness, new PeerId(9, i), NowMs);
        Assert.Null(node.Reputation.ExportChanges(all: true));
        for (var i = 0; i < 200; i++)
        {
            Convict(node.Reputation, new PeerId(3, (ulong)i), NowMs);
            await ShareAsync(node);
        }

        await using var count = _data.CreateCommand("SELECT count(*) FROM conduct");
        Assert.InRange((long)(await count.ExecuteScalarAsync())!, 1, 65);
        var other = NewNode();
        await ShareAsync(other);
        Assert.Equal(PenaltyStep.SoftCorrection, other.Reputation.PenaltyOf(new PeerId(3, 0), NowMs));
    }

    [Fact]
    public async Task Nodes_sign_trust_with_one_key()
    {
        var keys = new List<string>();
        for (var i = 0; i < 2; i++)
        {
            var folder = Directory.CreateTempSubdirectory("egregore-key-");
            await using (
                var node = await Tests.Node.StartInProcessAsync(new Tally(), postgres.Database, folder.FullName)
            )
            {
                var trust = node.Services.GetRequiredService<TrustSigner>().Current(NowMs);
                keys.Add(Convert.ToHexString(trust.PublicKey.Span));
            }

            folder.Delete(recursive: true);
        }

        Assert.Equal(keys[0], keys[1]);
    }

    private static void Convict(ReputationService reputation, PeerId player, long nowMs) =>
        reputation.Convict(new Session(1, player, "Eve", SeatKind.Player, address: "", nowMs), Offence.Movement, nowMs);

    private static async Task ShareAsync(params Node[] nodes)
    {
        foreach (var node in nodes)
            await node.Sharer.ShareAsync(all: false, CancellationToken.None);
    }

    private Node NewNode()
    {
        var reputation = new ReputationService(new ServerOptions());
        var log = NullLogger<ReputationSharer>.Instance;
        return new Node(reputation, new ReputationSharer(reputation, new Failovers.RedoLog(_data), log));
    }

    private sealed record Node(ReputationService Reputation, ReputationSharer Sharer);
}
