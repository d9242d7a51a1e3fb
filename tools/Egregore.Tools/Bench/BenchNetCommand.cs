using System.CommandLine;
using Egregore.Bench.Net;

namespace Egregore.Tools;

/// <summary><c>egregore bench-net</c>: a process that <c>egregore bench net</c> starts. Not for people.</summary>
internal sealed class BenchNetCommand : Command
{
    private readonly Argument<string[]> _arguments = new("arguments");

    public BenchNetCommand()
        : base("bench-net", "A server or the players of 'egregore bench net', started by it")
    {
        Hidden = true;
        Add(_arguments);
        SetAction((result, _) => NetProgram.RunAsync(result.GetValue(_arguments)!));
    }
}
