using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Egregore.Cli;

/// <summary>
/// Loads a game with its own versions of the libraries that it references, whichever versions the server uses. Only
/// .NET and the engine are shared, because their types pass between the game and the server.
/// </summary>
/// <param name="folder">The folder of the game's assembly.</param>
internal sealed class GameLoadContext(string folder) : AssemblyLoadContext("game")
{
    /// <summary>
    /// A published game shares its folder with the server. <c>Egregore.targets</c> puts the game's libraries into this
    /// subfolder if the server has files of the same names.
    /// </summary>
    private const string Conflicting = "game-libraries";

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        var file = assemblyName.Name + ".dll";
        var isShared =
            File.Exists(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), file))
            || (
                file.StartsWith("Egregore.", StringComparison.Ordinal)
                && File.Exists(Path.Combine(AppContext.BaseDirectory, file))
            );
        string[] paths = [Path.Combine(folder, Conflicting, file), Path.Combine(folder, file)];
        return !isShared && Array.Find(paths, File.Exists) is { } path ? LoadFromAssemblyPath(path) : null;
    }
}
