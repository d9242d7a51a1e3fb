using System.CommandLine;
using System.Runtime.CompilerServices;
using Egregore.Content.Kernels;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Sandbox.Wasm;
using Egregore.Server;

namespace Egregore.Content.Server;

/// <summary><c>egregore content try</c>: runs a generator or a validator kernel.</summary>
internal sealed class ContentTryCommand : Command
{
    private readonly Argument<string> _file = new("file") { Description = "The module (.wasm), metered or not" };
    private readonly Option<bool> _isRule = new("--rule")
    {
        Description = "The module is a validator, not a generator",
    };
    private readonly Option<int> _count = new("--count")
    {
        Description = "The number of assets of each kind",
        DefaultValueFactory = _ => 3,
    };

    public ContentTryCommand()
        : base("try", "Run a generator or a validator kernel, and print its results")
    {
        Add(_file);
        Add(_isRule);
        Add(_count);
        SetAction(result =>
        {
            try
            {
                return Run(result);
            }
            // The package does not depend on the sandbox, because only this command needs it.
            catch (FileNotFoundException e)
            {
                throw new EgregoreEnvironmentException(
                    "content try needs the WebAssembly sandbox. In the game's folder, run: "
                        + "dotnet add package Egregore.Helpers",
                    e
                );
            }
        });
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private int Run(ParseResult result)
    {
        using var sandbox = new KernelSandbox(null, TimeProvider.System);
        KernelHash kernel;
        try
        {
            var bytes = File.ReadAllBytes(result.GetValue(_file)!);
            var metered = Meter.IsMetered(bytes) ? bytes : KernelModule.Meter(bytes);
            kernel = KernelHash.Of(metered);
            sandbox.Load(kernel, metered);
        }
        catch (KernelRefusedException e)
        {
            Console.Error.WriteLine($"error: {e.Message}");
            return ExitCodes.Failed;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new EgregoreEnvironmentException($"{result.GetValue(_file)}: {e.Message}", e);
        }

        var hasFailed = false;
        for (var kind = AssetDataType.Character; kind <= AssetDataType.Dialog; kind++)
        {
            for (var i = 0; i < result.GetValue(_count); i++)
            {
                var recipe = new Recipe(kind, (ulong)i * 0x9E3779B97F4A7C15)
                {
                    Theme = ContentGenerator.Themes[i % ContentGenerator.Themes.Length],
                    Level = 1 + (i % Recipe.LevelMax),
                };
                var isRule = result.GetValue(_isRule);
                var generated = isRule ? ContentGenerator.Make(recipe) : null;
                var input = generated?.ToArray() ?? ContentKernel.InputOf(recipe);
                var run = sandbox.Run(kernel, [], input, (ulong)ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
                var problem =
                    run.Fault != WorkFault.None ? $"it failed: {run.Text}"
                    : isRule ? ContentKernel.ReadVerdict(run.Output)
                    : run.Output.Length == 0 ? null
                    : ContentKernel.ReadAsset(new(StandardContent.All, new()), input, run.Output, out generated);
                hasFailed |= problem is not null && !isRule;
                var name = generated is null ? "nothing" : ContentTexts.Of(generated).FirstOrDefault().Text ?? "a map";
                Console.WriteLine($"{kind, -10} {name, -40} {run.Fuel, 10:N0} fuel  {problem}");
            }
        }

        return hasFailed ? ExitCodes.Failed : ExitCodes.Success;
    }
}
