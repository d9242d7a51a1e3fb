using Egregore.Lend.Tests;
using Egregore.Server.Tests;
using Egregore.Storage.KillTarget;

// Tests that need a process to confine or to kill start this assembly, and name the program in the first argument.
switch (args)
{
    case [nameof(HostileProgram), var port, var secret]:
        HostileProgram.Run(int.Parse(port), secret);
        break;
    case [nameof(CounterProgram), var path, var session, var request]:
        await CounterProgram.RunAsync(path, ulong.Parse(session), uint.Parse(request));
        break;
    case [nameof(FailingHost)]:
        await FailingHost.RunAsync();
        break;
    default:
        throw new ArgumentException("Run these tests with dotnet test.");
}
