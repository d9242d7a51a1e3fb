using Microsoft.Extensions.Logging;

namespace Egregore.Hosts;

/// <summary>Passes a room's log to its program as text.</summary>
internal sealed class TextLog(Action<LogLevel, string> write) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => write(logLevel, $"{formatter(state, exception)}\n{exception}".TrimEnd());
}
