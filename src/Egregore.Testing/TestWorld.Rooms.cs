using Egregore.Server.Core;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Loop;

namespace Egregore.Testing;

/// <content>Long times, and the life of rooms.</content>
public partial class TestWorld
{
    /// <summary>How long the server runs between two jumps of the clock. It includes a sweep of the rooms.</summary>
    private const long BetweenJumpsUs = 1_100_000;

    /// <summary>The clock jumps to this long before what is due.</summary>
    private const long JumpEarlyMs = 1_000;

    /// <summary>The records of the rooms and zones on the virtual disk.</summary>
    internal Dictionary<string, StoredRoom> RoomRecords { get; } = new(StringComparer.Ordinal);

    internal VirtualEndedCalls EndedCalls { get; } = new();

    /// <summary>Gets each room that the server deletes, with its journal.</summary>
    internal Action<string, MemoryJournalStore>? RoomDeleted { get; set; }

    /// <summary>
    /// Lets days or months pass while nobody plays. Scheduled calls run at their times, and rooms sleep, wake and end
    /// as on a server. The clock jumps over the time between, so ticks and loops of less than a minute miss runs.
    /// </summary>
    /// <remarks>
    /// Players who are still there go offline, so their <c>OnLeave</c> runs after the grace period. They then
    /// reconnect, which takes a moment more.
    /// </remarks>
    /// <example><code>world.Skip(TimeSpan.FromDays(30));</code></example>
    /// <exception cref="ArgumentOutOfRangeException">The time is negative, or more than 30 years.</exception>
    public void Skip(TimeSpan time)
    {
        var endUs = Deadline(time.TotalSeconds);
        List<TestPlayer> away = [];
        try
        {
            while (Clock.NowUs < endUs)
            {
                // A search may end in a join meanwhile.
                away.AddRange(Players.Where(player => !player.IsOffline));
                away.ForEach(player => player.IsOffline = true);
                RunUntil(Math.Min(endUs, Clock.NowUs + BetweenJumpsUs), until: null);
                var leftMs = (endUs - BetweenJumpsUs - Clock.NowUs) / 1_000;
                var idleMs = Math.Min(leftMs, Server?.NextDueMs() - JumpEarlyMs - NowMs ?? leftMs);
                Clock.SkipTo(Clock.NowUs + (idleMs * 1_000));
            }
        }
        finally
        {
            away.ForEach(player => player.IsOffline = false);
        }

        if (Server is not null)
            Run(TimeoutSeconds, () => away.TrueForAll(player => player.Client.HasEnded || player.HasJoinedOrIsRefused));
    }

    /// <summary>Whether the server stores a room, awake or asleep.</summary>
    /// <exception cref="InvalidOperationException">The server is down.</exception>
    public bool HasRoom(string room) => RunningServer.Store.Find(room) is not null;

    /// <summary>Whether a room is in memory. An empty one sleeps until a player or a scheduled call wakes it.</summary>
    /// <exception cref="InvalidOperationException">The server is down.</exception>
    public bool IsAwake(string room) => RunningServer.Life.Find(room)?.IsAwake == true;

    /// <summary>Ends a room as an operator does in the console, and advances time until it is closed.</summary>
    /// <param name="room">Its name.</param>
    /// <param name="reason">What its players are told.</param>
    /// <exception cref="InvalidOperationException">There is no such room, or the server is down.</exception>
    public void EndRoom(string room, string reason)
    {
        if (!HasRoom(room) || RoomNames.IsZone(room))
            throw new InvalidOperationException($"There is no room {room}.");
        Call(RoomEnds.ByOperator(reason), room);
    }

    internal bool HasJournal(string world) => _journals.ContainsKey(world);

    internal void DeleteRoom(string room)
    {
        RoomRecords.Remove(room);
        if (_journals.Remove(room, out var journal))
            RoomDeleted?.Invoke(room, journal);
    }

    /// <summary>Only players create private rooms and matches.</summary>
    private WorldAuthority WorldToCall(string? room)
    {
        if (room is not null && !RoomNames.IsReservedName(room))
        {
            if (RunningServer.Create(room, StoredRoom.ServerAddress) is not RoomRefusal.None and var refusal)
                throw new InvalidOperationException($"The room cannot be opened: {RoomRefusals.Describe(refusal)}");
        }

        return World(room);
    }
}
