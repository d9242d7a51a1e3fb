using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore restore</c>: creates a data folder from a backup.</summary>
internal sealed class RestoreCommand : Command
{
    private readonly Argument<string> _from = new("from") { Description = "The copy's folder, or any data folder" };
    private readonly Option<string?> _data = new("--data")
    {
        Description = "The new data folder; it must not exist yet [default: the DataFolder option]",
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
        : base("restore", "Create a data folder from a backup, optionally as of a point in time")
    {
        Add(_from);
        Add(_data);
        Add(_until);
        Add(_dropRooms);
        SetAction(result =>
            BackupCommand.Report(
                WorldBackup.Copy(
                    result.GetValue(_from)!,
                    result.GetValue(_data) ?? new CommandSettings().DataFolder,
                    result.GetValue(_until),
                    result.GetValue(_dropRooms)
                )
            )
        );
    }
}
