using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Net;
using Egregore.Server.Access;
using Egregore.Server.Options;
using Egregore.Server.Pages;
using Egregore.Server.Security;
using Microsoft.Extensions.Configuration;

namespace Egregore.Server;

/// <summary>
/// The options of a server. An invalid value aborts startup with a one-line error that names the option.
/// </summary>
public sealed record ServerOptions : AuthorityOptions
{
    /// <summary>The configuration section that holds all options.</summary>
    public const string SectionName = "Egregore";

    /// <summary>
    /// The address to listen on: <c>http://HOST:PORT</c>, or <c>https://HOST:PORT</c> with
    /// <see cref="CertificateFile"/>. Port 0 picks a free port. An application of your own ignores it.
    /// </summary>
    public string Url { get; init; } = "http://127.0.0.1:5170";

    /// <summary>
    /// The TLS certificate for <see cref="Url"/>: a PEM file with the certificate, its chain and its key, or a PFX file
    /// without a password. It is reloaded when it changes.
    /// </summary>
    public string CertificateFile { get; init; } = "";

    /// <summary>
    /// A second port for other devices in the local network. It serves HTTPS with a self-signed certificate, because
    /// browsers need a secure context. 0 picks a free port.
    /// </summary>
    [Range(0, ushort.MaxValue)]
    public int? LanPort { get; init; }

    /// <summary>
    /// Whether the server opens its UDP port. Inputs and snapshots then travel as datagrams, and the port answers STUN,
    /// so that players behind NATs can link directly. It listens on the address of <see cref="Url"/>. If that is
    /// loopback, <see cref="UdpHost"/> and <see cref="LanPort"/> open it on all interfaces.
    /// </summary>
    public bool Udp { get; init; } = true;

    /// <summary>
    /// The UDP port; 0 picks a free one. If it is set and taken, the server does not start. The default port opens when
    /// the first player joins from another machine, and is replaced by a free one if it is taken.
    /// </summary>
    /// <value>the number of the HTTP port</value>
    [Range(0, ushort.MaxValue)]
    public int? UdpPort { get; init; }

    /// <summary>
    /// The public IP address or DNS name of the UDP port. Set it behind a reverse proxy, and if the WebSocket's host is
    /// another machine, such as a load balancer or a CDN.
    /// </summary>
    /// <value>the host of the player's WebSocket</value>
    public string UdpHost { get; init; } = "";

    /// <summary>The folder for journals and keys. It is created if it is missing.</summary>
    [MinLength(1)]
    public string DataFolder { get; init; } = "data";

    /// <summary>The journal's file.</summary>
    public string JournalPath => Path.Combine(DataFolder, "world.db");

    /// <summary>
    /// Whether to replace a server that is using <see cref="DataFolder"/>. That server hands over its ports and its
    /// main world, finishes its running rooms, and exits. An application of your own ignores it.
    /// </summary>
    public bool TakeOver { get; init; }

    /// <summary>
    /// How long a draining server waits for its rooms to end, in minutes. The remaining rooms then move, as after a
    /// restart.
    /// </summary>
    [Range(0, 1_440)]
    public int DrainMinutes { get; init; } = 30;

    /// <summary>
    /// Other origins whose pages may load the client and join (CORS), each <c>SCHEME://HOST[:PORT]</c>, such as
    /// <c>https://play.example</c> or <c>capacitor://localhost</c>. The server also answers to their host names.
    /// <c>https://*.portal.example</c> allows the pages of all subdomains. The origin <c>null</c> allows sandboxed
    /// frames, and therefore any site.
    /// </summary>
    public IReadOnlyList<string> AllowedOrigins { get; init; } = [];

    /// <summary>
    /// The sites that may show the game's pages in a frame, as sources of <c>frame-ancestors</c>:
    /// <c>https://portal.example</c>, <c>https://*.portal.example</c>, <c>'self'</c> or <c>*</c>.
    /// </summary>
    public IReadOnlyList<string> FrameAncestors { get; init; } = [];

