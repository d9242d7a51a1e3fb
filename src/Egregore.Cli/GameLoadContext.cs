using System.CommandLine;
using System.Reflection;
using System.Runtime.Loader;
using Microsoft.AspNetCore.Builder;

namespace Egregore.Cli;

/// <summary>
/// Loads a game, its modules and their native libraries from the game's folder, in the game's own versions. Only .NET,
/// ASP.NET Core, System.CommandLine and the host's engine assemblies are shared, because their types pass between the
/// game and the host.
/// </summary>
/// <param name="library">The path of the game's assembly.</param>
internal sealed class GameLoadContext(string library) : AssemblyLoadContext("game")
{
    /// <summary>
    /// A published game shares its folder with the server. <c>Egregore.targets</c> puts the game's libraries into this
    /// subfolder if the server has files of the same names.
    /// </summary>
    private const string Conflicting = "game-libraries";

    private static readonly HashSet<string> Shared = FindShared();

    private readonly AssemblyDependencyResolver _resolver = new(library);
    private readonly string _folder = Path.GetDirectoryName(library)!;

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        var file = assemblyName.Name + ".dll";
        if (Shared.Contains(file))
            return null;
        string?[] paths =
        [
            Path.Combine(_folder, Conflicting, file),
            _resolver.ResolveAssemblyToPath(assemblyName),
            Path.Combine(_folder, file),
        ];
        return Array.Find(paths, File.Exists) is { } path ? LoadFromAssemblyPath(path) : null;
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        _resolver.ResolveUnmanagedDllToPath(unmanagedDllName) is { } path ? LoadUnmanagedDllFromPath(path) : 0;

    private static HashSet<string> FindShared()
    {
        // The host's folder does not identify the host's assemblies: a published game has its modules there too.
        var hosts = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        var engine = hosts.Where(path => Path.GetFileName(path).StartsWith("Egregore.", StringComparison.Ordinal));
        var frameworks = new[] { typeof(object), typeof(WebApplication) }.SelectMany(type =>
            Directory.EnumerateFiles(Path.GetDirectoryName(type.Assembly.Location)!, "*.dll")
        );
        return
        [
            .. engine
                .Concat(frameworks)
                .Append(typeof(Command).Assembly.Location)
                .Select(path => Path.GetFileName(path)),
        ];
    }
}
