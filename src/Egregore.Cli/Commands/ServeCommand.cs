using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore serve</c>: hosts a world and prints one address.</summary>
internal sealed class ServeCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "A game's library, such as bin/Release/net11.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string[]> _set = new("--set")
    {
        Description = "Set any option, such as SessionsMax=100 or ZoneLoad:BusyPlayers=50; repeat for more",
        HelpName = "KEY=VALUE",
    };
    private readonly Dictionary<ServeFlag, Option> _flags = [];
    private readonly IReadOnlyList<ServerModule> _modules;

    public ServeCommand(IReadOnlyList<ServerModule> modules)
        : base("serve", "Host a world and print its address")
    {
        _modules = modules;
        Add(_game);
        Add(_set);
        _set.Validators.Add(result =>
        {
            if (result.Tokens.Any(token => token.Value.IndexOf('=', StringComparison.Ordinal) < 1))
                result.AddError("--set takes KEY=VALUE, such as --set SessionsMax=100");
        });
        foreach (var flag in ServeFlags.All.Concat(modules.SelectMany(module => module.Flags)))
        {
            Option option =
                flag.Value is not null ? new Option<bool>(flag.Name, [.. flag.Aliases])
                : flag.IsList ? new Option<string[]>(flag.Name, [.. flag.Aliases])
                : new Option<string>(flag.Name, [.. flag.Aliases]);
            option.Description = flag.Description;
            _flags.Add(flag, option);
            Add(option);
        }

        SetAction(RunAsync);
    }

    /// <exception cref="EgregoreEnvironmentException">A key is unknown, or a value is invalid.</exception>
    public ServerOptions ReadOptions(ParseResult result, string library)
    {
        var passedFlags = _flags
            .Keys.Select(flag => (Flag: flag, Arguments: ArgumentsOf(flag)))
            .Where(one => one.Arguments is not [])
            .ToList();
        var configuration = ServeConfiguration.Build(library, passedFlags, result.GetValue(_set) ?? []);
        var options = ServerOptions.Read(configuration, _modules, GameLibrary.FindPages(library));
        return
            options.LanPort == 0
            && passedFlags.Exists(one => one.Flag == ServeFlags.Lan)
            && new Uri(options.Url).Port is > 0 and var port
            ? options with
            {
                LanPort = port + 1,
            }
            : options;

        string[] ArgumentsOf(ServeFlag flag) =>
            _flags[flag] switch
            {
                Option<bool> toggle when result.GetValue(toggle) => [flag.Value!],
                Option<string> text when result.GetValue(text) is { } value => [value],
                Option<string[]> list => result.GetValue(list) ?? [],
                _ => [],
            };
    }

    /// <summary>The seed that the operator has set, or null.</summary>
    public static ulong? SeedOf(ServerOptions options) =>
        options.Configuration![nameof(options.Seed)] is null ? null : options.Seed;

    /// <summary>Adds the data folder's key, unless the operator has keys. Those must stay out of the log.</summary>
    public static (ServerOptions Options, string ConsolePath) AddOperatorKey(ServerOptions options)
    {
        if (options is not { ApiKeys.Count: 0, ApiKeysFile: "" })
            return (options, "console");
        var key = OperatorKey.Load(options.DataFolder);
        return (options with { ApiKeys = [key] }, IsOutputKept ? "console" : $"console#key={key.Secret}");
    }

    /// <summary>Whether systemd or a container's runtime stores the output, where others may read it.</summary>
    private static bool IsOutputKept =>
        Console.IsOutputRedirected
        && (
            Environment.GetEnvironmentVariable("JOURNAL_STREAM")
            ?? Environment.GetEnvironmentVariable("DOTNET_RUNNING_IN_CONTAINER")
        )
            is not null;

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var library = GameLibrary.Find(result.GetValue(_game));
        var game = GameLibrary.Load(library);
        var options = ReadOptions(result, library);
        (options, var consolePath) = AddOperatorKey(options);
        await using var server = await StartAsync(game, options, SeedOf(options), cancel);
        Announce(server, game, options, consolePath);
        await server.WaitForShutdownAsync(cancel);
        return ExitCodes.Success;
    }

    private Task<EgregoreServer> StartAsync(Game game, ServerOptions options, ulong? seed, CancellationToken cancel)
    {
        foreach (var starter in _modules.OfType<IServerStarter>())
        {
            if (starter.StartInstead(game, options, seed, cancel) is { } starting)
                return starting;
        }

        options = options with { Seed = WorldSeed.LoadOrCreate(options.DataFolder, seed) };
        return EgregoreServer.StartAsync(game, options, cancellationToken: cancel);
    }

    /// <summary>Prints the server's addresses, and returns the one for this machine.</summary>
    public static string Announce(EgregoreServer server, Game game, ServerOptions options, string consolePath)
    {
        var address = server.Address.ToString().TrimEnd('/');
        // WebAuthn refuses IP addresses.
        if (game.AccountRules is not null)
            address = address.Replace("//127.0.0.1:", "//localhost:", StringComparison.Ordinal);
        Console.WriteLine(options.Log ? $"World '{options.World}': {address}" : address);
        if (options.Log)
            Console.WriteLine($"Open it in two windows. Ctrl+C stops it. For you only: {address}/{consolePath}");
        if (server.LanAddresses.Count > 0)
            LanInvitation.Write(Console.Out, server.LanAddresses, options.Log, !Console.IsOutputRedirected);
        return address;
    }
}
