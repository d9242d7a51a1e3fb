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

    private static Failure? Check(int runs, string home, object row) =>
        runs == 1
            ? null
            : new(Property.Timers, $"{home} timer {(runs == 0 ? "never reaches its row" : "has run twice")}", $"{row}");
}
