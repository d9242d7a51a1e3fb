using System.CommandLine;
using Egregore.Tools.Bench.Work;

namespace Egregore.Tools;

/// <summary>
/// <c>egregore bench-helpers</c>: an internal command that runs the helpers for <c>egregore bench work</c>.
/// </summary>
internal sealed class BenchHelpersCommand : Command
{
    private readonly Argument<string> _url = new("url");
    private readonly Argument<int> _count = new("count");
    private readonly Argument<int> _slots = new("slots");
    private readonly Argument<ulong> _fuel = new("fuel");

    public BenchHelpersCommand()
        : base("bench-helpers", "Internal: run the helpers for 'egregore bench work'")
    {
        Hidden = true;
        Add(_url);
        Add(_count);
        Add(_slots);
        Add(_fuel);
        SetAction(
            (result, _) =>
                HelperProgram.RunAsync(
                    new Uri(result.GetValue(_url)!),
                    result.GetValue(_count),
                    result.GetValue(_slots),
                    result.GetValue(_fuel)
                )
        );
    }
}
