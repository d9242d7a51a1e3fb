using System.Runtime.CompilerServices;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore.Server.Core.Sessions;

/// <summary>
/// The status that a host needs to suspend, wake or delete a room. The world's loop calls the methods, and any
/// thread may read the properties.
/// </summary>
internal sealed class RoomStatus(Transactor transactor, RoomState room, RoomPace? pace, RoomSetup? setup)
{
    private volatile bool _hasSessions;
    private volatile bool _awaitsLoad;
    private volatile bool _isBlank;
    private volatile bool _wasRefused;
    private volatile bool _isUnplayed;
    private volatile bool _isPersistent;
    private volatile bool _isBusy;
    private volatile StrongBox<PeerId>? _creator;
    private long _wakeAtMs = long.MaxValue;
    private long _visitedMs;

    /// <summary>Whether its journal has players or spectators, connected or not.</summary>
    public bool HasSessions => _hasSessions;

    /// <inheritdoc cref="RoomState.AwaitsLoad"/>
    public bool AwaitsLoad => _awaitsLoad;

    /// <summary>The player who has created this room since it started; otherwise none.</summary>
    public PeerId Creator => _creator?.Value ?? default;

    /// <summary>Whether this is a room without rows of the game, in which no join or call has succeeded.</summary>
    public bool IsBlank => _isBlank;

    /// <summary>Whether it is blank because <c>OnCreate</c> has refused its first player.</summary>
    public bool WasRefused => _wasRefused && _isBlank;

    /// <summary>Whether this room was created since it started, and nobody has played in it.</summary>
    public bool IsUnplayed => _isUnplayed;

    /// <summary>Whether the game has marked this room as persistent.</summary>
    public bool IsPersistent => _isPersistent;

    /// <summary>Whether an effect or a handoff runs, or a hook or a scheduled call waits for shared rows.</summary>
    public bool IsBusy => _isBusy;

    /// <summary>When the next scheduled call of a room or zone is due, or null.</summary>
    public long? WakeAtMs => Volatile.Read(ref _wakeAtMs) is not long.MaxValue and var atMs ? atMs : null;

    /// <summary>When a player was here last, or the host has called; 0: not since this world opened.</summary>
    public long VisitedMs => Volatile.Read(ref _visitedMs);

    public void Start(bool isRoom, long nowMs)
    {
        _isUnplayed = _isBlank = isRoom && (transactor.Transaction == 0 || !room.IsCreated) && !HasRows();
        pace?.OnActivity(nowMs);
    }

    public void Publish(bool awaitsAnswer, long nowMs)
    {
        var simulation = transactor.Simulation;
        _isBusy = awaitsAnswer || transactor.Scheduler.IsHeldUp || transactor.Sessions.IsHeldUp;
        Volatile.Write(ref _wakeAtMs, simulation.Timers.NextCallMs + simulation.LagMs ?? long.MaxValue);
        if (transactor.Sessions.Count > 0 || _hasSessions)
            Volatile.Write(ref _visitedMs, nowMs);
        _hasSessions = transactor.Sessions.Count > 0;
        _isPersistent = room.IsPersistent;
        _awaitsLoad = room.AwaitsLoad;
    }

    /// <summary>Whether a player would create the room, although it has used up its share of rooms.</summary>
    public bool IsBeyondShare(PeerId player) => _isBlank && setup is { IsMatch: false } && !setup.MayCreate(player);

    /// <summary>Records that a session was opened or resumed.</summary>
    public void OnJoin(long nowMs)
    {
        _isBlank = false;
        pace?.OnActivity(nowMs);
    }

    /// <summary>Records that a player has acted, or the host has sent a request.</summary>
    public void OnPlay(long nowMs)
    {
        pace?.OnActivity(nowMs);
        Volatile.Write(ref _visitedMs, nowMs);
        _isUnplayed = false;
    }

    /// <summary>Records that a joining player has tried to create the room.</summary>
    public void OnCreate(PeerId player, RefusalCode code)
    {
        if (code != RefusalCode.None)
        {
            _wasRefused = code is RefusalCode.Rejected or RefusalCode.BadArguments;
            return;
        }

        if (_isBlank && setup is { IsMatch: false })
            _creator = new(player);
        if (room.HandlesCreate)
            _isBlank = false;
    }

    /// <summary>Records the end of a call by the host. It may have been rejected after it created the room.</summary>
    public void OnHostCall(RefusalCode code)
    {
        if (code == RefusalCode.None || (room.HandlesCreate && room.IsCreated))
            _isBlank = false;
    }

    /// <summary>Leaves out accounts, which are stored before <c>OnCreate</c> runs.</summary>
    private bool HasRows() =>
        Array.Exists(transactor.Db.Tables.ToArray(), table =>
            table is { Count: > 0, Definition: { IsDurable: true, Name: not PlayerAccount.TableName } }
        );
}
