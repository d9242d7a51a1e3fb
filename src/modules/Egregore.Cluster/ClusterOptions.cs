using System.Net;
using Egregore.Server;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Cluster;

/// <summary>How a server joins others as a node, with unit, bounds and default of each setting.</summary>
public sealed record ClusterOptions
{
    /// <summary>
    /// The PostgreSQL database that all nodes share, <c>Host=db.example;Database=egregore;Username=egregore</c>; the
    /// tables are made by the first node.
    /// </summary>
    public required string Database { get; init; }

    /// <summary>
    /// Address under which players reach this node, <c>http(s)://HOST[:PORT]</c>. Default empty: what the server
    /// listens on.
    /// </summary>
    public string NodeUrl { get; init; } = "";

    /// <summary>
    /// Address and port on which the other nodes reach this one, <c>IP:PORT</c>; keep it from the internet. Ports
    /// above 32,767 collide with outgoing connections. Default empty: the server's own address, and its port plus
    /// 10,000.
    /// </summary>
    public string Endpoint { get; init; } = "";

    /// <summary>
    /// How long a node may take to answer another one's probe, milliseconds, 100 to 60,000; three probes without an
    /// answer make it suspect, and two nodes that say so declare it dead. Default 1,500.
    /// </summary>
    public int ProbeMs { get; init; } = 1_500;

    /// <summary>
    /// The same while the network is slow, milliseconds, <see cref="ProbeMs"/> to 60,000. Default 3,000.
    /// </summary>
    public int ProbeMsMax { get; init; } = 3_000;

    /// <summary>
    /// How often a node reads from the database who is up, milliseconds, 100 to 600,000; changes are also told at
    /// once. Default 5,000.
    /// </summary>
    public int MembershipReadMs { get; init; } = 5_000;

    /// <summary>
    /// After so long a question to another node is asked again, milliseconds, 100 to 60,000. Default 1,000.
    /// </summary>
    public int CallMs { get; init; } = 1_000;

    /// <summary>
    /// How long a player who asks for a world waits until a node runs it, milliseconds, 100 to 60,000. Default 8,000.
    /// </summary>
    public int FindMs { get; init; } = 8_000;

    /// <summary>
    /// How long a takeover waits for the old owner's write, milliseconds, 10 to 60,000; then it ends that session.
    /// Default 500.
    /// </summary>
    public int TakeoverWaitMs { get; init; } = 500;

    /// <summary>
    /// How long the database may take to connect and to answer, seconds, 1 to 300. Default 5.
    /// </summary>
    public int DatabaseTimeoutSeconds { get; init; } = 5;

    /// <summary>
    /// For how long a write is tried again while the database is away, seconds, 0 to 3,600; then its actions are
    /// refused. Default 20.
    /// </summary>
    public int DatabasePatienceSeconds { get; init; } = 20;

    /// <summary>Connections of this node to the database, 4 to 1,000. Default 40.</summary>
    public int DatabaseConnectionsMax { get; init; } = 40;

    /// <summary>The first option out of its bounds, in words, or null.</summary>
    public string? Problem()
    {
        if (!Uri.TryCreate(NodeUrl, UriKind.Absolute, out var url) || url.PathAndQuery != "/" || url.Port == 0)
            return $"NodeUrl is '{NodeUrl}'; it must be http(s)://HOST:PORT, with a port that stays the same";
        if (!IPEndPoint.TryParse(Endpoint, out var endpoint) || endpoint.Port == 0)
            return $"Endpoint is '{Endpoint}'; it must be IP:PORT";
        if (endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any))
            return $"Endpoint is '{Endpoint}'; other nodes need an address of this machine";
        return Range(ProbeMs, 100, 60_000, nameof(ProbeMs))
            ?? Range(ProbeMsMax, ProbeMs, 60_000, nameof(ProbeMsMax))
            ?? Range(MembershipReadMs, 100, 600_000, nameof(MembershipReadMs))
            ?? Range(CallMs, 100, 60_000, nameof(CallMs))
            ?? Range(FindMs, 100, 60_000, nameof(FindMs))
            ?? Range(TakeoverWaitMs, 10, 60_000, nameof(TakeoverWaitMs))
            ?? Range(DatabaseTimeoutSeconds, 1, 300, nameof(DatabaseTimeoutSeconds))
            ?? Range(DatabasePatienceSeconds, 0, 3_600, nameof(DatabasePatienceSeconds))
            ?? Range(DatabaseConnectionsMax, 4, 1_000, nameof(DatabaseConnectionsMax));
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
        return options.Problem() is { } problem ? throw new EgregoreEnvironmentException(problem) : options;
    }
}
