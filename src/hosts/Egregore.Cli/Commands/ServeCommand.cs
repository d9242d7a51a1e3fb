using System.CommandLine;
using Egregore.Server;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Crowds;
using Egregore.World.Zones;
using Microsoft.Extensions.Configuration;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore serve</c>: hosts a world and prints one address.</summary>
internal sealed class ServeCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "A game's library, such as bin/Release/net10.0/MyGame.dll [default: what EGREGORE_GAME names]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _url = new("--url")
    {
        Description = "Address to listen on; port 0 takes a free one",
        DefaultValueFactory = _ => "http://127.0.0.1:5170",
    };
    private readonly Option<string?> _certificate = new("--certificate")
    {
        Description =
            "Serve over HTTPS with this certificate: a PEM file with its chain and key, or a PFX file; read again when "
            + "it changes",
    };
    private readonly Option<string> _data = new("--data")
    {
        Description = "Folder of the journal",
        DefaultValueFactory = _ => "data",
    };
    private readonly Option<string> _world = new("--world")
    {
        Description = "Name of the world",
        DefaultValueFactory = _ => "main",
    };
    private readonly Option<AuthorityMode> _authority = new("--authority")
    {
        Description =
            "Who decides movement: server (all through truth), hybrid (peers, checked by truth) or mesh (peers only)",
        DefaultValueFactory = _ => AuthorityMode.Hybrid,
    };

    private readonly Option<ulong?> _seed = new("--seed")
    {
        Description = "Seed of a new world, for games that make land of it; kept with its data [default: 1]",
    };
    private readonly Option<string[]> _ice = new("--ice")
    {
        Description = "STUN or TURN server for direct links, stun:HOST[:PORT] or turn:HOST[:PORT]; repeat for more",
    };
    private readonly Option<string[]> _turn = new("--turn")
    {
        Description = "TURN server for players who cannot link directly, turn:HOST[:PORT]; repeat for more",
    };
    private readonly Option<string?> _turnSecret = new("--turn-secret")
    {
        Description =
            "File with the secret that the TURN servers share with this one (coturn's static-auth-secret): each player "
            + "gets a login that expires",
    };
    private readonly Option<string?> _turnUser = new("--turn-user")
    {
        Description = "Instead of a secret, one user of the TURN servers for all players, NAME:PASSWORD",
    };
    private readonly Option<string[]> _origin = new("--origin")
    {
        Description =
            "Another origin whose pages may join, such as https://play.example or capacitor://localhost; null allows "
            + "sandboxed frames; repeat for more",
    };
    private readonly Option<string[]> _frameAncestor = new("--frame-ancestor")
    {
        Description = "A site that may show the game in a frame, such as https://portal.example; repeat for more",
    };
    private readonly Option<string[]> _csp = new("--csp")
    {
        Description =
            "Further sources for the content security policy of the game's pages, such as "
            + "\"img-src https://cdn.example\"; repeat for more",
    };
    private readonly Option<int> _sessions = new("--sessions")
    {
        Description = "Most sessions at once",
        DefaultValueFactory = _ => new ServerOptions().SessionsMax,
    };
    private readonly Option<string[]> _hostName = new("--host-name")
    {
        Description = "Accept only logins that were signed for this host name, such as play.example; repeat for more",
    };
    private readonly Option<int> _journalMib = new("--journal-mib")
    {
        Description = "Largest SQLite journal of each world and room, MiB; calls are refused above it [default: none]",
    };
    private readonly Option<int> _perAddress = new("--per-address")
    {
        Description = "Most sessions from one address [default: as many as are still free, so half of an empty world]",
    };
    private readonly Option<int> _roomsPerAddress = new("--rooms-per-address")
    {
        Description = "Most named and private rooms created by one address",
        DefaultValueFactory = _ => new ServerOptions().RoomsPerAddressMax,
    };
    private readonly Option<int> _zonePlayers = new("--zone-players")
    {
        Description = "A zone with so many players is busy, and sheds load [default: only its thread's time counts]",
    };
    private readonly Option<int?> _zoneSeconds = new("--zone-seconds")
    {
        Description = "Seconds from one step of a zone to the next [default: 3 while it is busy, 10 while it is calm]",
    };
    private readonly Option<string[]> _proxy = new("--proxy")
    {
        Description =
            "Address or network of a proxy in front, whose X-Forwarded-For is believed; those on this machine always "
            + "are; repeat for more",
    };
    private readonly Option<bool> _lan = new("--lan")
    {
        Description = "Serve other devices in this network as well, over HTTPS on the next port, and show them the way",
    };
    private readonly Option<bool> _fullRate = new("--full-rate")
    {
        Description =
            "Truth sends everybody in sight at the full rate, not by attention (the five nearest at the full "
            + "rate, others at 4 to 1 Hz)",
    };
    private readonly Option<string?> _apiKeys = new("--api-keys")
    {
        Description =
            "File with keys for those who may do more than players, NAME:ROLE=SECRET a line; roles are host, auditor, "
            + "publisher and worker; read again when it changes",
    };
    private readonly Option<bool> _quiet = new("--quiet") { Description = "Print nothing but the address" };
    private readonly Dictionary<Option, ServeFlag> _moduleFlags = [];
    private readonly IReadOnlyList<ServerModule> _modules;

    public ServeCommand(IReadOnlyList<ServerModule> modules)
        : base("serve", "Host a world and print its address")
    {
        Add(_game);
        foreach (
            var option in (Option[])
                [
                    _url,
                    _certificate,
                    _lan,
                    _data,
                    _world,
                    _authority,
                    _seed,
                    _ice,
                    _turn,
                    _turnSecret,
                    _turnUser,
                    _origin,
                    _frameAncestor,
                    _csp,
                    _proxy,
                    _sessions,
                    _perAddress,
                    _journalMib,
                    _roomsPerAddress,
                    _hostName,
                    _zonePlayers,
                    _zoneSeconds,
                    _fullRate,
                    _apiKeys,
                    _quiet,
                ]
        )
        {
            Add(option);
        }

        _modules = modules;
        foreach (var flag in modules.SelectMany(module => module.Flags))
        {
            Option option = flag.Value is null ? new Option<string>(flag.Name) : new Option<bool>(flag.Name);
            option.Description = flag.Description;
            _moduleFlags.Add(option, flag);
            Add(option);
        }

        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var library = GameLibrary.Find(result.GetValue(_game));
        var game = GameLibrary.Load(library);
        var pages = PagePaths.Find();
        var turnUser = (result.GetValue(_turnUser) ?? "").Split(':', 2);
        var load = new LoadOptions { BusyPlayers = result.GetValue(_zonePlayers) };
        var options = new ServerOptions
        {
            Url = result.GetValue(_url)!,
            CertificateFile = result.GetValue(_certificate) ?? "",
            DataFolder = result.GetValue(_data)!,
            World = result.GetValue(_world)!,
            Authority = result.GetValue(_authority),
            IceServers = [.. result.GetValue(_ice) ?? [], .. result.GetValue(_turn) ?? []],
            TurnSecret = result.GetValue(_turnSecret) is { } secret ? SecretFile.Read(secret) : "",
            TurnUsername = turnUser[0],
            TurnPassword = turnUser.ElementAtOrDefault(1) ?? "",
            AllowedOrigins = result.GetValue(_origin) ?? [],
            FrameAncestors = result.GetValue(_frameAncestor) ?? [],
            ContentSecurityPolicy = result.GetValue(_csp) ?? [],
            JournalBytesMax = (long)result.GetValue(_journalMib) << 20,
            SessionsMax = result.GetValue(_sessions),
            ConnectionsPerAddressMax = result.GetValue(_perAddress),
            RoomsPerAddressMax = result.GetValue(_roomsPerAddress),
            ZoneLoad = result.GetValue(_zoneSeconds) is { } seconds
                ? load with
                {
                    BusySeconds = seconds,
                    CalmSeconds = seconds,
                }
                : load,
            HostNames = result.GetValue(_hostName) ?? [],
            Proxies = result.GetValue(_proxy) ?? [],
            LanPort = result.GetValue(_lan) ? LanPort(result.GetValue(_url)!) : null,
            Crowd = result.GetValue(_fullRate) ? CrowdOptions.FullRate : new CrowdOptions(),
            Configuration = new ConfigurationBuilder().AddInMemoryCollection(ModuleSettings(result)).Build(),
            ApiKeys = ApiKeys.FromEnvironment(),
            ApiKeysFile = result.GetValue(_apiKeys) ?? "",
            GamePagesFolder = GameLibrary.FindPages(library),
            PagesFolder = pages.Web ?? "web/dist",
            BrowserFolder = pages.Browser ?? new ServerOptions().BrowserFolder,
            Log = !result.GetValue(_quiet),
        };
        // A server with keys of its operator prints no secret into its log.
        var ownKey = options is { ApiKeys.Count: 0, ApiKeysFile: "" } ? OperatorKey.Load(options.DataFolder) : null;
        if (ownKey is not null)
            options = options with { ApiKeys = [ownKey] };
        await using var server = await StartAsync(game, options, result.GetValue(_seed), cancel);
        Announce(server, options, inside: ownKey is null ? "inspect" : $"inspect#key={ownKey.Secret}");
        await server.WaitForShutdownAsync(cancel);
        return ExitCodes.Success;
    }

    private Task<EgregoreServer> StartAsync(Game game, ServerOptions options, ulong? seed, CancellationToken cancel)
    {
        foreach (var module in _modules)
        {
            if (module.StartInstead(game, options, seed, cancel) is { } starting)
                return starting;
        }

        options = options with { Seed = WorldSeed.Keep(options.DataFolder, seed) };
        return EgregoreServer.StartAsync(game, options, cancellationToken: cancel);
    }

    private IEnumerable<KeyValuePair<string, string?>> ModuleSettings(ParseResult result)
    {
        foreach (var (option, flag) in _moduleFlags)
        {
            if (option is Option<string> text && result.GetValue(text) is { } value)
                yield return new(flag.Setting, value);
            else if (option is Option<bool> toggle && result.GetValue(toggle))
                yield return new(flag.Setting, flag.Value);
        }
    }

    private static void Announce(EgregoreServer server, ServerOptions options, string inside)
    {
        var address = server.Address.ToString().TrimEnd('/');
        Console.WriteLine(
            options.Log
                ? $"World '{options.World}' ({options.Authority.ToString().ToLowerInvariant()}): {address}"
                : address
        );
        if (options.Log)
            Console.WriteLine($"Open it in two windows. Ctrl+C stops it. For you only: {address}/{inside}");
        if (server.LanAddresses.Count > 0)
            LanInvitation.Write(Console.Out, server.LanAddresses, options.Log, !Console.IsOutputRedirected);
    }

    /// <summary>The port beside the address's own; a free one where that is free as well.</summary>
    private static int LanPort(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Port > 0 ? address.Port + 1 : 0;
}
