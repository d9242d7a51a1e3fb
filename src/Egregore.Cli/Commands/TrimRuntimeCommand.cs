using System.CommandLine;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore trim-runtime FROM TO</c>, a step of publishing. See <see cref="BundledTimeZones"/>.</summary>
internal sealed class TrimRuntimeCommand : Command
{
    private readonly Argument<string> _from = new("from");
    private readonly Argument<string> _to = new("to");

    public TrimRuntimeCommand()
        : base("trim-runtime", "Copy dotnet.native.wasm without its time zones")
    {
        Hidden = true;
        Add(_from);
        Add(_to);
        SetAction(result =>
        {
            var module = File.ReadAllBytes(result.GetValue(_from)!);
            BundledTimeZones.Erase(module);
            File.WriteAllBytes(result.GetValue(_to)!, module);
            return ExitCodes.Success;
        });
    }
}
