using System.CommandLine;
using Egregore.Cli.Bots;
using Egregore.Cli.Commands;
using Tour.Host;

namespace Egregore.Tools;

/// <summary><c>egregore bots</c> with the option <c>--cheat</c>, which the packages leave out.</summary>
internal static class CheatingBots
{
    // Until then the bot is honest, so that its neighbours link to it.
    private const int HonestMs = 5_000;

    public static Command CreateCommand()
    {
        var option = new Option<string>("--cheat")
        {
            Description = "After 5 s, the first bot's clock runs too fast, or it sends the server other inputs",
        };
        option.AcceptOnlyFromAmong("speed", "equivocate");
        var bots = new BotsCommand { Modify = result => Create(result.GetValue(option)) };
        bots.Add(option);
        return bots;
    }

    private static BotModification? Create(string? cheat)
    {
        long? startMs = null;
        long cheatedMs = 0;
        return cheat switch
        {
            "speed" => new(nowMs => Observe(nowMs) + cheatedMs, (host, _) => host),
            "equivocate" => new(Observe, (host, inputBytes) => new Equivocator(host, inputBytes, () => cheatedMs > 0)),
            _ => null,
        };

        long Observe(long nowMs)
        {
            startMs ??= nowMs + HonestMs;
            cheatedMs = Math.Max(0, nowMs - startMs.Value);
            return nowMs;
        }
    }
}