    /// <summary>
    /// Additions to the content security policy of the game's pages, each a directive with more sources, such as
    /// <c>img-src https://cdn.example</c>. Without any, pages load only from their own server.
    /// </summary>
    public IReadOnlyList<string> ContentSecurityPolicy { get; init; } = [];

    /// <summary>
    /// The address of a CDN, such as <c>https://cdn.example</c>, from which pages download .NET, the game's assemblies
    /// and its kernels. Pages check each file's hash, and fall back to this server.
    /// </summary>
    public string Cdn { get; init; } = "";

    /// <summary>The folder of the engine's pages and scripts, such as <c>egregore.js</c>.</summary>
    /// <value><c>web/dist</c> beside the server</value>
    public string PagesFolder { get; init; } = "web/dist";

    /// <summary>
    /// The folder of the game's pages. Everything in it is public, and takes precedence over <see cref="PagesFolder"/>.
    /// </summary>
    /// <value>the game's or the application's <c>wwwroot</c></value>
    public string GamePagesFolder { get; init; } = "";

    /// <summary>
    /// The folder of the .NET runtime for browsers, served under <c>/_egregore/</c>. A published game has a smaller one
    /// in the subfolder <c>_egregore</c> of <see cref="GamePagesFolder"/>.
    /// </summary>
    /// <value><c>artifacts/browser/wwwroot/_framework</c> beside the server</value>
    public string BrowserFolder { get; init; } = "artifacts/browser/wwwroot/_framework";

    /// <summary>
    /// All host names under which players reach this server, in ASCII, such as <c>play.example</c>. Logins that were
    /// signed for another name are refused. Without any, every name is accepted.
    /// </summary>
    public IReadOnlyList<string> HostNames { get; init; } = [];

    /// <summary>The largest room that an operator can save to a file or load from one, in bytes.</summary>
    [Range(16 << 10, 64 << 20)]
    public int SaveFileBytesMax { get; init; } = 32 << 20;

    /// <summary>
    /// The maximum number of concurrent HTTP connections, not counting WebSockets. One IP address may hold half of
    /// them; beyond that, a new connection closes its oldest.
    /// </summary>
    [Range(16, ushort.MaxValue)]
    public int HttpConnectionsMax { get; init; } = 2_048;

    /// <summary>
    /// The rate limit for wrong codes of private rooms and matches from one IP address. Above it, all codes from that
    /// address are refused for a while.
    /// </summary>
    [Range(1, 10_000)]
    public int WrongCodesPerMinute { get; init; } = 60;

    /// <summary>The maximum number of rooms in the room list. Rooms with a free seat come first.</summary>
    [Range(0, 10_000)]
    public int RoomsListedMax { get; init; } = 200;

    /// <summary>
    /// The reverse proxies whose <c>X-Forwarded-For</c> header is trusted, as IP addresses or networks such as
    /// <c>10.0.0.0/8</c>. Limits per address then apply to the client's address. Loopback is always trusted.
    /// </summary>
    public IReadOnlyList<string> Proxies { get; init; } = [];

    /// <summary>
    /// The budget for all HTTP traffic of one IP address. A unit is about 0.1 ms of CPU time: a file costs 2 and 1 more
    /// for each 8 KiB, and a join about 40. It allows bursts of ten seconds' worth. Above it, requests wait for up to 5
    /// s, and are then refused. Raise it if hundreds of players share an address.
    /// </summary>
    [Range(1, 100_000_000)]
    public int RequestUnitsPerSecond { get; init; } = 1_000;

    /// <summary>The maximum size of the body of a request to <c>/api/call</c> or <c>/api/hooks</c>, in bytes.</summary>
    [Range(1_024, 1_048_576)]
    public int CallBytesMax { get; init; } = 65_536;

