using System.Text.RegularExpressions;
using Egregore.Server.Nodes;

namespace Egregore.Server.Operations;

/// <summary>A line of the log, which stands for all its repetitions.</summary>
/// <param name="TimeMs">When it was last written.</param>
/// <param name="Level">Information, Warning, Error or Critical.</param>
/// <param name="Text">The message, and its exception if it has one.</param>
/// <param name="Count">How often it was written.</param>
internal sealed record LogLine(long TimeMs, string Level, string Text, long Count);

/// <summary>
/// Keeps the latest lines of the log in memory, by room, and counts the errors. A line belongs to a room if it begins
/// with <c>room NAME</c>, and otherwise to the main world. Thread-safe.
/// </summary>
internal sealed partial class RecentLogs(ServerOptions options, TimeProvider time) : ILoggerProvider
{
    public const int LinesMax = 100;
    public const int RoomsMax = 256;
    public const int TextLengthMax = 1_000;

    private readonly Lock _lock = new();

    // The least recently written first.
    private readonly OrderedDictionary<string, Entry> _rooms = [];
    private readonly Entry _main = new();
    private long _errors;

    /// <summary>The errors of all worlds and of the host.</summary>
    public long Errors => Interlocked.Read(ref _errors);

    public long ErrorsOf(string room)
    {
        lock (_lock)
            return Find(room)?.Errors ?? 0;
    }

    public LogLine[] LinesOf(string room)
    {
        lock (_lock)
            return [.. Find(room)?.Lines ?? []];
    }

    // The framework's lines about each request are of no use here.
    public ILogger CreateLogger(string categoryName) =>
        new Logger(
            this,
            categoryName.StartsWith("Egregore", StringComparison.Ordinal) ? LogLevel.Information : LogLevel.Error
        );

    public void Dispose() { }

    [GeneratedRegex("^room ([a-z0-9-]{1,32})(?:[:,] |(?= ))")]
    private static partial Regex RoomPrefix();

    private Entry? Find(string room) => room == HostedWorlds.Main ? _main : _rooms.GetValueOrDefault(room);

    private void Add(LogLevel level, string text, Exception? exception)
    {
        var prefix = RoomPrefix().Match(text);
        text = exception is null ? text[prefix.Length..] : $"{text[prefix.Length..]}\n{exception}";
        // An exception's message may quote a player, and the command line prints it.
        text = string.Concat(text.Trim().Take(TextLengthMax).Select(c => char.IsControl(c) && c != '\n' ? ' ' : c));
        lock (_lock)
        {
            var room = prefix.Groups[1].Value;
            var entry = room == "" || room == options.World ? _main : Touch(room);
            var same = entry.Lines.FindIndex(line => line.Text == text);
            var count = same < 0 ? 1 : entry.Lines[same].Count + 1;
            if (same >= 0 || entry.Lines.Count == LinesMax)
                entry.Lines.RemoveAt(Math.Max(0, same));
            entry.Lines.Add(new LogLine(time.GetUtcNow().ToUnixTimeMilliseconds(), level.ToString(), text, count));
            if (level < LogLevel.Error)
                return;
            entry.Errors++;
            Interlocked.Increment(ref _errors);
        }
    }

    private Entry Touch(string room)
    {
        if (!_rooms.Remove(room, out var entry) && _rooms.Count == RoomsMax)
            _rooms.RemoveAt(0);
        return _rooms[room] = entry ?? new Entry();
    }

    private sealed class Entry
    {
        public List<LogLine> Lines { get; } = [];

        public long Errors { get; set; }
    }

    private sealed class Logger(RecentLogs logs, LogLevel levelMin) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= levelMin;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (IsEnabled(logLevel))
                logs.Add(logLevel, formatter(state, exception), exception);
        }
    }
}
