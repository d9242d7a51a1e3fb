using System.ComponentModel.DataAnnotations;
using System.Net;
using Egregore.Server;

namespace Egregore.Cluster;

/// <summary>How a server joins a cluster as a node.</summary>
public sealed record ClusterOptions : IValidatableObject
{
    /// <summary>
    /// The PostgreSQL database that all nodes share, as <c>postgres://USER:PASSWORD@HOST/DATABASE</c> or as a
    /// connection string such as <c>Host=db.example;Database=egregore;Username=egregore</c>. The first node creates the
    /// tables. If it is empty, the server runs alone. Its defaults are
    /// <c>Timeout=5;Command Timeout=5;Maximum Pool Size=20</c>.
    /// </summary>
    public string Database { get; init; } = "";

    /// <summary>The address at which players reach this node, <c>http(s)://HOST[:PORT]</c>.</summary>
    /// <value>the server's <c>Url</c></value>
    public string NodeUrl { get; init; } = "";

    /// <summary>
    /// The <c>IP:PORT</c> on which other nodes reach this one. Do not expose it to the internet. Ports above 32,767
    /// collide with outgoing connections.
    /// </summary>
    /// <value>the server's address, and its port plus 10,000</value>
    public string Endpoint { get; init; } = "";

    /// <summary>
    /// The <c>IP:PORT</c> on which this node listens for other nodes, if a proxy or a port mapping forwards
    /// <c>Endpoint</c> to it.
    /// </summary>
    /// <value><c>Endpoint</c></value>
    public string ListenEndpoint { get; init; } = "";

    /// <summary>
    /// The timeout of a liveness probe, in milliseconds; up to twice that while the network is slow. A node that misses
    /// three is suspected, and it is declared dead when two nodes suspect it.
    /// </summary>
    [Range(100, 60_000)]
    public int ProbeMs { get; init; } = 1_500;

    internal IPEndPoint Listening => IPEndPoint.Parse(ListenEndpoint.Length > 0 ? ListenEndpoint : Endpoint);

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
            yield return new(
                $"NodeUrl is '{NodeUrl}'; it must be http(s)://HOST:PORT, with a fixed port",
                [nameof(NodeUrl)]
            );
        }

        if (ListenEndpoint.Length > 0 && (!IPEndPoint.TryParse(ListenEndpoint, out var listen) || listen.Port == 0))
            yield return new($"ListenEndpoint is '{ListenEndpoint}'; it must be IP:PORT", [nameof(ListenEndpoint)]);
        if (Endpoint.Length == 0)
            yield break;
        if (!IPEndPoint.TryParse(Endpoint, out var endpoint) || endpoint.Port == 0)
        {
            yield return new($"Endpoint is '{Endpoint}'; it must be IP:PORT", [nameof(Endpoint)]);
        }
        else if (endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any))
        {
            yield return new(
                $"Endpoint is '{Endpoint}'; it must be an address at which other nodes can reach this one",
                [nameof(Endpoint)]
            );
        }
    }

    /// <summary>A copy with the defaults that follow from the server's own address.</summary>
    /// <exception cref="EgregoreEnvironmentException">An option is invalid.</exception>
    internal ClusterOptions For(ServerOptions server)
    {
        const int PortOffset = 10_000;
        var url = new Uri(server.Url);
        var host = url.Host == "localhost" ? "127.0.0.1" : url.Host;
        var options = this with
        {
            NodeUrl = (NodeUrl.Length > 0 ? NodeUrl : server.Url).TrimEnd('/'),
            Endpoint = Endpoint.Length > 0 ? Endpoint : $"{host}:{url.Port + PortOffset}",
        };
        List<ValidationResult> problems = [];
        return Validator.TryValidateObject(options, new(options), problems, validateAllProperties: true)
            ? options
            : throw new EgregoreEnvironmentException($"Cluster:{problems[0].ErrorMessage}");
    }
}
