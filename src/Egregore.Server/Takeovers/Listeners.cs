using System.Net;
using Egregore.Server.Security;
using Microsoft.AspNetCore.Connections;

namespace Egregore.Server.Takeovers;

/// <summary>
/// Wraps Kestrel's transport, so that a single server can pass its public ports to its successor and keep its open
/// WebSockets. The first endpoint is the private one; see <see cref="Succession"/>.
/// </summary>
internal sealed class Listeners(
    IConnectionListenerFactory transport,
    Succession succession,
    HttpConnections connections
) : IConnectionListenerFactory
{
    private readonly List<IConnectionListener> _public = [];

    /// <summary>The public ports that are open.</summary>
    public int[] Ports { get; private set; } = [];

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    )
    {
        var listener = await transport.BindAsync(endpoint, cancellationToken);
        var port = ((IPEndPoint)listener.EndPoint).Port;
        if (succession.Port == 0)
        {
            await succession.OnListeningAsync(port);
            return listener;
        }

        _public.Add(listener);
        Ports = [.. Ports, port];
        return listener;
    }

    /// <summary>Browsers and proxies keep idle connections, so those are closed as well.</summary>
    public async Task UnbindPublicAsync()
    {
        foreach (var listener in _public)
            await listener.UnbindAsync();
        Ports = [];
        connections.CloseAllExcept(succession.Port);
    }
}
