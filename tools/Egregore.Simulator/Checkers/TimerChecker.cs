namespace Egregore.Simulator.Checkers;

/// <summary>Checks <see cref="Property.Timers"/>, once all timers are due.</summary>
internal static class TimerChecker
{
    public static Failure? Check(ServerRows server) =>
        server
            .Owned<Timers.Deposit>()
            .Select(one => Check(one.Row.Runs, "a player's", one))
            .Concat(server.Owned<Timers.Tree>().Select(one => Check(one.Row.Runs, "a zone's", one)))
            .Concat(server.Owned<Post.Shipment>().Select(one => Check(one.Row.Runs, "an effect's", one)))
            .FirstOrDefault(failure => failure is not null);

    /// <summary>After months in which nothing has woken a room but its own timers.</summary>
    public static Failure? CheckLongTimers(ServerRows server)
    {
        if (server.Owned<Seasons.Ladder>().Find(one => one.Row.Next != one.Row.Rungs) is ({ } world, var ladder))
        {
            return ladder.Next < 0
                ? new(Property.Order, "timers have changed their order", $"'{world}': {ladder}")
                : new(Property.Timers, "a series of timers stops", $"'{world}': {ladder}");
        }

        return server.Owned<Seasons.Bell>() is [var bell, ..]
            ? new(Property.Timers, "an appointment never runs", $"{bell}")
            : null;
    }

    private static Failure? Check(int runs, string home, object row) =>
        runs == 1
            ? null
            : new(Property.Timers, $"{home} timer {(runs == 0 ? "never reaches its row" : "has run twice")}", $"{row}");
}
