using Egregore.Cli;
using Egregore.Tools;

return await EgregoreCli.RunAsync(
    args,
    SpeedHack.CreateCommand(),
    new SimulateCommand(),
    new BenchCommand(),
    new BenchHelpersCommand(),
    new BenchNetCommand(),
    new WasmCommand()
);
