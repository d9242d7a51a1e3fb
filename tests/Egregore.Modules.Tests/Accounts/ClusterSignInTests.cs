using Egregore.Accounts.Tests.Support;
using Egregore.Cluster;
using Egregore.Server;
using Egregore.Tools.Bench.Nodes;

namespace Egregore.Accounts.Tests;

/// <summary>Runs the sign-in tests on PostgreSQL, with devices that alternate between two nodes.</summary>
[Trait("Suite", "Full")]
public sealed class ClusterSignInTests : SignInTests, IClassFixture<ClubCluster>
{
    private readonly ClubCluster _club;

    public ClusterSignInTests(ClubCluster club)
        : base(club) => _club = club;

    [Fact]
    public async Task A_revocation_on_either_node_ends_a_session_in_the_main_world()
    {
        foreach (var node in (EgregoreServer[])[_club.Server, _club.Other])
        {
            using Device lost = _club.NewDevice(),
                own = _club.NewDevice();
            await using var client = await lost.JoinAsync(_club.Token("ivy"));
            own.Server = node.Address;
            await own.LogInAsync(_club.Token("ivy"));
            await own.RequestAsync("revoke", new() { ["id"] = $"{lost.Id}" });
            await Device.UntilAsync(client, () => client.Refusal is not null);
            Assert.StartsWith("This device was signed out", client.Refusal);
        }
    }
}

public sealed class ClubCluster : ClubServer, IDisposable
{
    private readonly Postgres _postgres = new();
    private int _devices;

    public EgregoreServer Other { get; private set; } = null!;

    public override async Task InitializeAsync()
    {
        Server = await StartNodeAsync("one");
        Other = await StartNodeAsync("other");
    }

    public override async Task DisposeAsync()
    {
        if (Other is not null)
            await Other.DisposeAsync();
        await base.DisposeAsync();
    }

    public void Dispose() => _postgres.Dispose();

    protected override Uri NextAddress() => (_devices++ % 2 == 0 ? Server : Other).Address;

    private Task<EgregoreServer> StartNodeAsync(string name) =>
        EgregoreCluster.StartAsync(
            new Club(),
            Options with
            {
                Url = $"http://127.0.0.1:{Postgres.FreePort()}",
                DataFolder = Path.Combine(DataFolder, name),
            },
            new ClusterOptions { Database = _postgres.Database, Endpoint = $"127.0.0.1:{Postgres.FreePort()}" }
        );
}
