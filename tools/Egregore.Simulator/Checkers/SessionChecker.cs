using Egregore.Server.Core;
using Egregore.Server.Core.Lifecycle;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks that hooks, which have no caller, are neither lost nor doubled either.</summary>
internal static class SessionChecker
{
    public static Failure? Check(ServerRows server)
    {
        var worlds = server.Worlds.ToDictionary(one => one.Name, one => one.World);
        foreach (var (name, visitor) in server.Living<Visits.Visitor>())
        {
            if (FindProblem(worlds[name], visitor) is { } problem)
                return new(Property.Durability, problem, $"{visitor} in '{name}'");
        }

        var bodies = worlds.SelectMany(one => (one.Value.Parts.Bots?.Bodies ?? []).Select(bot => (one.Key, bot.Id)));
        var bots = server
            .Living<KeptBot>()
            .Where(one => worlds[one.World].Sessions.Find(IdOf(one.Row)) is not { IsSpectator: false });
        if (!bodies.ToHashSet().SetEquals(bots.Select(one => (one.World, IdOf(one.Row)))))
            return new(Property.Durability, "the bots' bodies are not where their rows are", string.Join('\n', bots));
        if (server.Owned<Radio.Founding>().Find(one => one.Row.Runs > 1) is { World: { } founded })
            return new(Property.Durability, "a world was created twice", $"'{founded}'");
        return server
            .Owned<Referee.Ending>()
            .Where(one => one.Row.Runs > 1)
            .Select(one => new Failure(Property.Durability, "a match has ended twice", $"'{one.World}'"))
            .FirstOrDefault();
    }

    /// <summary>What holds at any moment, also during faults.</summary>
    public static Failure? CheckRunning(WorldAuthority world)
    {
        var problem =
            world.Sessions.All.Any(session => session is { IsSpectator: true, IsOpen: true, DetachedMs: not 0 })
                ? "a spectator keeps its place without a connection"
            : Rooms.LockOf(world.Transactor.Db) == RoomLock.Filled && !RoomNames.IsForMatch(world.Name)
                ? "a room that is no match has locked itself"
            : null;
        return problem is null ? null : new(Property.Refusal, problem, $"'{world.Name}'");
    }

    private static PeerId IdOf(KeptBot bot) => Presence.IdOf(bot.Id);

    private static string? FindProblem(WorldAuthority world, Visits.Visitor visitor)
    {
        var player = visitor.Player;
        var isComputer = world.Parts.Seats.FindBot(player) is not null;
        var mayHaveBeenBot = world.Parts.Bots is not null && Robots.KeepsSeatOf(player);
        if (isComputer || mayHaveBeenBot)
            return null;
        var hasSeat = world.Transactor.Sessions.Find(player) is not null && !world.Parts.Room.IsSpectator(player);
        if (visitor.Joins != (hasSeat ? 1 : 0))
            return "OnJoin and OnLeave do not match the sessions";
        var isConnected = hasSeat && world.Sessions.Find(player)?.Connection is not null;
        return isConnected && visitor.Drops != 0 ? "OnDrop and OnReturn do not match the connections" : null;
    }
}
