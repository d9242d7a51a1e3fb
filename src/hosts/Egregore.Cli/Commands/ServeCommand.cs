using System.CommandLine;
using Egregore.Cli.Prose;
using Egregore.Cluster;
using Egregore.Server;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Crowds;
using Egregore.World.Zones;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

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
    private readonly Option<bool> _noHelpers = new("--no-helpers")
    {
        Description = "Nobody may lend a machine: the server computes all tasks itself",
    };
    private readonly Option<string?> _cluster = new("--cluster")
    {
        Description =
            "Join other nodes, which share the worlds: their PostgreSQL database, such as "
            + "\"Host=db.example;Database=egregore;Username=egregore\"",
    };
    private readonly Option<string> _nodeUrl = new("--node-url")
    {
        Description = "With --cluster: address under which players reach this node [default: that of --url]",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<string> _nodeEndpoint = new("--node-endpoint")
    {
        Description =
            "With --cluster: IP:PORT under which the other nodes reach this one; keep it from the internet [default: "
            + "the address of --url, and its port plus 10000]",
        DefaultValueFactory = _ => "",
    };
    private readonly Option<string?> _prose = new("--prose")
    {
        Description =
            "A language model that writes what players make in better words, if they ask: an address that speaks as "
            + "OpenAI's does, such as http://localhost:11434/v1; a key for it stands in EGREGORE_PROSE_KEY",
    };
    private readonly Option<string> _proseModel = new("--prose-model")
    {
        Description = "With --prose: the model's name there",
        DefaultValueFactory = _ => "default",
    };
    private readonly Option<bool> _quiet = new("--quiet") { Description = "Print nothing but the address" };

    public ServeCommand()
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
                    _noHelpers,
                    _cluster,
                    _nodeUrl,
                    _nodeEndpoint,
                    _prose,
                    _proseModel,
                    _quiet,
                ]
        )
        {
            Add(option);
        }

        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var library = GameLibrary.Find(result.GetValue(_game));
        var game = GameLibrary.Load(library);
        var pages = PagePaths.Find();
        if (result.GetValue(_cluster) is not null && result.GetValue(_prose) is not null)
            throw new EgregoreEnvironmentException("--prose does not work with --cluster yet");
        var turnUser = (result.GetValue(_turnUser) ?? "").Split(':', 2);
        var load = new LoadOptions { BusyPlayers = result.GetValue(_zonePlayers) };
        var options = new ServerOptions
        {
            Url = result.GetValue(_url)!,
            CertificateFile = result.GetValue(_certificate) ?? "",
            DataFolder = result.GetValue(_data)!,
            World = result.GetValue(_world)!,
            Authority = result.GetValue(_authority),
            Seed = result.GetValue(_cluster) is null
                ? WorldSeed.Keep(result.GetValue(_data)!, result.GetValue(_seed))
                : 0,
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
            Configuration = new ConfigurationBuilder()
                .AddInMemoryCollection([new("Helpers:Enabled", $"{!result.GetValue(_noHelpers)}")])
                .Build(),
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
        await using var server = result.GetValue(_cluster) is { } database
            ? await JoinAsync(result, game, options, database, cancel)
            : await EgregoreServer.StartAsync(
                game,
                options,
                result.GetValue(_prose) is { } prose ? AddProse(prose, result.GetValue(_proseModel)!) : null,
                cancel
            );
        var page = game is Game ? "inspect" : "dashboard";
        Announce(server, options, inside: ownKey is null ? page : $"{page}#key={ownKey.Secret}");
        await server.WaitForShutdownAsync(cancel);
        return ExitCodes.Success;
    }

    /// <summary>A method of its own: without it, nothing of Orleans and PostgreSQL is loaded.</summary>
    private Task<EgregoreServer> JoinAsync(
        ParseResult result,
        IGame game,
        ServerOptions options,
        string database,
        CancellationToken cancel
    ) =>
        EgregoreCluster.StartAsync(
            game,
            options,
            new ClusterOptions
            {
                Database = database,
                NodeUrl = result.GetValue(_nodeUrl)!,
                Endpoint = result.GetValue(_nodeEndpoint)!,
            },
            result.GetValue(_seed),
            cancel
        );

    /// <summary>The same: without it, nothing of language models is loaded.</summary>
    private static Action<IServiceCollection> AddProse(string url, string model)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var address) || address.Scheme is not ("http" or "https"))
        {
            throw new EgregoreEnvironmentException(
                $"--prose is '{url}'; it has to be an address such as http://localhost:11434/v1"
            );
        }

        var key = Environment.GetEnvironmentVariable("EGREGORE_PROSE_KEY") ?? "";
        return services =>
            services
                .AddSingleton<IChatClient>(_ => new OpenAiChatClient(address, model, key))
                .AddSingleton<ProseWriter>()
                .AddSingleton<IStartupFilter, ProseApi>();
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
