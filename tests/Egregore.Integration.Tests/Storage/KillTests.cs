using System.Diagnostics;
using Egregore.Server.Sqlite;
using Egregore.Storage.KillTarget;
using Egregore.World;

namespace Egregore.Storage.Tests;

public sealed class KillTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public void A_kill_at_any_instant_loses_nothing_acknowledged_and_runs_nothing_twice()
    {
        using var journal = new Journal();
        var random = new DeterministicRandom(2026);
        ulong session = 0;
        uint next = 1;
        uint acknowledged = 0;
        for (var round = 0; round < 10; round++)
        {
            (var opened, var last) = RunAndKill(journal.File, session, next, 20 + random.Next(400));
            Assert.True(session == 0 || opened == session, "the session was not remembered");
            session = opened;
            acknowledged = Math.Max(acknowledged, last);
            using var store = journal.Store();
            var world = WorldRecovery.Open(journal.Definition, store, new NullOutput());
            Assert.Null(world.Damage);
            Check(world.Transactor, journal, acknowledged);
            var replay = JournalReplay.Run(journal.Definition, store);
            Assert.True(replay.IsEqual, string.Join("; ", replay.Mismatches.Take(3)));
            Assert.Equal(Convert.ToHexStringLower(world.Transactor.Db.StateHash()), replay.StateHash);
            // The next process resends the unacknowledged requests, as a client does.
            next = acknowledged + 1;
        }
        Assert.True(acknowledged > 200, $"only {acknowledged} were acknowledged");
    }

    /// <summary>
    /// Checks from the sums that requests 1 to n each ran once, where n is at least the last acknowledged one.
    /// </summary>
    private static void Check(Transactor transactor, Journal journal, uint acknowledged)
    {
        ulong[] sums =
        [
            .. Enumerable
                .Range(0, 7)
                .Select(id => transactor.Db.Table(journal.Game.Counters).Find((ulong)id)?.Value ?? 0),
        ];
        var expected = new ulong[7];
        uint ran = 0;
        while (!sums.AsSpan().SequenceEqual(expected))
        {
            ran++;
            Assert.True(ran < 10_000_000, "the counters match no prefix of the requests");
            expected[ran % 7] += ran;
            Assert.True(expected[ran % 7] <= sums[ran % 7], $"request {ran} did not run, or another ran twice");
        }
        Assert.True(ran >= acknowledged, $"{acknowledged} were acknowledged, {ran} are kept");
    }

    private static (ulong Session, uint Acknowledged) RunAndKill(string path, ulong session, uint next, int afterLines)
    {
        var target = typeof(KillTests).Assembly.Location;
        using var process = Process.Start(
            new ProcessStartInfo("dotnet", [target, nameof(CounterProgram), path, $"{session}", $"{next}"])
            {
                RedirectStandardOutput = true,
            }
        )!;
        ulong opened = 0;
        uint acknowledged = 0;
        var lines = 0;
        while (process.StandardOutput.ReadLine() is { } line)
        {
            var words = line.Split(' ');
            switch (words[0])
            {
                case "session":
                    opened = ulong.Parse(words[1]);
                    break;
                case "ack":
                    acknowledged = uint.Parse(words[1]);
                    break;
                default:
                    Assert.Fail(line);
                    break;
            }
            if (++lines == afterLines)
            {
                process.Kill();
            }
        }
        process.WaitForExit();
        Assert.NotEqual(0, process.ExitCode);
        Assert.NotEqual(0ul, opened);
        return (opened, acknowledged);
    }
}
