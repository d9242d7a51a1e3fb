using System.ComponentModel;
using System.Diagnostics;
using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Cli.Export;

/// <summary>Compiles a game's client with Native AOT.</summary>
internal static class NativeBuild
{
    private const string References = "references/";

    /// <summary>These lie beside the command line's own assembly.</summary>
    private static readonly string[] Engine = "Client Client.Core Effects Game Protocol WebRtc World".Split();

    /// <summary>Returns the paths of the library, of those that it loads, and of a Windows import library.</summary>
    /// <exception cref="EgregoreEnvironmentException">The SDK is missing, or the build has failed.</exception>
    public static async Task<string[]> RunAsync(GameApi api, string runtime, CancellationToken cancel)
    {
        // Below the game's project, so that its nuget.config applies and the next export is incremental.
        var folder = Path.Combine(Path.GetDirectoryName(api.Class.Assembly.Location)!, "export", runtime);
        var project = Project(api);
        project.WriteTo(folder);
        project.Prune(folder, "");
        project.Prune(folder, References);
        await PublishAsync(folder, runtime, cancel);
        return Array.FindAll(Directory.GetFiles(Path.Combine(folder, "bin", "native")), file =>
            Path.GetExtension(file) is ".so" or ".dylib" or ".dll" or ".lib"
        );
    }

    /// <summary>The library's project file, sources and references.</summary>
    public static EngineFiles Project(GameApi api)
    {
        var files = EngineFiles.Of("library").With("abi", "");
        var source = new LibrarySource(api);
        files.AddSource("Marshalling.g.cs", source.WriteMarshalling());
        files.AddSource("GameBindings.g.cs", source.WriteBindings());
        foreach (var name in Engine.Select(name => $"Egregore.{name}.dll").Append("BouncyCastle.Cryptography.dll"))
            files[References + name] = File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, name));
        foreach (var assembly in BrowserAssembly.Collect(api.Class.Assembly, static _ => true))
            files[References + assembly.Name] = Publicize(assembly, api);
        ExportedKernels.AddTo(files, References, api.Class);
        return files;
    }

    /// <summary>Lets the bindings name the game's private records, and the classes of reducers' arguments.</summary>
    private static byte[] Publicize(BrowserAssembly assembly, GameApi api)
    {
        var hidden = api
            .Types.SelectMany(type => type.Clr.GenericTypeArguments.Append(type.Clr))
            .Where(type => !type.IsVisible && type.Module.Name == assembly.Name)
            .Select(type => (type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName!.Replace('+', '/'))
            .ToArray();
        if (hidden is [])
            return assembly.Bytes;
        return ServerCodeStripper.Rewrite(assembly.Bytes, Path.GetDirectoryName(api.Class.Assembly.Location)!, module =>
        {
            foreach (var name in hidden)
                MakePublic(module.GetType(name));
        });
    }

    private static void MakePublic(TypeDefinition type)
    {
        for (; type.IsNested; type = type.DeclaringType)
            type.IsNestedPublic = true;
        type.IsPublic = true;
    }

    private static async Task PublishAsync(string folder, string runtime, CancellationToken cancel)
    {
        string[] arguments = ["publish", "Library.csproj", "-r", runtime, "-nologo", "-v", "quiet", "-nodeReuse:false"];
        try
        {
            using var build = Process.Start(new ProcessStartInfo("dotnet", arguments) { WorkingDirectory = folder })!;
            using var stop = cancel.Register(() => build.Kill(entireProcessTree: true));
            await build.WaitForExitAsync(CancellationToken.None);
            cancel.ThrowIfCancellationRequested();
            if (build.ExitCode != 0)
            {
                throw new EgregoreEnvironmentException(
                    $"the build in {folder} has failed; see above. It needs the .NET 10 SDK and a linker (Linux: clang "
                        + "or gcc; macOS: Xcode's command line tools; Windows: Visual Studio's C++ workload), and "
                        + "cannot compile for another operating system"
                );
            }
        }
        catch (Win32Exception e)
        {
            throw new EgregoreEnvironmentException($"cannot start dotnet; put the .NET 10 SDK on PATH: {e.Message}", e);
        }
    }
}
