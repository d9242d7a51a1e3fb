using System.Net;
using Egregore.Server.Nodes;

namespace Egregore.Server.Security;

/// <summary>
/// Recognizes a server that only its own machine or the local network reaches, whose players link without being asked.
/// Both the options and every connection have to look local, since a tunnel needs no option.
/// </summary>
internal static class LocalPlay
{
    private static readonly string[] ProxyHeaders = ["Forwarded", "Via", "X-Forwarded-", "X-Original-", "X-Real-IP"];

    private static readonly IPNetwork[] PrivateNetworks = Array.ConvertAll(
        ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "169.254.0.0/16", "fc00::/7", "fe80::/10"],
        (string network) => IPNetwork.Parse(network)
    );

    public static bool IsLocal(ServerOptions options, HttpContext context) =>
        options is { Proxies.Count: 0, UdpHost: "" }
        && IsLoopback(options.Url)
        && options.AllowedOrigins.All(IsLoopback)
        && context.RequestServices.GetService<INodes>() is null
        && !context.Request.Headers.Keys.Any(IsProxyHeader)
        && context.Connection.RemoteIpAddress is { } remote
        && (
            IPAddress.IsLoopback(Unmap(remote))
                ? IsLoopback($"http://{context.Request.Host}")
                : options.LanPort is not null && IsFromLan(Unmap(remote), context)
        );

    /// <summary>Behind a forwarded port, a client names another address than the one that it arrives at.</summary>
    private static bool IsFromLan(IPAddress remote, HttpContext context) =>
        IPAddress.TryParse(context.Request.Host.Host, out var named)
        && named.Equals(Unmap(context.Connection.LocalIpAddress!))
        && (remote.Equals(named) || PrivateNetworks.Any(network => network.Contains(remote)));

    private static bool IsProxyHeader(string name) =>
        ProxyHeaders.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static bool IsLoopback(string url) => Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.IsLoopback;

    private static IPAddress Unmap(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
