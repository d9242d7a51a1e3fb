using System.CommandLine;
using System.Text.Json;
using Egregore.Client.Core;
using Egregore.Internal;
using Egregore.Server;
using Egregore.Server.Sqlite;
using Egregore.World;
using Egregore.World.Immunity;
using Egregore.World.Journal;
using Egregore.World.Rollback;
using Egregore.World.Zones;

namespace Egregore.Cli.Commands;

/// <summary>
/// <c>egregore replay</c>: runs a journal's reducer calls again and compares their changes with the stored ones, or
/// verifies a recorded match or the signed inputs of an incident.
/// </summary>
internal sealed class ReplayCommand : Command
{
    private const string JournalName = "world.db";

    private readonly Argument<string?> _journal = new("journal")
    {
        Description = "A data folder with all its rooms, or one journal's file [default: the DataFolder option]",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _game = new("--game")
    {
        Description = "The library of the game that wrote the journal" + GameLibrary.DefaultHelp,
    };
    private readonly Option<ulong?> _seed = new("--seed")
    {
        Description = "The world's seed [default: the seed stored beside the journal]",
    };
    private readonly Option<string?> _incident = new("--incident")
    {
        Description = "Verify an incident's evidence file from the console instead",
    };
    private readonly Option<string?> _match = new("--match")
    {
        Description = "Verify that this machine reproduces the replay file of a rollback match instead",
    };
    private readonly Option<bool> _json = new("--json") { Description = "One JSON line for each journal" };

    public ReplayCommand()
        : base("replay", "Replay the journals of the main world and all rooms, and verify the results (read-only)")
    {
        Add(_journal);
        Add(_game);
        Add(_seed);
        Add(_incident);
        Add(_match);
        Add(_json);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        if (result.GetValue(_incident) is { } evidence)
            return CheckEvidence(evidence, GameLibrary.Load(GameLibrary.Find(result.GetValue(_game))));
        if (result.GetValue(_match) is { } match)
            return CheckMatch(match, GameLibrary.Load(GameLibrary.Find(result.GetValue(_game))));
        var journals = Find(result.GetValue(_journal) ?? new CommandSettings(result.GetValue(_game)).DataFolder);
        var (failed, transactions) = (0, 0L);
        foreach (var path in journals)
        {
            try
            {
                var report = Replay(path, result);
                transactions += report.Transactions;
                failed += report is { IsEqual: true, Damage: null } ? 0 : 1;
            }
            catch (Exception e) when (e is JournalStoreException or SchemaRefusedException)
            {
                if (journals.Length == 1)
                    throw new EgregoreEnvironmentException($"{path}: {e.Message}", e);
                // A running server deletes rooms.
                if (!File.Exists(path))
                    continue;
                Console.Error.WriteLine($"error: {path}: {e.Message}");
                failed++;
            }
        }

        if (!result.GetValue(_json))
        {
            var all =
                journals.Length == 1 ? "1 journal" : $"{journals.Length} journals, of the main world and all rooms";
            var outcome = failed == 0 ? "equal" : $"{failed} DIFFERENT, damaged or unreadable";
            Console.WriteLine($"Checked {all}, {transactions} transactions: {outcome}");
        }

        return failed == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    private ReplayReport Replay(string path, ParseResult result)
    {
        using var store = new SqliteJournalStore(path, new SqliteJournalOptions { Access = JournalAccess.Read });
        var game = GameLibrary.Load(GameLibrary.Find(result.GetValue(_game)));
        var report = JournalReplay.Run(WorldDefinition.Of(game, OptionsOf(path, result)), store);
        if (result.GetValue(_json))
        {
            var line = JsonSerializer.SerializeToNode(report, CliJson.Default.ReplayReport)!;
            line["journal"] = path;
            Console.WriteLine(line.ToJsonString());
        }
        else
        {
            Print(path, report);
        }

        return report;
    }

    private static byte[] ReadFile(string path)
    {
        try
        {
            return File.ReadAllBytes(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"{path}: {e.Message}", e);
        }
    }

    /// <summary>Simulates every tick. The viewer compares each second's checksum with the recorded one.</summary>
    private static int CheckMatch(string path, Game game)
    {
        try
        {
            var file = new ReplayFile(ReadFile(path));
            var viewer = new ReplayViewer(WorldDefinition.Of(game, file.Options), file, default);
            viewer.Cache.PredictionFailed = (rule, e) => Console.Error.WriteLine($"{rule} failed: {e}");
            viewer.MoveTo(viewer.StartMs, isSeek: true);
            while (viewer.TimeMs < viewer.EndMs)
                viewer.MoveTo(viewer.TimeMs + 1_000, isSeek: false);
            Console.WriteLine($"Checked {(viewer.EndMs - viewer.StartMs) / 1_000} seconds: equal");
            return ExitCodes.Success;
        }
        catch (InvalidDataException e)
        {
            Console.Error.WriteLine($"error: {path}: {e.Message}");
            return ExitCodes.Failed;
        }
    }

    /// <summary>The server's own check of the evidence, including the player's signature.</summary>
    private static int CheckEvidence(string path, Game game)
    {
        if (WorldDefinition.Of(game).Motion is not { } rules)
            throw new EgregoreEnvironmentException($"{game.Name} has no movement to verify");
        var evidence = ReadFile(path);
        if (InputProof.Read(evidence) is not { } signed || InputProof.SignerOf(signed, RecordDevice) is not { } signer)
        {
            Console.WriteLine($"{path} has no inputs with a valid signature.");
            return ExitCodes.Failed;
        }

        Console.WriteLine($"{signer} signed these inputs. Compare their times with that of the incident.");
        var clock = new MotionClock(rules.TickRateHz);
        var inputs = new InputReader(signed.Inputs.Span, rules.InputSizeBytes, signed.LastTick);
        while (inputs.MoveNext())
        {
            var time = DateTimeOffset.FromUnixTimeMilliseconds(clock.TimeOf(inputs.Tick));
            Console.WriteLine($"{time:O}  {Convert.ToHexStringLower(inputs.Input)}");
        }

        return ExitCodes.Success;

        static bool RecordDevice(PeerId device, PeerId player)
        {
            if (device != player)
                Console.WriteLine($"This holds if {device} is a device of {player}: see `accounts show {player}`.");
            return true;
        }
    }

    private WorldOptions OptionsOf(string path, ParseResult result)
    {
        var folder = new FileInfo(path).Directory!;
        var isRoom = folder.Parent?.Name == "rooms" && !ZoneId.TryParse(folder.Name, out _);
        var options = new WorldOptions { Room = isRoom ? folder.Name : "" };
        // A room has the seed of its server: DATA/rooms/NAME.
        if (folder.Parent is { Name: "rooms", Parent: { } data } && WorldSeed.Read(folder.FullName) is null)
            folder = data;
        return (result.GetValue(_seed) ?? WorldSeed.Read(folder.FullName)) is { } seed
            ? options with
            {
                Seed = seed,
            }
            : options;
    }

    private static void Print(string path, ReplayReport report)
    {
        Console.WriteLine($"{path}: {report.Transactions} transactions run again from snapshot {report.Snapshot}");
        foreach (var mismatch in report.Mismatches)
            Console.WriteLine($"  transaction {mismatch.Transaction}, {mismatch.Reducer}: {mismatch.Reason}");
        if (report.Damage is { } damage)
            Console.WriteLine($"  damaged: {damage}");
        Console.WriteLine($"  state   {report.StateHash}");
        Console.WriteLine($"  journal {report.JournalHash}");
        Console.WriteLine(report.IsEqual ? "  equal" : $"  DIFFERENT ({report.MismatchCount} transactions)");
    }

    /// <summary>One journal, or all of a data folder.</summary>
    private static string[] Find(string path)
    {
        if (File.Exists(path))
            return [path];
        var journal = Path.Combine(path, JournalName);
        var rooms = Path.Combine(path, "rooms");
        var others = (Directory.Exists(rooms) ? Directory.GetDirectories(rooms) : [])
            .Order(StringComparer.Ordinal)
            .Select(room => Path.Combine(room, JournalName));
        return File.Exists(journal)
            ? [journal, .. others.Where(File.Exists)]
            : throw new EgregoreEnvironmentException(
                $"no journal at {path}; specify its file, or the folder given to serve --data"
            );
    }
}
