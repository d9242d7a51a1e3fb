using System.Net;
using Egregore.Cluster.Storage;
using Egregore.Server;
using Npgsql;

namespace Egregore.Cluster.Worlds;

/// <summary>What Orleans' membership lacks: each node's version, and whether it drains. Thread-safe.</summary>
internal sealed class NodeRoster(
    NpgsqlDataSource data,
    IClusterMembershipService membership,
    ILocalSiloDetails here,
    ServerOptions server,
    ClusterOptions options
)
{
    private volatile RosterEntry[] _active = [];

    /// <summary>The active nodes as of the last <see cref="RefreshAsync"/>, about a second ago.</summary>
    public IReadOnlyList<RosterEntry> Active => _active;

    /// <summary>Whether an operator has asked this node to drain.</summary>
    public bool IsDraining => Array.Exists(_active, node => node.IsDraining && node.Silo.Equals(here.SiloAddress));

    /// <summary>Adds this node, and deletes its earlier runs and the nodes that ended long ago.</summary>
    public Task RegisterAsync(string build)
    {
        const string Sql = """
            DELETE FROM node WHERE url = @NodeUrl OR (started < now() - interval '1 day' AND url NOT IN (
              SELECT silo_name FROM cluster_silo WHERE status <> 6 OR alive > now() - interval '1 day'));
            INSERT INTO node (silo, url, address, build) VALUES (@silo, @NodeUrl, @address, @build)
            """;
        return data.ExecuteAsync(
            Sql,
            new
            {
                silo = here.SiloAddress.ToParsableString(),
                options.NodeUrl,
                address = PrivateAddress(),
                build,
            }
        );
    }

    /// <summary>Reads the active nodes.</summary>
    public async Task<IReadOnlyList<RosterEntry>> RefreshAsync()
    {
        const string Sql = """
            SELECT silo, address, build, extract(epoch FROM now() - started)::float8, draining FROM node
            WHERE silo = ANY(@silos)
            """;
        string[] silos =
        [
            .. from member in membership.CurrentSnapshot.Members.Values
            where member.Status == SiloStatus.Active
            select member.SiloAddress.ToParsableString(),
        ];
        var rows = await data.QueryAsync<(string Silo, string Address, string Build, double Age, bool Drains)>(
            Sql,
            new { silos }
        );
        return _active = [
            .. rows.Select(row => new RosterEntry(
                SiloAddress.FromParsableString(row.Silo),
                row.Address,
                row.Build,
                row.Age,
                row.Drains
            )),
        ];
    }

    /// <summary>Leaves out the nodes that drain, including those that have only just begun.</summary>
    public async Task<SiloAddress[]> ServingAsync(IEnumerable<SiloAddress> nodes) =>
        [.. nodes.Except((await RefreshAsync()).Where(node => node.IsDraining).Select(node => node.Silo))];

    public Task DrainAsync(IReadOnlyList<string> urls) =>
        data.ExecuteAsync("UPDATE node SET draining = true WHERE url = ANY(@urls)", new { urls = urls.ToArray() });

    /// <summary>The address on the private network, unless it has TLS, whose certificate is for another name.</summary>
    private string PrivateAddress()
    {
        var url = new UriBuilder(server.Url);
        if (url.Host is "0.0.0.0" or "[::]")
            url.Host = IPEndPoint.Parse(options.Endpoint).Address.ToString();
        return url.Scheme == Uri.UriSchemeHttp ? url.Uri.ToString() : options.NodeUrl;
    }
}

/// <summary>An active node.</summary>
/// <param name="Silo">Its address in Orleans.</param>
/// <param name="Address">Where other nodes fetch its pages.</param>
/// <param name="Build">Its version.</param>
/// <param name="AgeSeconds">The time since it started.</param>
/// <param name="IsDraining">Whether it starts no more worlds.</param>
internal sealed record RosterEntry(SiloAddress Silo, string Address, string Build, double AgeSeconds, bool IsDraining);
