using System.Reflection;
using System.Runtime.Loader;

namespace Egregore.Cli.Dev;

/// <summary>
/// One build of a game's assembly, which can be unloaded. Its libraries stay loaded and compiled for the next build,
/// unless one of them has changed.
/// </summary>
internal sealed class GameBuild : AssemblyLoadContext, IDisposable
{
    private readonly GameLoadContext _libraries;
    private readonly string _stamp;

    /// <param name="project">The project.</param>
    /// <param name="library">A copy of the game's assembly in a folder of its own, which this class deletes.</param>
    /// <param name="previous">The build that it replaces.</param>
    public GameBuild(GameProject project, string library, GameBuild? previous)
        : base("rules", isCollectible: true)
    {
        var game = new FileInfo(project.Library);
        var others = game.Directory!.EnumerateFiles("*.dll").Where(file => file.Name != game.Name);
        _stamp = string.Join(' ', others.Select(file => $"{file.Name} {file.LastWriteTimeUtc.Ticks}").Order());
        _libraries =
            previous?._stamp == _stamp
                ? previous._libraries
                : new GameLoadContext(project.CopyOutput(hasRuntimes: true));
        Library = library;
        GameLibrary.Register(library, LoadFromAssemblyPath(library));
    }

    public string Library { get; }

    public void Dispose()
    {
        GameLibrary.Register(Library, null);
        Unload();
        GameProject.DeleteCopy(Library);
    }

    protected override Assembly? Load(AssemblyName assemblyName) => _libraries.LoadFromAssemblyName(assemblyName);
}
