using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;

namespace Egregore.Server.Hosting;

/// <summary>
/// Opens the connections of <c>ctx.Http</c>, so that a URL from a player cannot reach the server's own network. It
/// checks the actual addresses that it connects to, which covers redirects and names whose addresses change.
/// Thread-safe.
/// </summary>
/// <param name="config">The game's settings. The host and port of each URL in them may have any address.</param>
internal sealed class EffectConnections(IConfiguration? config)
{
    // IANA's registries of special-purpose addresses, and Azure's address of the virtual machine's host.
    private static readonly IPNetwork[] Internal = Array.ConvertAll(
        [
            "0.0.0.0/8",
            "10.0.0.0/8",
            "100.64.0.0/10",
            "127.0.0.0/8",
            "168.63.129.16/32",
            "169.254.0.0/16",
            "172.16.0.0/12",
            "192.0.0.0/24",
            "192.168.0.0/16",
            "198.18.0.0/15",
            "224.0.0.0/3",
            "2001::/32",
            "2002::/16",
        ],
        (string text) => IPNetwork.Parse(text)
    );
    private static readonly IPNetwork GlobalUnicast = IPNetwork.Parse("2000::/3");
    private static readonly IPNetwork Nat64 = IPNetwork.Parse("64:ff9b::/96");

    // Used only to find out which proxies the environment configures.
    private static readonly Uri[] Outside = [new("http://example.com"), new("https://example.com")];

    public static bool IsPublic(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6 || Nat64.Contains(address))
            address = new IPAddress(address.GetAddressBytes().AsSpan(12));
        return (address.AddressFamily == AddressFamily.InterNetwork || GlobalUnicast.Contains(address))
            && !Array.Exists(Internal, network => network.Contains(address));
    }

    /// <exception cref="EffectFailedException">The host has no address that may be reached.</exception>
    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var (host, port) = (context.DnsEndPoint.Host.Trim('[', ']'), context.DnsEndPoint.Port);
        var addresses = IPAddress.TryParse(host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(host, cancel);
        if (!Trusted().Any(url => url.Port == port && url.IdnHost.Equals(host, StringComparison.OrdinalIgnoreCase)))
            addresses = Array.FindAll(addresses, IsPublic);
        if (addresses is [])
        {
            throw new EffectFailedException(
                "ctx.Http reaches a private or local address only if its URL is a setting in Egregore:"
                    + GameConfig.SectionName
            );
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private IEnumerable<Uri> Trusted() =>
        (config?.AsEnumerable() ?? [])
            .Select(setting => Uri.TryCreate(setting.Value, UriKind.Absolute, out var url) ? url : null)
            .Where(url => url?.Scheme is "http" or "https")
            .Concat(Outside.Select(HttpClient.DefaultProxy.GetProxy))
            .OfType<Uri>();
}
