using System.Net;
using System.Net.Sockets;
using Egregore.WebRtc.Ice;
using Egregore.WebRtc.Turn;

namespace Egregore.WebRtc.Host;

/// <summary>
/// The STUN and TURN servers of one connection: it resolves their names, and adds the allocations to the ICE agent.
/// Callers must hold the connection's lock.
/// </summary>
internal sealed class IceServers(PeerTransport transport, RtcConfiguration configuration)
{
    private const int UrlsMax = 8;
    private const int RedirectsMax = 3;

    private readonly List<TurnRelay> _relays = [];

    /// <summary>Why servers could not be used: at most one entry for each URL.</summary>
    public List<string> Errors { get; } = [];

    public long NextDeadlineUs =>
        _relays.Count == 0 ? long.MaxValue : _relays.Min(relay => relay.Client.NextDeadlineUs);

    private IceGatherer Gatherer => transport.Agent.Gatherer;

    public void Start()
    {
        var urls = configuration.IceServers.SelectMany(server => server.Urls.Select(text => (server, text)));
        foreach (var (server, text) in urls.Take(UrlsMax))
        {
            if (IceServerUrl.TryParse(text) is { } url)
                _ = ResolveAsync(server, url);
            else
                Errors.Add($"{text} is not a supported URL");
        }
    }

    public void OnTimer()
    {
        foreach (var relay in _relays.ToArray())
            relay.Client.OnTimer(transport.Host.NowUs);
    }

    public void Close()
    {
        _relays.ForEach(relay => relay.Dispose());
        _relays.Clear();
    }

    public void OnAllocated(TurnRelay relay, in TransportAddress relayed)
    {
        // UDP ranks before TCP, and TCP before TLS, because each adds delay.
        var preference = 10_000 - ((int)relay.Url.Kind * 1_000) - Gatherer.Candidates.Count;
        relay.Base = new IceBase(IceCandidateType.Relayed, relayed, preference, relay);
        transport.Agent.AddBase(relay.Base);
        Gatherer.EndSource();
    }

    public void OnRedirect(TurnRelay relay, in TransportAddress address)
    {
        if (relay.Redirects == RedirectsMax)
        {
            OnFailed(relay, "too many redirects");
            return;
        }

        StartRelay(relay.Server, relay.Url, address, relay.Redirects + 1);
        Remove(relay);
    }

    public void OnFailed(TurnRelay relay, string reason)
    {
        if (!_relays.Contains(relay))
            return;
        Errors.Add($"{relay.Url.Host}:{relay.Url.Port}: {reason}");
        Remove(relay);
    }

    private void Remove(TurnRelay relay)
    {
        _relays.Remove(relay);
        relay.Dispose();
        if (relay.Base is null)
            Gatherer.EndSource();
        else
            transport.Agent.RemoveBase(relay.Base, transport.Host.NowUs);
    }

    private async Task ResolveAsync(RtcIceServer server, IceServerUrl url)
    {
        Gatherer.BeginSource();
        IPAddress[] addresses;
        try
        {
            addresses = await Dns.GetHostAddressesAsync(url.Host).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            addresses = [];
        }

        using var scope = transport.Enter();
        if (transport.HasEnded)
            return;
        var usable = addresses
            .Select(address => TransportAddress.From(address, url.Port))
            .Where(address => transport.Host.Sockets.Any(socket => socket.Local.IsIPv6 == address.IsIPv6))
            .ToList();
        if (usable.Count == 0)
            Errors.Add($"{url.Host} has no usable address");
        else if (url.Kind == IceServerKind.Stun)
            usable.ForEach(address => Gatherer.AddStunServer(address, transport.Host.NowUs));
        else
            StartRelay(server, url, usable[0], redirects: 0);
        Gatherer.EndSource();
    }

    private void StartRelay(RtcIceServer server, IceServerUrl url, TransportAddress address, int redirects)
    {
        var relay = new TurnRelay(transport, server, url, address, redirects);
        _relays.Add(relay);
        Gatherer.BeginSource();
        relay.Start(configuration.ValidateTurnServer);
    }
}
