using System.Runtime.InteropServices;
using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Authority.Movement;

// Bots are avatars whose inputs come from the server. Viewers draw them from server snapshots.
internal sealed partial class MotionHost
{
    private readonly int _botsMax;
    private int _bots;

    /// <inheritdoc cref="Modules.IWorldHost.AddBot"/>
    public ServerBot AddBot(PeerId id, string name, Position? at, ReadOnlySpan<byte> state)
    {
        if (_bots == _botsMax || AddBody(id, name, at, state) is not { Bot: { } bot })
            throw new InvalidOperationException($"The world has no room for another bot: BotsMax is {_botsMax}.");
        _bots++;
        return bot;
    }

    public void RemoveBot(Session session)
    {
        RemoveBody(session);
        _bots--;
    }

    /// <summary>Puts a seat without a connection into the world; null if that is full.</summary>
    public Session? AddBody(PeerId id, string name, Position? at, ReadOnlySpan<byte> state)
    {
        state = Ticks.Rollback?.TakeRecoveredBot(id)?.State ?? state;
        using (_world.Transactor.Db.Meter.Begin())
        {
            if (state.Length < _state.Length)
                _motion.Start(id, _state);
            state.CopyTo(_state);
            if (state.IsEmpty && at is { } start && _motion.FollowsRows)
                MemoryMarshal.Write(_state, start);
            else if (state.IsEmpty && at is { } position && position != _motion.Position(_state))
                _motion.Teleport(_state, position);
        }

        if (!_interest.TryJoin(out var handle))
            return null;
        var nowMs = _world.NowMs;
        var session = new Session(0, id, name, nowMs)
        {
            Address = "",
            IsOpen = true,
            Handle = handle,
        };
        session.Bot = new ServerBot(_world, session);
        _byHandle[handle] = session;
        _world.Sessions.AddBot(session);
        SetState(session, _state);
        Ticks.Add(session, session.Bot);
        UpdateBody(session, AvatarChanges.Edited);
        InvalidateViewersOf(session);
        return session;
    }

    public void RemoveBody(Session session)
    {
        Remove(session);
        session.IsOpen = false;
        _world.Sessions.RemoveBot(session);
    }

    /// <inheritdoc cref="Modules.IBot.FindNearby"/>
    public void FindNearby(Session bot, int units, List<(PeerId Id, Position At, bool IsBot)> seen)
    {
        foreach (var found in _interest.Within(bot.Handle, units))
        {
            var other = _byHandle[(ushort)found]!;
            if (IsVisible(bot.Handle, other.Handle))
                seen.Add((other.Peer, _motion.Position(other.LastState), other.Bot is not null));
        }
    }

    /// <inheritdoc cref="Modules.IBot.Locate"/>
    public (Position At, bool IsBot)? Locate(Session bot, PeerId id) =>
        (_world.Sessions.FindBody(id) ?? _world.Zone?.Ghosts.Find(id)) is { Handle: not 0 } other
        && _interest.CanSee(bot.Handle, other.Handle)
            ? (_motion.Position(other.LastState), other.Bot is not null)
            : null;

    /// <summary>Whether no key is pressed in the input that produced a state.</summary>
    private bool IsReleased(ReadOnlySpan<byte> state)
    {
        Span<byte> released = stackalloc byte[_motion.InputSizeBytes];
        _simulation.Release(state, released);
        return state.EndsWith(released);
    }
}
