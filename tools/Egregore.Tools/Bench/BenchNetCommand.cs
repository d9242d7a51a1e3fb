using System.CommandLine;
using Egregore.Tools.Bench.Net;

namespace Egregore.Tools;

/// <summary><c>egregore bench-net</c>: a process that the area <c>net</c> or <c>play</c> starts.</summary>
internal sealed class BenchNetCommand : Command
{
    private readonly Argument<string[]> _arguments = new("arguments");

    public BenchNetCommand()
        : base("bench-net", "Internal: run a server or players for 'egregore bench'")
    {
        Hidden = true;
        Add(_arguments);
        SetAction((result, _) => NetProgram.RunAsync(result.GetValue(_arguments)!));
    }
}
