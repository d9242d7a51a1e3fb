using System.CommandLine;
using Egregore;
using Egregore.Cli;
using Egregore.Cli.Commands;
using Egregore.Cli.Lend;
using Egregore.Modules;

[assembly: ServerModule(typeof(Egregore.Helpers.HelpersServer))]

// A worker of `egregore lend`: it speaks frames, and starts without the commands for people.
if (args is [LendWorker.Command, .. var workerArguments])
    return LendWorker.Run(workerArguments);

var root = new RootCommand("Egregore: online worlds on a small server of truth and a mesh of players")
{
    new ServeCommand(),
    new BotsCommand(),
    new LendCommand(),
    new SimulateCommand(),
    new BenchCommand(),
    new BenchHelpersCommand(),
    new BenchRtcPeerCommand(),
    new BackupCommand(),
    new RestoreCommand(),
    new ReplayCommand(),
    new SchemaCommand(),
    new TypesCommand(),
    new WasmCommand(),
    new ContentCommand(),
    new DoctorCommand(),
};
var parsed = root.Parse(args);
if (parsed.Errors.Count > 0 && args.Length > 0)
{
    foreach (var error in parsed.Errors)
        Console.Error.WriteLine($"error: {error.Message}");
    var command = root.Subcommands.FirstOrDefault(known => known.Name == args[0]);
    Console.Error.WriteLine($"see: egregore {(command is null ? "" : command.Name + " ")}--help");
    return ExitCodes.Usage;
}

try
{
    return await parsed.InvokeAsync(
        new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            // As long as ASP.NET Core gives a server to end in. After two seconds, the default, many rooms are still
            // being written.
            ProcessTerminationTimeout = TimeSpan.FromSeconds(30),
        }
    );
}
catch (Exception e) when (e is EgregoreEnvironmentException or DllNotFoundException)
{
    Console.Error.WriteLine($"error: {e.Message}");
    return ExitCodes.Environment;
}
catch (OperationCanceledException)
{
    return ExitCodes.Cancelled;
}
