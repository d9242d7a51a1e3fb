using System.Net;
using Egregore.Authority;
using Egregore.Server.Access;
using Egregore.Server.Security;
using Egregore.Wire;
using Microsoft.Extensions.Configuration;
using static Egregore.Authority.OptionBounds;

namespace Egregore.Server;

/// <summary>
/// Everything about a server that can be set, with unit, bounds and default. Validated at start: the first value out of
/// its bounds ends the start with one clear line.
/// </summary>
public sealed record ServerOptions : AuthorityOptions
{
    /// <summary>
    /// Address to listen on, <c>http://HOST:PORT</c>, or <c>https://</c> with <see cref="CertificateFile"/>; port 0
    /// takes a free one. Default <c>http://127.0.0.1:5170</c>.
    /// </summary>
    public string Url { get; init; } = "http://127.0.0.1:5170";

    /// <summary>
    /// Certificate for an <see cref="Url"/> with <c>https</c>: a PEM file that has the certificate, its chain and its
    /// key, or a PFX file without a password. It is read again when it changes. Default empty: none.
    /// </summary>
    public string CertificateFile { get; init; } = "";

    /// <summary>
    /// Port on which other devices in the network are served, over HTTPS with a certificate that the server makes
    /// itself (browsers give pages their keys and links only so); 0 takes a free one. Default null: <see cref="Url"/>
    /// alone.
    /// </summary>
    public int? LanPort { get; init; }

    /// <summary>Folder of the journal; made where it is missing. Default <c>data</c>.</summary>
    public string DataFolder { get; init; } = "data";

    /// <summary>The journal's file.</summary>
    public string JournalPath => Path.Combine(DataFolder, "world.db");

    /// <summary>
    /// Origins besides the server's own whose pages may load the client and join (CORS), each
    /// <c>SCHEME://HOST[:PORT]</c>, such as <c>https://play.example</c> or <c>capacitor://localhost</c>. The server
    /// also answers to their host names. <c>null</c> allows sandboxed frames, and so any site. Default none.
    /// </summary>
    public IReadOnlyList<string> AllowedOrigins { get; init; } = [];

    /// <summary>
    /// Sites that may show the game's pages in a frame, as the sources of <c>frame-ancestors</c>:
    /// <c>https://portal.example</c>, <c>https://*.portal.example</c>, <c>'self'</c> or <c>*</c>. Default none.
    /// </summary>
    public IReadOnlyList<string> FrameAncestors { get; init; } = [];

    /// <summary>
    /// Additions to the content security policy of the game's pages, each a directive and its further sources, such as
    /// <c>img-src https://cdn.example</c>. Default none: pages load from their own server only.
    /// </summary>
    public IReadOnlyList<string> ContentSecurityPolicy { get; init; } = [];

    /// <summary>
    /// Folder of the built pages (<c>egregore.js</c>, <c>dashboard.html</c>). Default <c>web/dist</c>.
    /// </summary>
    public string PagesFolder { get; init; } = "web/dist";

    /// <summary>
    /// Folder of a game's own pages, looked into before <see cref="PagesFolder"/>. Default empty: there are none.
    /// </summary>
    public string GamePagesFolder { get; init; } = "";

    /// <summary>
    /// Folder of .NET for tabs, served under <c>/_egregore/</c>. A published game has its own, smaller one in
    /// <c>_egregore</c> of <see cref="GamePagesFolder"/>. Default <c>artifacts/tab/wwwroot/_framework</c>.
    /// </summary>
    public string BrowserFolder { get; init; } = "artifacts/tab/wwwroot/_framework";

    /// <summary>
    /// All host names under which players reach this server, in ASCII, such as <c>play.example</c>. Logins that were
    /// signed for another name are refused. Default none: any name is accepted.
    /// </summary>
    public IReadOnlyList<string> HostNames { get; init; } = [];

    /// <summary>
    /// HTTP connections at once that are no WebSockets, 16 to 65,535; one address holds half of them at most, and then
    /// its oldest one ends for a new one. Default 2,048.
    /// </summary>
    public int HttpConnectionsMax { get; init; } = 2_048;

    /// <summary>Rooms that the server keeps, asleep and awake, 0 to 1,000,000. Default 10,000.</summary>
    public int RoomsMax { get; init; } = 10_000;

    /// <summary>Named and private rooms that one address may have created, 1 to 1,000,000. Default 250.</summary>
    public int RoomsPerAddressMax { get; init; } = 250;

    /// <summary>
    /// Wrong codes of private rooms and matches that one address may try in a minute, 1 to 10,000. Beyond that, all
    /// its codes are refused for a while. Default 60.
    /// </summary>
    public int WrongCodesPerMinute { get; init; } = 60;

    /// <summary>An empty room falls asleep after so many seconds, 1 to 86,400. Default 30.</summary>
    public int RoomSleepSeconds { get; init; } = 30;

