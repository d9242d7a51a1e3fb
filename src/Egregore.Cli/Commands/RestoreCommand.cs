using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore restore</c>: rewinds a data folder, or creates one from a backup.</summary>
internal sealed class RestoreCommand : Command
{
    private readonly Argument<string> _from = new("from") { Description = "The copy's folder, or any data folder" };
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

    public RestoreCommand()
        : base("restore", "Return the game to a backup or a point in time; bans, accounts and the ledger stay")
    {
        Add(_from);
        Add(_data);
        Add(_until);
        Add(_dropRooms);
        SetAction(result =>
        {
            var report = WorldRestore.Run(
                result.GetValue(_from)!,
                result.GetValue(_data) ?? new CommandSettings().DataFolder,
                result.GetValue(_until),
                result.GetValue(_dropRooms)
            );
            foreach (var sentence in report.Summary)
                Console.WriteLine(sentence);
            return BackupCommand.Report(report.Problems);
        });
    }
}
