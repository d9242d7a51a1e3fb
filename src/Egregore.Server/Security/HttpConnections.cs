using System.Net;
using Egregore.Protocol;
using Egregore.Server.Api;
using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Telemetry;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Egregore.Server.Security;

/// <summary>
/// Limits connections that are not (yet) WebSockets, before a byte of them is read. When an address has used its share,
/// a new connection replaces its oldest, so that idle connections keep no client out, not even one behind the same
/// address. A proxy's connection counts for the client that its request names.
/// </summary>
internal sealed class HttpConnections(ServerOptions options, RateLimits limits)
{
    private const int PlainCost = 1;
    private const int TlsCost = 20;

    private readonly ForwardedHeadersOptions _proxies = TrustedProxies.Of(options.Proxies);
    private readonly int _cost = options.CertificateFile.Length > 0 ? TlsCost : PlainCost;
    private readonly Lock _lock = new();
    private readonly AddressSlots _slots = new(options.HttpConnectionsMax, perAddressMax: 0);
    private readonly Dictionary<string, LinkedList<Slot>> _byAddress = new(StringComparer.Ordinal);
    private volatile int _keptPort;

    /// <summary>Kestrel's connection middleware.</summary>
    public ConnectionDelegate Bound(ConnectionDelegate next) =>
        async connection =>
        {
            var slot = new Slot(this, connection);
            var from = (connection.RemoteEndPoint as IPEndPoint)?.Address ?? IPAddress.None;
            var address = RateLimits.AddressOf(from);
            if (!slot.Enter(address))
                return;

            connection.Features.Set(slot);
            try
            {
                if (IsProxy(from) || await limits.TryPayAsync(address, _cost, connection.ConnectionClosed))
                    await next(connection);
            }
            finally
            {
                slot.Leave();
            }
        };

    /// <summary>Closes the connections to all other ports, each after its current request.</summary>
    public void CloseAllExcept(int port)
    {
        Slot[] slots;
        lock (_lock)
        {
            _keptPort = port;
            slots = [.. _byAddress.Values.SelectMany(own => own)];
        }

        Array.ForEach(slots, slot => slot.CloseIfUnbound());
    }

    /// <summary>A proxy opens connections for all its clients, who pay for their requests instead.</summary>
    private bool IsProxy(IPAddress address) =>
        _proxies.KnownProxies.Contains(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)
        || _proxies.KnownIPNetworks.Any(network => network.Contains(address));

    /// <summary>One connection's slot. It is a feature of the connection, so its requests can reach it.</summary>
    internal sealed class Slot(HttpConnections owner, ConnectionContext connection)
    {
        private readonly IConnectionLifetimeNotificationFeature? _closing =
            connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        private LinkedListNode<Slot>? _node;
        private string _address = "";

        /// <summary>
        /// Moves the connection to the quota of an address. If that has no free slot, closes the connection and returns
        /// false.
        /// </summary>
        public bool Enter(string address)
        {
            Slot? oldest = null;
            lock (owner._lock)
            {
                if (_node?.List is not null && _address == address)
                    return true;
                Leave();
                var own = owner._byAddress.GetValueOrDefault(address);
                if (owner._slots.TryTake(address) != SlotResult.Taken)
                {
                    oldest = own?.First!.Value ?? this;
                    own?.RemoveFirst();
                }

                if (oldest != this)
                {
                    if (own is null)
                        owner._byAddress.Add(address, own = new LinkedList<Slot>());
                    _address = address;
                    _node = own.AddLast(this);
                }
            }

            oldest?.Evict(oldest == this ? RefusalCode.Overloaded : RefusalCode.RateLimited);
            CloseIfUnbound();
            return oldest != this;
        }

        /// <summary>See <see cref="CloseAllExcept"/>.</summary>
        public void CloseIfUnbound()
        {
            if (owner._keptPort != 0 && (connection.LocalEndPoint as IPEndPoint)?.Port != owner._keptPort)
                _closing?.RequestClose();
        }

        /// <summary>
        /// Frees the slot. The connection has ended, or has become a WebSocket or a search, which have their own
        /// bounds.
        /// </summary>
        public void Leave()
        {
            lock (owner._lock)
            {
                // An evicted connection has already given its slot to another one.
                if (_node?.List is not { } own)
                    return;
                own.Remove(_node);
                owner._slots.Return(_address);
                if (own.Count == 0)
                    owner._byAddress.Remove(_address);
            }
        }

        private void Evict(RefusalCode code)
        {
            ServerMeter.Refused(code);
            connection.Abort();
        }
    }
}
