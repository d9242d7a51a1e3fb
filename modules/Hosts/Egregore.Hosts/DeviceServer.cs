using Egregore.Server.Core;
using Egregore.World;
using Egregore.World.Journal;
using Microsoft.Extensions.Logging;

namespace Egregore.Hosts;

/// <summary>
/// The server's core on a player's device, with one room. It does no I/O: its program supplies the time, carries the
/// messages and stores the commits. See docs/internals/hosts.md.
/// </summary>
/// <remarks>
/// Not thread-safe. Only <see cref="Run"/> does any work, and calls listeners, which may use the other members.
/// </remarks>
internal sealed partial class DeviceServer(DeviceSetup setup)
{
    private const int WaitMsMax = 1_000;

    private const string OtherVersion =
        "Your progress is from another version of the game, and has not been changed. Go online, and get the newest "
        + "version.";

    private const string Damaged =
        "The stored room is damaged. Create a new room. If that fails too, delete the game's data on this device.";

    private readonly DeviceFiles _files = new(setup.Files);
    private readonly List<DevicePipe> _pipes = [];
    private DeviceRoom? _room;
    private double? _startedMs;
    private long? _stored;
    private bool _hasStopped;

    /// <summary>Null until the first run.</summary>
    public WorldAuthority? World => _room?.World;

    /// <summary>Opens a connection for a player whose id the caller has verified.</summary>
    public DevicePipe Connect(PeerId player, IPipeListener listener)
    {
        _pipes.Add(new DevicePipe(player, listener));
        return _pipes[^1];
    }

    /// <summary>All commits up to this number are safe. One that has not been made yet cannot be.</summary>
    public void Stored(long number) => _stored = Math.Max(_stored ?? 0, Math.Min(number, _files.NextCommit - 1));

    /// <summary>Opens the room if necessary, does all that is due, and returns the milliseconds to wait.</summary>
    /// <param name="nowMs">Any monotonic clock. To pause the room, hold it still.</param>
    /// <param name="isPaused">Whether it is held still. Calls then run at once, since no tick will come.</param>
    public int Run(double nowMs, bool isPaused = false)
    {
        try
        {
            return _hasStopped ? WaitMsMax : Step(nowMs - (_startedMs ??= nowMs), isPaused);
        }
        // Hostile files may break any invariant of the core, or ask for any amount of memory.
        catch (Exception exception) when (!_hasStopped)
        {
            Stop();
            setup.OnFailed(exception);
            return WaitMsMax;
        }
    }

    /// <summary>Stops as in a crash. No listener is called again.</summary>
    public void Stop()
    {
        if (_hasStopped)
            return;
        _hasStopped = true;
        _pipes.ForEach(pipe => pipe.Close());
        _room?.Stop();
    }

    private DeviceRoom Open()
    {
        try
        {
            var name = DeviceRoom.NameOf(setup.NewGame(), setup);
            if (setup.IsNew || setup.Save is not null || DeviceStorage.IsClosed(_files, name))
            {
                if (name.Length > 0 && DeviceStorage.Has(_files, name))
                    EndStoredRoom();
                DeviceStorage.Delete(_files, name);
            }

            return new DeviceRoom(setup, _files);
        }
        // Their messages are for the maker, and name a server's files and commands.
        catch (Exception cause) when (cause is JournalStoreException or SchemaRefusedException or FormatException)
        {
            LogUnreadable(setup.Log, cause.Message);
            throw new EgregoreEnvironmentException(cause is SchemaRefusedException ? OtherVersion : Damaged, cause);
        }
    }

    /// <summary>
    /// Lets the room that is replaced return or pay what it holds. A device has no operator, so one that cannot still
    /// makes way.
    /// </summary>
    private void EndStoredRoom()
    {
        DeviceRoom? room = null;
        try
        {
            // The two rooms must not draw the same numbers.
            room = new DeviceRoom(setup with { Save = null, RandomSeed = [.. setup.RandomSeed.Reverse()] }, _files);
            if (room.End() is { } problem)
                LogUnended(setup.Log, problem);
        }
        catch (Exception cause) when (cause is not EgregoreEnvironmentException)
        {
            LogUnended(setup.Log, cause.Message);
        }
        finally
        {
            room?.Stop();
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "the stored room is replaced without its end: {Why}")]
    private static partial void LogUnended(ILogger log, string why);

    [LoggerMessage(Level = LogLevel.Error, Message = "the stored room cannot be opened: {Why}")]
    private static partial void LogUnreadable(ILogger log, string why);

    private int Step(double elapsedMs, bool isPaused)
    {
        var room = _room ??= Open();
        room.Clock.SkipTo((long)(elapsedMs * 1_000));
        room.OnStored(_stored ?? 0);
        _stored = null;
        for (var i = 0; room.IsOpen && i < _pipes.Count; i++)
        {
            if (!_pipes[i].Deliver(room.World.Router))
                _pipes.RemoveAt(i--);
        }

        var commit = room.Run(isPaused);
        if (!_hasStopped && room.TakePlayers() is { } players)
            setup.OnPlayers(players);
        if (!_hasStopped && commit is not null)
            setup.OnCommit(commit);
        if (_stored is not null || (room.IsOpen && _pipes.Exists(static pipe => pipe.HasWork)))
            return 0;
        var waitUs = (room.Clock.NextUs ?? long.MaxValue) - room.Clock.NowUs;
        return (int)Math.Clamp(Math.Ceiling(waitUs / 1_000.0), 0, WaitMsMax);
    }
}
