using Egregore.Server.Core;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks who has a place in a world, against the game's limits and the rules of its matches.</summary>
internal static class SeatChecker
{
    /// <summary>What holds at any moment, also during faults.</summary>
    public static Failure? CheckRunning(WorldAuthority world, Game game) =>
        FindExcess(world, game) is { } problem ? new(Property.Refusal, problem, $"'{world.Name}'") : null;

    /// <summary>Without faults, each grace period ends, and a room's listing shows just its present players.</summary>
    public static Failure? CheckCalm(ServerRows server) =>
        server
            .Worlds.Select(one =>
                FindLeftover(one.World) is { } problem ? new Failure(Property.Liveness, problem, $"'{one.Name}'") : null
            )
            .FirstOrDefault(failure => failure is not null);

    private static string? FindExcess(WorldAuthority world, Game game)
    {
        var (db, sessions) = (world.Transactor.Db, world.Sessions.All);
        if (world.Parts.Room.Spectators > game.SpectatorsMax)
            return "a world has too many spectators";
        if (!world.Settings.IsRoom)
            return null;
        var terms = Matches.TermsOf(db);
        var seated = sessions.Count(one => !one.IsSpectator && world.Transactor.Sessions.PeerOf(one.Id) is not null);
        if (seated > (terms?.PlayersMax ?? game.PlayersMax))
            return "a room has too many players";
        if (!RatedMatches.IsUndecided(db))
            return null;
        var teams = Matches.Members(db).Rows.CountBy(member => member.Team).Select(team => team.Value).ToArray();
        return teams is [] || (teams is [var one, var other] && Math.Abs(one - other) <= 1)
            ? null
            : "a rated match has uneven teams";
    }

    private static string? FindLeftover(WorldAuthority world)
    {
        var sessions = world.Sessions.All;
        if (sessions.Any(session => session.Connection is null))
            return "a grace period never ends";
        if (world.Transactor.Sessions.All.Any(stored => world.Sessions.Find(stored.Peer) is null))
            return "a stored session outlives its player";
        var players = sessions.Where(session => !session.IsSpectator).Select(session => session.Peer).ToHashSet();
        var listed = world.Parts.RoomSeats?.Occupancy.Players.Where(seat =>
            BotSeats.Find(world.Transactor.Db, seat) is null
        );
        return listed is null || players.SetEquals(listed) ? null : "a room lists other players than it has";
    }
}
