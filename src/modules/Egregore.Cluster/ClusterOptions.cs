using System.ComponentModel.DataAnnotations;
using System.Net;
using Egregore.Server;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Cluster;

/// <summary>How a server joins a cluster as a node.</summary>
public sealed record ClusterOptions : IValidatableObject
{
    /// <summary>
    /// The connection string of the PostgreSQL database that all nodes share, such as
    /// <c>Host=db.example;Database=egregore;Username=egregore</c>. The first node creates the tables. If it is empty,
    /// the server runs alone.
    /// </summary>
    public string Database { get; init; } = "";

    /// <summary>The address under which players reach this node, <c>http(s)://HOST[:PORT]</c>.</summary>
    /// <value>the server's <c>Url</c></value>
    public string NodeUrl { get; init; } = "";

    /// <summary>
    /// The <c>IP:PORT</c> on which other nodes reach this one. Do not expose it to the internet. Ports above 32,767
    /// collide with outgoing connections.
    /// </summary>
    /// <value>the server's address, and its port plus 10,000</value>
    public string Endpoint { get; init; } = "";

    /// <summary>
    /// The timeout of a liveness probe, in milliseconds. A node that misses three is suspected, and it is declared dead
    /// when two nodes suspect it.
    /// </summary>
    [Range(100, 60_000)]
    public int ProbeMs { get; init; } = 1_500;

    /// <summary>
    /// The timeout of a probe while the network is slow, in milliseconds. At least <see cref="ProbeMs"/>.
    /// </summary>
    [Range(100, 60_000)]
    public int ProbeMsMax { get; init; } = 3_000;

    /// <summary>
    /// The interval at which a node reads the membership table, in milliseconds. Nodes also gossip changes at once.
    /// </summary>
    [Range(100, 600_000)]
    public int MembershipReadMs { get; init; } = 5_000;

    /// <summary>The time after which a call to another node is retried, in milliseconds.</summary>
    [Range(100, 60_000)]
    public int CallMs { get; init; } = 1_000;

    /// <summary>How long a player waits for a node to start a world, in milliseconds.</summary>
    [Range(100, 60_000)]
    public int FindMs { get; init; } = 8_000;

    /// <summary>
    /// How long a failover waits for the previous owner's write, in milliseconds. It then ends that database session.
    /// </summary>
    [Range(10, 60_000)]
    public int TakeoverWaitMs { get; init; } = 500;

    /// <summary>The timeout for connecting to the database and for each statement, in seconds.</summary>
    [Range(1, 300)]
    public int DatabaseTimeoutSeconds { get; init; } = 5;

    /// <summary>
    /// How long a write is retried while the database is down, in seconds. Its reducer calls are then refused.
    /// </summary>
    [Range(0, 3_600)]
    public int DatabasePatienceSeconds { get; init; } = 20;

    /// <summary>How long a node that starts waits while other nodes load the shared tables, in seconds.</summary>
    [Range(1, 3_600)]
    public int SharedOpenSeconds { get; init; } = 120;

    /// <summary>The size of this node's database connection pool.</summary>
    [Range(4, 1_000)]
    public int DatabaseConnectionsMax { get; init; } = 40;

    /// <summary>Returns the type's name, so that the database's password does not reach a log.</summary>
    public override string ToString() => nameof(ClusterOptions);

    /// <inheritdoc/>
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (
            NodeUrl.Length > 0
            && (!Uri.TryCreate(NodeUrl, UriKind.Absolute, out var url) || url.PathAndQuery != "/" || url.Port == 0)
        )
        {
            yield return Invalid(NodeUrl, "http(s)://HOST:PORT, with a port that stays the same");
        }

        if (ProbeMsMax < ProbeMs)
            yield return Invalid(ProbeMsMax, $"at least {ProbeMs} (ProbeMs)");
        if (Endpoint.Length == 0)
            yield break;
        if (!IPEndPoint.TryParse(Endpoint, out var endpoint) || endpoint.Port == 0)
        {
            yield return Invalid(Endpoint, "IP:PORT");
        }
        else if (endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any))
        {
            yield return new(
                $"Endpoint is '{Endpoint}'; other nodes need an address of this machine",
                [nameof(Endpoint)]
            );
        }
    }

    /// <summary>The same options, with what follows from the server's own address.</summary>
    /// <exception cref="EgregoreEnvironmentException">One is out of its bounds.</exception>
    internal ClusterOptions For(ServerOptions server)
    {
        const int PortsApart = 10_000;
        var url = new Uri(server.Url);
        var host = url.Host == "localhost" ? "127.0.0.1" : url.Host;
        var options = this with
        {
            NodeUrl = (NodeUrl.Length > 0 ? NodeUrl : server.Url).TrimEnd('/'),
            Endpoint = Endpoint.Length > 0 ? Endpoint : $"{host}:{url.Port + PortsApart}",
        };
        return Check(options, "Cluster:") is { } problem
            ? throw new EgregoreEnvironmentException(problem.Message)
            : options;
    }
}
