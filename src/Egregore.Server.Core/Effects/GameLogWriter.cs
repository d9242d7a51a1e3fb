using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Server.Core.Effects;

/// <summary>Writes the lines of <c>ctx.Log</c> for one world. Thread-safe.</summary>
internal sealed partial class GameLogWriter(string world, ILogger log, TimeProvider time)
{
    private const int LengthMax = 2_000;
    private const int LinesPerSecond = 100;
    private const int BurstSeconds = 10;

    private readonly Lock _gate = new();
    private TokenBucket _lines = new(LinesPerSecond, BurstSeconds * LinesPerSecond, 0);
    private int _dropped;

    /// <summary>
    /// Truncates a string, and replaces control characters: a player's text must not forge a log line.
    /// </summary>
    public static string Clean(string? text, int lengthMax)
    {
        text ??= "";
        return string.Create(Math.Min(text.Length, lengthMax), text, static (clean, text) =>
        {
            for (var i = 0; i < clean.Length; i++)
                clean[i] = char.IsControl(text[i]) || text[i] is '\u2028' or '\u2029' ? ' ' : text[i];
        });
    }

    /// <summary>The game's name of one of the engine's reducers; null for other reducers.</summary>
    public static string? HookOf(string? reducer) =>
        reducer switch
        {
            EngineNames.Connect => "OnJoin",
            EngineNames.Disconnect => "OnLeave",
            Game.CreateName => "OnCreate",
            Game.ChatName => "OnChat",
            Presence.DropName => "OnDrop",
            Presence.ReturnName => "OnReturn",
            _ => null,
        };

    /// <param name="level">The line's level.</param>
    /// <param name="source">The reducer or effect.</param>
    /// <param name="player">The sender.</param>
    /// <param name="name">The sender's name, if the sender is in this world.</param>
    /// <param name="text">The game's message.</param>
    public void Write(GameLog.Level level, string? source, PeerId player, string? name, string text)
    {
        var logLevel = level switch
        {
            GameLog.Level.Info => LogLevel.Information,
            GameLog.Level.Warning => LogLevel.Warning,
            _ => LogLevel.Error,
        };
        if (!log.IsEnabled(logLevel) || !TryTakeLine())
            return;
        var caller =
            player.IsNone ? "none"
            : string.IsNullOrEmpty(name) ? player.ToString()
            : $"{player} ({name})";
        source = HookOf(source) ?? source;
        text = Clean(text, LengthMax);
        LogLine(log, logLevel, world, caller, source, text);
    }

    /// <summary>Whether the rate limit allows another line.</summary>
    public bool TryTakeLine()
    {
        lock (_gate)
        {
            if (!_lines.TryTake(1, time.NowMs()))
            {
                _dropped++;
                return false;
            }

            if (_dropped > 0)
                LogDropped(log, world, _dropped, LinesPerSecond);
            _dropped = 0;
            return true;
        }
    }

    [LoggerMessage(Message = "room {Room}, player {Player}, {Source}: {Text}")]
    private static partial void LogLine(
        ILogger log,
        LogLevel level,
        string room,
        string player,
        string? source,
        string text
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "room {Room}: {Count} lines were dropped, because the game logs more than {Max} a second"
    )]
    private static partial void LogDropped(ILogger log, string room, int count, int max);
}
