using System.CommandLine;
using Egregore.Server;

namespace Egregore.Npcs.Server;

/// <summary><c>egregore npcs</c>: runs minds for a server.</summary>
internal sealed class NpcsCommand : Command
{
    private const string KeyVariable = "EGREGORE_API_KEY";

    private readonly Game? _game;
    private readonly Argument<string?> _url = new("url")
    {
        Description = "Address of the server [default: the Url option]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<int> _count = new("--count")
    {
        Description = $"The maximum number of minds to run, 1 to {HostSockets.CapacityMax}",
        DefaultValueFactory = _ => 1_000,
    };
    private readonly Option<string?> _name = new("--name")
    {
        Description = "The name of this host in the NPCs' status [default: the process id]",
    };

    public NpcsCommand(Game? game)
        : base("npcs", $"Run the minds of a server's NPCs on this machine, with the API key in {KeyVariable}")
    {
        _game = game;
        Add(_url);
        Add(_count);
        Add(_name);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        if (
            !Uri.TryCreate(result.GetValue(_url) ?? new CommandSettings().Url, UriKind.Absolute, out var url)
            || url.Scheme is not ("http" or "https")
            || result.GetValue(_count) is < 1 or > HostSockets.CapacityMax
        )
        {
            Console.Error.WriteLine(
                $"error: the URL must be http://HOST:PORT, and --count 1 to {HostSockets.CapacityMax}"
            );
            return ExitCodes.Usage;
        }

        var game = _game?.GetType()
            ?? throw new EgregoreEnvironmentException("specify the game first: egregore MyGame.dll npcs URL");
        var host = new MachineHost(game, Console.WriteLine)
        {
            Url = url,
            Name = result.GetValue(_name) ?? $"{Environment.ProcessId}",
            Count = result.GetValue(_count),
            ApiKey = Environment.GetEnvironmentVariable(KeyVariable) is { Length: > 0 } key
                ? key
                : throw new EgregoreEnvironmentException($"set {KeyVariable} to an API key with the worker role"),
        };
        await host.RunAsync(cancel);
        return ExitCodes.Success;
    }
}