    /// <summary>
    /// A room in which nobody was for so many days is deleted with its rows, 1 to 36,500. Default 90.
    /// </summary>
    public int RoomKeepDays { get; init; } = 90;

    /// <summary>
    /// Proxies in front of the server, addresses or networks such as <c>10.0.0.0/8</c>: the bounds for an address then
    /// count those that their <c>X-Forwarded-For</c> names. Those on this machine are always believed. Default none.
    /// </summary>
    public IReadOnlyList<string> Proxies { get; init; } = [];

    /// <summary>
    /// Requests for challenges, tickets and rooms a second from one address (a session takes two, one in a room three),
    /// 1 to 100,000; bursts of ten seconds' worth pass, so that a thousand players behind one address get in together.
    /// Default 300.
    /// </summary>
    public int IdentityRequestsPerSecond { get; init; } = 300;

    /// <summary>
    /// Other API requests a second from one address, 1 to 100,000; bursts of ten seconds' worth pass. Default 50.
    /// </summary>
    public int ApiRequestsPerSecond { get; init; } = 50;

    /// <summary>The private key that all nodes sign with; null: this server is alone, and has its own.</summary>
    internal byte[]? ClusterKey { get; init; }

    /// <summary>Keys of those who may do more than players. At most 256. Default none.</summary>
    public IReadOnlyList<ApiKey> ApiKeys { get; init; } = [];

    /// <summary>
    /// File with more of them, a line each: <c>NAME=SECRET</c> or <c>NAME:ROLE=SECRET</c>. It is read again when it
    /// changes. Empty: none. Default empty.
    /// </summary>
    public string ApiKeysFile { get; init; } = "";

    /// <summary>
    /// Interval at which changed reputations and sanctions are stored, in seconds, 1 to 3,600. Default 2.
    /// </summary>
    public int ReputationSaveSeconds { get; init; } = 2;

    /// <summary>
    /// The configuration in which each module finds its own section, such as <c>Helpers</c>. Default null: modules use
    /// their defaults.
    /// </summary>
    public IConfiguration? Configuration { get; init; }

    /// <summary>Whether log lines go to the console. Default true.</summary>
    public bool Log { get; init; } = true;

    /// <summary>The first option out of its bounds, in words, or null.</summary>
    public override string? Problem()
    {
        if (
            !Uri.TryCreate(Url, UriKind.Absolute, out var url)
            || url.Scheme != (CertificateFile.Length > 0 ? Uri.UriSchemeHttps : Uri.UriSchemeHttp)
            || url.PathAndQuery != "/"
        )
        {
            return CertificateFile.Length > 0
                ? $"Url (--url) is '{Url}'; with a certificate it must be https://HOST:PORT"
                : $"Url (--url) is '{Url}'; it must be http://HOST:PORT, or https:// with --certificate";
        }

        if (CertificateFile.Length > 0 && LanPort is not null)
            return "CertificateFile (--certificate) and LanPort (--lan) exclude each other";

        if (DataFolder.Length == 0)
            return "DataFolder is empty";
        foreach (var origin in AllowedOrigins)
        {
            if (!OriginPolicy.IsOrigin(origin))
                return $"AllowedOrigins (--origin) holds '{origin}'; an origin is SCHEME://HOST[:PORT], without a path";
        }

        if (SecurityHeaders.Problem(this) is { } policy)
            return policy;

        foreach (var proxy in Proxies)
        {
            if (!IPNetwork.TryParse(proxy, out _) && !IPAddress.TryParse(proxy, out _))
                return $"Proxies holds '{proxy}'; a proxy is an IP address, or a network such as 10.0.0.0/8";
        }

        if (ApiKeys.Count > ApiKey.CountMax)
            return $"ApiKeys has {ApiKeys.Count} entries; it may have {ApiKey.CountMax}";
        if (ApiKeys.Select(key => key.Problem()).FirstOrDefault(problem => problem is not null) is { } wrong)
            return wrong;

        return base.Problem()
            ?? Range(ReputationSaveSeconds, 1, 3_600, nameof(ReputationSaveSeconds))
            ?? Range(LanPort ?? 0, 0, ushort.MaxValue, nameof(LanPort))
            ?? Range(RoomsMax, 0, 1_000_000, nameof(RoomsMax))
            ?? Range(RoomsPerAddressMax, 1, 1_000_000, nameof(RoomsPerAddressMax))
            ?? Range(WrongCodesPerMinute, 1, 10_000, nameof(WrongCodesPerMinute))
            ?? Range(RoomSleepSeconds, 1, 86_400, nameof(RoomSleepSeconds))
            ?? Range(RoomKeepDays, 1, 36_500, nameof(RoomKeepDays))
            ?? Range(HttpConnectionsMax, 16, ushort.MaxValue, nameof(HttpConnectionsMax))
            ?? Range(IdentityRequestsPerSecond, 1, 100_000, nameof(IdentityRequestsPerSecond))
            ?? Range(ApiRequestsPerSecond, 1, 100_000, nameof(ApiRequestsPerSecond));
    }
}
