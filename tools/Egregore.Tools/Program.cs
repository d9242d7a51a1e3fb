using Egregore.Cli;
using Egregore.Tools;

return await EgregoreCli.RunAsync(
    args,
    CheatingBot.CreateCommand(),
    new SimulateCommand(),
    new BenchCommand(),
    new BenchHelpersCommand(),
    new BenchRtcPeerCommand(),
    new WasmCommand()
);
