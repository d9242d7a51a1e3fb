using Egregore.Cli;
using Egregore.Tools;

return await EgregoreCli.RunAsync(
    args,
    CheatingBots.CreateCommand(),
    new SimulateCommand(),
    new BenchCommand(),
    new BenchHelpersCommand(),
    new BenchNetCommand(),
    new WasmCommand()
);
