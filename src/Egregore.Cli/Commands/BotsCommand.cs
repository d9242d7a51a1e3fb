using System.CommandLine;
using Egregore.Cli.Bots;
using Egregore.Protocol;
using Egregore.Server;
using Egregore.WebRtc;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore bots</c>: runs players that the game's own code controls.</summary>
internal sealed class BotsCommand : Command
{
    private const int CountMax = 2_000;

    private readonly Argument<string?> _url = new("url")
    {
        Description = "Address of the server [default: the Url option]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<int> _count = new("--count")
    {
        Description = "The number of bots, 1 to 2000",
        DefaultValueFactory = _ => 10,
    };
    private readonly Option<int> _seconds = new("--seconds")
    {
        Description = "Stop after this many seconds; with 0, run until Ctrl+C",
        DefaultValueFactory = _ => 0,
    };
    private readonly Option<bool> _walkOnly = new("--walk-only") { Description = "Move, but call no reducers" };
    private readonly Option<int> _side = new("--side")
    {
        Description = "The side of the square around the origin in which the bots stay, in units",
        DefaultValueFactory = _ => 64,
    };
    private readonly Option<ulong> _seed = new("--seed")
    {
        Description = "The seed for the bots' decisions",
        DefaultValueFactory = _ => 1,
    };
    private readonly Option<bool> _relayed = new("--relayed")
    {
        Description = "Use no WebRTC: the server relays messages between bots",
    };
    private readonly Option<string?> _game = new("--game")
    {
        Description = "Library of the game that the server runs" + GameLibrary.DefaultHelp,
    };
    private readonly Option<int> _rooms = new("--rooms")
    {
        Description = "Spread the bots over this many rooms; with 0, use the main world",
        DefaultValueFactory = _ => 0,
    };
    private readonly Option<string?> _kind = new("--kind")
    {
        Description = "The class that controls the bots [default: the Bot class, the Bot method, or random inputs]",
    };
    private readonly Option<PredictionLevel> _prediction = new("--prediction")
    {
        Description = "How much each bot predicts. Below full, it does not simulate a rollback room",
        DefaultValueFactory = _ => PredictionLevel.Full,
    };
    private readonly Option<bool> _json = new("--json") { Description = "Print metrics as one JSON line each second" };

    public BotsCommand()
        : base("bots", "Connect the game's bots to a server, for load tests")
    {
        Add(_url);
        Option[] options =
        [
            _count,
            _seconds,
            _walkOnly,
            _side,
            _seed,
            _relayed,
            _game,
            _rooms,
            _kind,
            _prediction,
            _json,
        ];
        foreach (var option in options)
            Add(option);
        SetAction(RunAsync);
    }

    /// <summary>Makes the first bot a modified client.</summary>
    public Func<ParseResult, BotModification?>? Modify { get; init; }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        if (
            !Uri.TryCreate(
                result.GetValue(_url) ?? new CommandSettings(result.GetValue(_game)).Url,
                UriKind.Absolute,
                out var url
            )
            || url.Scheme is not ("http" or "https")
            || result.GetValue(_count) is < 1 or > CountMax
        )
        {
            Console.Error.WriteLine($"error: the URL must be http://HOST:PORT and --count must be 1 to {CountMax}");
            return ExitCodes.Usage;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        if (result.GetValue(_seconds) > 0)
            limit.CancelAfter(TimeSpan.FromSeconds(result.GetValue(_seconds)));
        try
        {
            var json = result.GetValue(_json);
            await using var swarm = CreateSwarm(
                url,
                GameLibrary.Find(result.GetValue(_game)),
                new SwarmOptions(
                    result.GetValue(_count),
                    result.GetValue(_walkOnly),
                    result.GetValue(_side),
                    result.GetValue(_seed),
                    !result.GetValue(_relayed),
                    result.GetValue(_rooms),
                    result.GetValue(_kind),
                    Modify?.Invoke(result)
                )
                {
                    Prediction = result.GetValue(_prediction),
                }
            );
            await swarm.RunAsync(metrics => Report(metrics, json), limit.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancel.IsCancellationRequested)
        {
            // The requested duration has elapsed.
        }
        catch (OperationCanceledException e) when (!limit.IsCancellationRequested)
        {
            throw new EgregoreEnvironmentException($"{url}: the server does not answer", e);
        }
        catch (HttpRequestException e)
        {
            throw new EgregoreEnvironmentException($"{url}: {e.Message}", e);
        }

        return ExitCodes.Success;
    }

    private static BotSwarm CreateSwarm(Uri url, string game, SwarmOptions options)
    {
        try
        {
            return new BotSwarm(url, game, options);
        }
        catch (RtcException e)
        {
            Console.Error.WriteLine($"no direct links, the server relays: {e.Message}");
            return new BotSwarm(url, game, options with { Direct = false });
        }
    }

    private static void Report(SwarmMetrics metrics, bool json)
    {
        if (json)
            Console.WriteLine(System.Text.Json.JsonSerializer.Serialize(metrics, CliJson.Default.SwarmMetrics));
        else if (Console.IsOutputRedirected)
            Console.WriteLine(metrics);
        else
            Console.Write($"\r{metrics}   ");
    }
}
