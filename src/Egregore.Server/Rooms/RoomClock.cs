using Egregore.World;

namespace Egregore.Server.Rooms;

/// <summary>
/// The server's clock, set ahead by a part of a tick. Ticks are due at fixed times of a world's clock, so rooms with
/// the same clock would all tick in one burst, and the last would be late. Clients follow the clock of their room.
/// </summary>
internal sealed class RoomClock : TimeProvider
{
    // Each phase costs a thread one more wake-up for each tick.
    private const int Phases = 4;

    private readonly TimeProvider _server;
    private readonly TimeSpan _ahead;

    private RoomClock(TimeProvider server, int aheadMs) =>
        (_server, _ahead) = (server, TimeSpan.FromMilliseconds(aheadMs));

    public override long TimestampFrequency => _server.TimestampFrequency;

    /// <summary>A room has the same phase in each of its runs, so its time never goes back.</summary>
    public static TimeProvider Of(string room, WorldDefinition definition, TimeProvider server)
    {
        if (definition.IsStill)
            return server;
        var phase = room.Sum(letter => letter) % Phases;
        return new RoomClock(server, phase * 1_000 / (Phases * definition.Motion!.TickRateHz));
    }

    public override DateTimeOffset GetUtcNow() => _server.GetUtcNow() + _ahead;

    public override long GetTimestamp() => _server.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _server.CreateTimer(callback, state, dueTime, period);
}
