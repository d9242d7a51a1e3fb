using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging.Console;

namespace Egregore.Server.Telemetry;

/// <summary>
/// Writes a warning or an error once, and then only counts its repetitions, as syslog does. Once a minute, it writes
/// the counts. Thread-safe.
/// </summary>
[ProviderAlias("Console")]
internal sealed partial class FoldedLog(ILoggerProvider inner, TimeProvider time) : ILoggerProvider
{
    /// <summary>Further distinct lines in one minute are written each time.</summary>
    private const int LinesMax = 1_024;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private Dictionary<(ILogger Log, LogLevel Level, string Text, string? Error), int> _repeats = [];
    private ITimer? _timer;

    /// <summary>Puts it in front of the console's provider.</summary>
    public static void WrapConsole(IServiceCollection services)
    {
        services.RemoveAll<ILoggerProvider>();
        services.AddSingleton<ILoggerProvider>(s => new FoldedLog(
            ActivatorUtilities.CreateInstance<ConsoleLoggerProvider>(s),
            s.GetRequiredService<TimeProvider>()
        ));
    }

    public ILogger CreateLogger(string categoryName) => new Logger(this, inner.CreateLogger(categoryName));

    public void Dispose()
    {
        Flush();
        inner.Dispose();
    }

    private bool IsRepeat((ILogger, LogLevel, string, string?) line)
    {
        lock (_lock)
        {
            _timer ??= time.CreateTimer(_ => Flush(), null, Window, Window);
            var isKnown = _repeats.TryGetValue(line, out var count);
            if (isKnown || _repeats.Count < LinesMax)
                _repeats[line] = isKnown ? count + 1 : 0;
            return isKnown;
        }
    }

    private void Flush()
    {
        lock (_lock)
        {
            _timer?.Dispose();
            (var repeats, _repeats, _timer) = (_repeats, [], null);
            foreach (var (line, count) in repeats.Where(entry => entry.Value > 0))
                LogRepeats(line.Log, line.Level, line.Text, count);
        }
    }

    [LoggerMessage(Message = "{Text} (repeated {Count} more times)")]
    private static partial void LogRepeats(ILogger log, LogLevel level, string text, int count);

    private sealed class Logger(FoldedLog folder, ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (
                logLevel < LogLevel.Warning
                || !folder.IsRepeat((inner, logLevel, formatter(state, exception), exception?.Message))
            )
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
        }
    }
}
