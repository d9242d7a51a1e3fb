namespace Egregore;

/// <summary>
/// Writes to the server's log. Each line names the room, the player, and the reducer or effect. A line is truncated to
/// 2,000 characters, and a world writes at most 100 of them a second.
/// </summary>
/// <remarks>A line stays even if its transaction is rolled back. Predictions and replays write nothing.</remarks>
public sealed class GameLog
{
    internal static readonly GameLog None = new(static (_, _) => { });

    private readonly Action<Level, string> _write;

    internal GameLog(Action<Level, string> write) => _write = write;

    internal enum Level
    {
        Info,
        Warning,
        Error,
    }

    /// <summary>Logs a normal event.</summary>
    public void Info(string text) => _write(Level.Info, text);

    /// <summary>Logs something unexpected that the game can cope with.</summary>
    public void Warning(string text) => _write(Level.Warning, text);

    /// <summary>Logs something that needs the operator's attention.</summary>
    public void Error(string text) => _write(Level.Error, text);
}
