using System.Runtime.Loader;
using Egregore.Internal;
using Egregore.World;

namespace Egregore.Cli.Export;

/// <summary>
/// What an exported client needs to run kernels, such as that of physics. Browsers run them themselves, so none of the
/// game's assemblies refers to it.
/// </summary>
internal static class ExportedKernels
{
    private static readonly string[] Assemblies = ["Egregore.Sandbox", "Egregore.Kernels"];

    /// <summary>Adds the assemblies, and a project file that gets Wasmtime, if the game needs them.</summary>
    public static void AddTo(EngineFiles files, string folder, Type game)
    {
        if (!HasKernels(game, room: "") && !HasKernels(game, room: "any"))
            return;
        var context = AssemblyLoadContext.GetLoadContext(game.Assembly)!;
        foreach (var name in Assemblies)
            files[$"{folder}{name}.dll"] = File.ReadAllBytes(context.LoadFromAssemblyName(new(name)).Location);
        var version = context.LoadFromAssemblyName(new("Wasmtime.Dotnet")).GetName().Version;
        files.AddSource(
            folder + "Wasmtime.props",
            $"""
            <Project>
              <ItemGroup>
                <PackageReference Include="Wasmtime" Version="{version}" />
              </ItemGroup>
            </Project>
            """
        );
    }

    private static bool HasKernels(Type game, string room) =>
        WorldDefinition.Of((Game)Activator.CreateInstance(game)!, new() { Room = room }).ClientKernels.Count > 0;
}
