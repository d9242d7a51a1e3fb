using Egregore.Testing;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks <see cref="Property.Replay"/>.</summary>
internal static class ReplayChecker
{
    /// <summary>Recovery must give the rows that the server had, once they were durable.</summary>
    public static Failure? CheckRecovery(SortedSet<string> before, ServerRows server)
    {
        before.SymmetricExceptWith(server.DurableRows());
        return before.Count == 0 ? null : new(Property.Replay, "a restart changes rows", string.Join('\n', before));
    }

    /// <summary>Running each journal's reducers again must give the changes that it has recorded.</summary>
    public static Failure? CheckJournals(TestWorld test) =>
        test
            .Stored.Select(name => CheckJournal(name, test.World(name).Definition, test.Journal(name)))
            .FirstOrDefault(failure => failure is not null);

    /// <inheritdoc cref="CheckJournals"/>
    public static Failure? CheckJournal(string name, WorldDefinition definition, IJournalStore journal)
    {
        var report = JournalReplay.Run(definition, journal);
        return report.IsEqual
            ? PromiseChecker.Check(name, definition, journal)
            : new(
                Property.Replay,
                "a journal replays differently",
                $"'{name}': {string.Concat(report.Mismatches.Take(1))}"
            );
    }

    /// <summary>A rollback room's replay must play to its end.</summary>
    public static Failure? CheckMatch(Game game, byte[] file, RunLog log)
    {
        if (file.Length == 0)
            return null;
        log.Count("replays played");
        var replay = new TestReplay(game, file);
        replay.Advance((replay.EndMs - replay.StartMs) / 1_000.0);
        return null;
    }
}
