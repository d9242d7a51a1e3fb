using System.CommandLine;
using Egregore.Cli.Commands;

namespace Egregore.Tools;

/// <summary>Makes a bot send ticks twice as fast as time passes.</summary>
internal sealed class SpeedHack
{
    // Until then the bot is honest, so that its neighbours link to it.
    private const int HonestMs = 5_000;

    private long? _startMs;

    /// <summary><c>egregore bots</c> with the option <c>--cheat</c>.</summary>
    public static Command CreateCommand()
    {
        var option = new Option<string>("--cheat") { Description = "After 5 s, the first bot's clock runs too fast" };
        option.AcceptOnlyFromAmong("speed");
        var bots = new BotsCommand
        {
            MotionClock = result => result.GetValue(option) is null ? null : new SpeedHack().TimeAt,
        };
        bots.Add(option);
        return bots;
    }

    private long TimeAt(long nowMs) => nowMs + Math.Max(0, nowMs - (_startMs ??= nowMs + HonestMs));
}