    /// <summary>
    /// The number of idempotency keys of such requests that each world, room and zone remembers. Above it, the oldest
    /// is forgotten.
    /// </summary>
    [Range(1, 1_000_000)]
    public int CallKeysMax { get; init; } = 10_000;

    /// <summary>Makes this server one of several regions of a game.</summary>
    public RegionOptions Regions { get; init; } = new();

    /// <summary>The private key that all nodes sign with; null on a single server, which has its own key.</summary>
    internal byte[]? ClusterKey { get; init; }

    /// <summary>A copy for a cluster's node, which signs with this private key in place of its own.</summary>
    public ServerOptions WithClusterKey(byte[] privateKey) => this with { ClusterKey = privateKey };

    /// <summary>
    /// The API keys of operators and services, each <c>NAME=SECRET</c> or <c>NAME:ROLE+ROLE=SECRET</c>. The roles are
    /// <c>host</c> (the default), <c>auditor</c>, <c>moderator</c>, <c>publisher</c>, <c>worker</c>, <c>caller</c> and
    /// <c>webhook</c>. A secret has 24 to 256 characters. Do not set them on the command line, which other users of the
    /// machine can see.
    /// </summary>
    [MaxLength(ApiKey.CountMax)]
    public IReadOnlyList<ApiKey> ApiKeys { get; init; } = [];

    /// <summary>A file with more API keys, one on each line. It is reloaded when it changes.</summary>
    public string ApiKeysFile { get; init; } = "";

    /// <summary>
    /// The configuration section in which each module finds its own section, such as <c>Helpers</c>. <see cref="Read"/>
    /// sets it. If it is null, modules use their defaults.
    /// </summary>
    [Browsable(false)]
    public IConfiguration? Configuration { get; init; }

    /// <summary>Whether the default server writes its log to the console.</summary>
    public bool Log { get; init; } = true;

    /// <summary>All of the configuration, if it is known. It tells which source has set a value.</summary>
    internal IConfigurationRoot? ConfigurationRoot { get; init; }

    /// <summary>Reads the options, and validates them and the modules' sections.</summary>
    /// <param name="configuration">A configuration with the section <c>Egregore</c>, or that section itself.</param>
    /// <param name="modules">The server's modules; see <see cref="ServerModules.Of"/>.</param>
    /// <param name="gamePagesFolder">The default of <see cref="GamePagesFolder"/>.</param>
    /// <exception cref="EgregoreEnvironmentException">
    /// A key is unknown, or a value is invalid. The message names the key and its source, and contains no secret.
    /// </exception>
    public static ServerOptions Read(
        IConfiguration configuration,
        IEnumerable<ServerModule> modules,
        string gamePagesFolder = ""
    )
    {
        var section = configuration as IConfigurationSection ?? configuration.GetSection(SectionName);
        var options = new ServerOptions
        {
            Configuration = section,
            ConfigurationRoot = configuration as IConfigurationRoot,
            GamePagesFolder = gamePagesFolder,
        };
        var (web, browser) = PagePaths.Find();
        options = options with
        {
            PagesFolder = web ?? options.PagesFolder,
            BrowserFolder = browser ?? options.BrowserFolder,
        };
        var sections = ModuleSection.Of(modules);
        var reader = new OptionsReader(options.ConfigurationRoot);
        reader.Read(options, section, prefix: "", [GameConfig.SectionName, .. sections.Select(module => module.Name)]);
        foreach (var module in sections)
            options.ReadSection(module);
        return options;
    }

    /// <summary>Reads and validates one module's section of <see cref="Configuration"/>.</summary>
    /// <exception cref="EgregoreEnvironmentException">A key is unknown, or a value is invalid.</exception>
    public T ReadSection<T>(string section)
        where T : class, new() => (T)ReadSection(new ModuleSection(section, typeof(T)));

