using Egregore.Cluster.Storage;
using Egregore.Tools.Bench.Nodes;
using Npgsql;

namespace Egregore.Cluster.Tests;

/// <summary>The forms in which providers hand out a database's address.</summary>
public sealed class DatabaseAddressTests
{
    [Theory]
    [InlineData(
        "postgres://ada:pw@db.example/game?sslmode=require",
        "Host=db.example;Database=game;Username=ada;Password=pw;SSL Mode=Require"
    )]
    [InlineData(
        "postgresql://a%40b:p%2F%3B=w+@db.example:6543/my%20game?sslmode=verify-full&channel_binding=require\n",
        "Host=db.example;Port=6543;Database=my game;Username=a@b;Password='p/;=w+';SSL Mode=VerifyFull;"
            + "Channel Binding=Require"
    )]
    [InlineData("postgres://ada:p@w@[2001:db8::1]:5433", "Host=2001:db8::1;Port=5433;Username=ada;Password=p@w")]
    [InlineData("postgres:///game?host=/run/postgresql&user=ada", "Host=/run/postgresql;Database=game;Username=ada")]
    [InlineData("postgres://a:1,b:2/game", "Host=a:1,b;Port=2;Database=game")]
    [InlineData("postgres://db?sslrootcert=system&connect_timeout=9", "Host=db;SSL Mode=VerifyFull;Timeout=9")]
    [InlineData(
        "postgres://db?sslmode=require&sslrootcert=ca.pem",
        "Host=db;SSL Mode=VerifyCA;Root Certificate=ca.pem"
    )]
    [InlineData("postgres://db?options=-c%20search_path%3Dgame", "Host=db;Options='-c search_path=game'")]
    public void A_URI_means_what_it_does_to_libpq(string uri, string connectionString) =>
        Assert.Equal(Sorted(connectionString), Sorted(uri));

    [Theory]
    [InlineData("postgres://ada:hush/word@db/game", "%2F")]
    [InlineData("postgres://ada:hush?word@db/game", "%3F")]
    [InlineData("postgres://ada:hush@db/game?pgbouncer=true", "its parameters can be")]
    [InlineData("postgres://ada:hush@db/game?sslmode=yes", "is invalid")]
    [InlineData("mysql://ada:hush@db/game?a=b", "is invalid")]
    [InlineData("Host=db;Password=the;hush=word", "is invalid")]
    [InlineData("Hots=db", "hots")]
    public void An_error_never_shows_the_password(string address, string advice)
    {
        var error = Assert.Throws<EgregoreEnvironmentException>(() => DatabaseAddress.Parse(address));
        Assert.Contains(advice, error.Message, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("hush", error.ToString(), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_node_starts_with_a_URI_and_logs_no_password()
    {
        using var postgres = new Postgres();
        var at = new NpgsqlConnectionStringBuilder(postgres.Database);
        var uri = $"postgres://{at.Username}:hush@{at.Host}:{at.Port}/{at.Database}?sslmode=prefer";

        using var node = await Node.StartAsync(uri, typeof(Tally).Assembly.Location);

        Assert.Equal(
            [node.Url],
            ClusterDatabase.Read(uri, (data, _) => data.Query<string>("SELECT url FROM redo_node"))
        );
        Assert.DoesNotContain("hush", node.Log, StringComparison.Ordinal);
    }

    private static string[] Sorted(string address) =>
        [.. DatabaseAddress.Parse(address).Select(one => $"{one.Key}={one.Value}").Order()];
}
