using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Cli.Export;

/// <summary>Compiles a game's client with Native AOT.</summary>
internal static class NativeBuild
{
    private const string References = "references/";

    private const string Needs =
        "a linker (Linux: clang or gcc; macOS: Xcode's command line tools; Windows: Visual Studio's C++ workload), and "
        + "cannot compile for another operating system";

    /// <summary>These lie beside the command line's own assembly.</summary>
    private static readonly string[] Engine = "Client Client.Core Effects Game Protocol WebRtc World".Split();

    /// <summary>Returns the paths of the library, of those that it loads, and of a Windows import library.</summary>
    /// <exception cref="EgregoreEnvironmentException">The SDK is missing, or the build has failed.</exception>
    public static async Task<string[]> RunAsync(GameApi api, string runtime, CancellationToken cancel)
    {
        var folder = ExportBuild.FolderFor(api.Class, runtime);
        var project = Project(api);
        project.WriteTo(folder);
        project.Prune(folder, "");
        project.Prune(folder, References);
        await ExportBuild.RunAsync(folder, ["publish", "Library.csproj", "-r", runtime], Needs, cancel);
        return Array.FindAll(Directory.GetFiles(Path.Combine(folder, "bin", "native")), file =>
            Path.GetExtension(file) is ".so" or ".dylib" or ".dll" or ".lib"
        );
    }

    /// <summary>The library's project file, sources and references.</summary>
    public static EngineFiles Project(GameApi api)
    {
        var files = EngineFiles.Of("library");
        files.AddSource("Marshalling.g.cs", MarshallingSource.Write(api));
        files.AddSource("GameBindings.g.cs", new LibrarySource(api).WriteBindings());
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
}
