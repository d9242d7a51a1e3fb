namespace Egregore.Server.Rooms;

/// <summary>Puts a room's name before each line that its world logs.</summary>
internal sealed class RoomLog(ILogger log, string room) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => log.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => log.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => log.Log(logLevel, eventId, state, exception, (line, error) => $"room {room}: {formatter(line, error)}");
}
