using System.Net;
using Microsoft.AspNetCore.HttpOverrides;

namespace Egregore.Server.Security;

/// <summary>The reverse proxies whose <c>X-Forwarded-For</c> header counts.</summary>
internal static class TrustedProxies
{
    // The client is the last address that is not a known proxy. Earlier entries come from the client, and are ignored.
    public static ForwardedHeadersOptions Of(IReadOnlyList<string> proxies)
    {
        var options = new ForwardedHeadersOptions
        {
            ForwardedHeaders = ForwardedHeaders.XForwardedFor,
            ForwardLimit = null,
        };
        foreach (var proxy in proxies)
        {
            if (IPAddress.TryParse(proxy, out var address))
                options.KnownProxies.Add(address);
            else
                options.KnownIPNetworks.Add(System.Net.IPNetwork.Parse(proxy));
        }

        return options;
    }
}
