using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore restore</c>: rewinds a data folder or a cluster, or creates a folder from a backup.</summary>
internal sealed class RestoreCommand : Command
{
    private readonly Argument<string> _from = new("from")
    {
        Description =
            "The copy's folder, or any data folder; with --cluster, the database into which you have loaded a backup",
    };
    private readonly Option<string?> _data = new("--data")
    {
        Description = "The data folder of the stopped server, or a new one [default: the DataFolder option]",
    };
    private readonly Option<DateTimeOffset?> _until = new("--until")
    {
        Description = "Restore up to this time, such as \"2030-12-24 18:00\" (this machine's time)",
    };
    private readonly Option<bool> _dropRooms = new("--drop-rooms")
    {
        Description = "With --until: discard the rooms that cannot be rolled back and have changed shared tables since",
    };

    private readonly Option<string?> _cluster = new("--cluster")
    {
        Description = "The PostgreSQL database of a cluster whose nodes are stopped",
    };
    private readonly Option<string?> _game = new("--game")
    {
        Description = "With --cluster: the game's library" + GameLibrary.DefaultHelp,
    };

    public RestoreCommand()
        : base("restore", "Return the game to a backup or a point in time; bans, accounts and the ledger stay")
    {
        Add(_from);
        Add(_data);
        Add(_until);
        Add(_dropRooms);
        Add(_cluster);
        Add(_game);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var from = result.GetValue(_from)!;
        var report = result.GetValue(_cluster) is { } database
            ? new RestoreReport(await RestorerOf(result).RestoreAsync(from, database, cancel), Problems: [])
            : WorldRestore.Run(
                from,
                result.GetValue(_data) ?? new CommandSettings().DataFolder,
                result.GetValue(_until),
                result.GetValue(_dropRooms)
            );
        foreach (var sentence in report.Summary)
            Console.WriteLine(sentence);
        return BackupCommand.Report(report.Problems);
    }

    private IDatabaseRestorer RestorerOf(ParseResult result)
    {
        if (result.GetValue(_until) is not null || result.GetValue(_data) is not null)
        {
            throw new EgregoreEnvironmentException(
                "--cluster takes neither --data nor --until; PostgreSQL's point-in-time recovery makes such a backup"
            );
        }

        var game = GameLibrary.Load(GameLibrary.Find(result.GetValue(_game)));
        return ServerModules.Of(game).OfType<IDatabaseRestorer>().FirstOrDefault()
            ?? throw new EgregoreEnvironmentException("--cluster needs the package Egregore.Cluster");
    }
}
