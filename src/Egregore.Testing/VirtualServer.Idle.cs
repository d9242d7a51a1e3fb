using Egregore.Server.Core.Lifecycle;

namespace Egregore.Testing;

// How far the clock can jump.
internal sealed partial class VirtualServer
{
    /// <summary>A faster loop would keep the clock from ever jumping.</summary>
    private const int AwaitedLoopMsMin = 60_000;

    /// <summary>An empty room that is awake is looked at after this time, and ever less often if it stays so.</summary>
    private const int AwakeStepMsMin = 10_000;

    /// <summary>When something has to happen next, apart from ticks and fast loops; null if nothing does.</summary>
    public long? NextDueMs()
    {
        var nowMs = _test.NowMs;
        var held = Life.Rooms.Where(room => room.IsHeld).ToArray();
        if (_main is { World: null, HasEnded: false } || Array.Exists(held, room => room.World is null))
            return nowMs;
        return Running
            .Select(world => world.NextDueMs(AwaitedLoopMsMin))
            .Append(_store.NextDueMs(Life.Held) - RoomPolicy.WakeEarlyMs)
            .Concat(held.Select(room => (long?)nowMs + Math.Max(AwakeStepMsMin, nowMs - QuietSinceMs(room))))
            .Min();

        static long QuietSinceMs(HostedRoom room) => Math.Max(room.WokeMs, room.World!.Status.VisitedMs);
    }
}
