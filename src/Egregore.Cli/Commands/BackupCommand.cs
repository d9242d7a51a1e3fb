using System.CommandLine;
using Egregore.Server;
using Egregore.Server.Internal;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore backup</c>: copies a world while its server runs.</summary>
internal sealed class BackupCommand : Command
{
    private readonly Argument<string> _to = new("to") { Description = "The copy's folder; it must not exist yet" };
    private readonly Option<string?> _data = new("--data")
    {
        Description = "The server's data folder [default: the DataFolder option]",
    };

    public BackupCommand()
        : base("backup", "Copy a world with its rooms, also while its server runs")
    {
        Add(_to);
        Add(_data);
        SetAction(Run);
    }

    /// <summary>Fails if a copy is not what was asked for. The copy stays in that case.</summary>
    public static int Report(IReadOnlyList<string> problems)
    {
        foreach (var problem in problems)
            Console.Error.WriteLine($"warning: {problem}");
        return problems.Count == 0 ? ExitCodes.Success : ExitCodes.Failed;
    }

    private int Run(ParseResult result)
    {
        var from = result.GetValue(_data) ?? new CommandSettings().DataFolder;
        var to = result.GetValue(_to)!;
        var problems = WorldBackup.Copy(from, to);
        Console.WriteLine($"Copied {from} to {to}. The copy has the server's keys, so keep it private.");
        return Report(problems);
    }
}