    /// <inheritdoc/>
    public override IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        var isHttps = CertificateFile.Length > 0;
        if (
            !Uri.TryCreate(Url, UriKind.Absolute, out var url)
            || url.Scheme != (isHttps ? Uri.UriSchemeHttps : Uri.UriSchemeHttp)
            || url.PathAndQuery != "/"
        )
        {
            yield return new(
                isHttps
                    ? $"Url (--url) is '{Url}'; with a certificate it must be https://HOST:PORT"
                    : $"Url (--url) is '{Url}'; it must be http://HOST:PORT, or https:// with --certificate",
                [nameof(Url)]
            );
        }

        if (isHttps && LanPort is not null)
            yield return new("CertificateFile (--certificate) and LanPort (--lan) cannot be combined");
        foreach (var origin in AllowedOrigins)
        {
            if (OriginPolicy.IsOrigin(origin) || OriginPattern.Parse(origin) is not null)
                continue;
            var rule = origin.Contains('*')
                ? "a wildcard stands only for the subdomains of one site, as in https://*.portal.example, and not for "
                    + "a domain where anybody can publish"
                : "an origin is SCHEME://HOST[:PORT], without a path";
            yield return new($"AllowedOrigins (--origin) contains '{origin}'; {rule}", [nameof(AllowedOrigins)]);
        }

        foreach (
            var proxy in Proxies.Where(proxy => !IPNetwork.TryParse(proxy, out _) && !IPAddress.TryParse(proxy, out _))
        )
        {
            yield return new(
                $"Proxies contains '{proxy}'; a proxy is an IP address, or a network such as 10.0.0.0/8",
                [nameof(Proxies)]
            );
        }

        if (Cdn.Length > 0 && CdnFiles.OriginOf(Cdn) is null)
        {
            yield return new(
                $"Cdn (--cdn) is '{Cdn}'; it must be https://HOST[:PORT][/PATH], such as https://cdn.example",
                [nameof(Cdn)]
            );
        }

        foreach (var problem in ApiKeys.Select(key => key.Problem()).OfType<string>())
            yield return new(problem, [nameof(ApiKeys)]);
        foreach (var result in ValidateContentPolicy().Concat(base.Validate(validationContext)))
            yield return result;
    }

    /// <summary>Checks the options for frames and for the policy.</summary>
    private IEnumerable<ValidationResult> ValidateContentPolicy()
    {
        foreach (var ancestor in FrameAncestors)
        {
            if (!ContentPolicy.IsSource(ancestor) || !(ancestor is "*" or "'self'" || ancestor.Contains(':')))
            {
                yield return new(
                    $"FrameAncestors (--frame-ancestor) contains '{ancestor}'; it must be an origin such as "
                        + "https://portal.example or https://*.portal.example, or 'self' with its quotes, or *",
                    [nameof(FrameAncestors)]
                );
            }
        }

        foreach (var directive in ContentPolicy.Directives(ContentSecurityPolicy))
        {
            if (directive[0] == ContentPolicy.FrameAncestors)
            {
                yield return new(
                    "ContentSecurityPolicy (--csp) contains frame-ancestors; use FrameAncestors (--frame-ancestor)",
                    [nameof(ContentSecurityPolicy)]
                );
            }

            var isName = directive[0].All(c => char.IsAsciiLetterLower(c) || c == '-');
            if (!isName || !directive.All(ContentPolicy.IsSource))
            {
                yield return new(
                    $"ContentSecurityPolicy (--csp) contains '{string.Join(' ', directive)}'; it must be a directive "
                        + "and its sources, such as img-src https://cdn.example",
                    [nameof(ContentSecurityPolicy)]
                );
            }
        }
    }

    private object ReadSection(ModuleSection module)
    {
        var options = Activator.CreateInstance(module.Type)!;
        new OptionsReader(ConfigurationRoot).Read(
            options,
            Configuration?.GetSection(module.Name),
            module.Name + ":",
            []
        );
        return options;
    }
}
