using System.CommandLine;
using Egregore.Cli.Aot;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore prepare-aot</c>, a step of publishing between trimming and compiling.</summary>
internal sealed class PrepareAotCommand : Command
{
    private readonly Argument<string> _folder = new("folder");
    private readonly Argument<string> _profile = new("profile");
    private readonly Argument<string[]> _interpreted = new("interpreted") { Arity = ArgumentArity.ZeroOrMore };

    public PrepareAotCommand()
        : base("prepare-aot", "Prepare a trimmed program for Mono's compiler, and list its generic instances")
    {
        Hidden = true;
        Add(_folder);
        Add(_profile);
        Add(_interpreted);
        SetAction(result =>
        {
            using var program = new TrimmedProgram(result.GetValue(_folder)!);
            var modules = program.ReadOwnModules();
            var compiled = modules.ExceptBy(result.GetValue(_interpreted)!, module => module.Assembly.Name.Name);
            MibcProfile.Write(
                HiddenInstances.Find(compiled.SelectMany(module => module.GetTypes())),
                result.GetValue(_profile)!
            );
            foreach (var module in modules.Where(OptionalStructs.MakeRequired))
                program.Save(module);
            return ExitCodes.Success;
        });
    }
}
