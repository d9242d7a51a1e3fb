using System.Collections.Concurrent;
using System.Reflection;
using Egregore.Server;

namespace Egregore.Cli;

/// <summary>Finds and loads a game's class library, and the pages beside it.</summary>
internal static class GameLibrary
{
    /// <summary>The environment variable that names the default game library.</summary>
    public const string Variable = CommandSettings.GameVariable;

    /// <summary>The end of the help for an argument that names a library.</summary>
    public const string DefaultHelp = $" [default: the game of the project or published folder, or {Variable}]";

    /// <summary>Beside a published server, this file has the name of its game's library.</summary>
    public const string PublishedFile = "egregore.game";

    /// <summary>Beside a built library, a file with its name and this extension has the path of its pages.</summary>
    private const string PagesExtension = ".pages";

    private static readonly ConcurrentDictionary<string, Assembly> Loaded = new(StringComparer.Ordinal);

    /// <summary>The library from the command line, or else from the environment.</summary>
    /// <exception cref="EgregoreEnvironmentException">Neither names one.</exception>
    public static string Find(string? argument) =>
        argument
        ?? (
            Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } usual
                ? usual
                : throw new EgregoreEnvironmentException(
                    $"which game? Specify its library, such as bin/Release/net11.0/MyGame.dll, or set {Variable} to it"
                )
        );

    /// <summary>The library that was published with this server, unless the environment names one; else null.</summary>
    public static string? FindPublished()
    {
        var file = Path.Combine(AppContext.BaseDirectory, PublishedFile);
        return string.IsNullOrEmpty(Environment.GetEnvironmentVariable(Variable)) && File.Exists(file)
            ? Path.Combine(AppContext.BaseDirectory, File.ReadAllText(file).Trim())
            : null;
    }

    /// <summary>Makes <see cref="Load"/> use an assembly for a path; null undoes that.</summary>
    public static void Register(string path, Assembly? assembly)
    {
        if (assembly is null)
            Loaded.TryRemove(path, out _);
        else
            Loaded[path] = assembly;
    }

    /// <summary>Loads the library and creates its game.</summary>
    /// <exception cref="EgregoreEnvironmentException">
    /// The library is missing or has no game. The message says what to do.
    /// </exception>
    public static Game Load(string path) =>
        GamesIn(path) switch
        {
            [var game] => Construct(game),
            [] => throw new EgregoreEnvironmentException(
                $"{path} has no game: a public class derived from Egregore.Game"
            ),
            var games => throw new EgregoreEnvironmentException(
                $"{path} has {games.Length} games ({string.Join(", ", games.Select(game => game.Name))}); give each a "
                    + "library of its own"
            ),
        };

    /// <exception cref="EgregoreEnvironmentException">The library is missing, or cannot be loaded.</exception>
    public static Type[] GamesIn(string path)
    {
        path = Path.GetFullPath(path);
        if (!File.Exists(path))
            throw new EgregoreEnvironmentException($"{path} does not exist; build the game first: dotnet build");
        try
        {
            return
            [
                .. Loaded
                    .GetOrAdd(path, file => new GameLoadContext(file).LoadFromAssemblyPath(file))
                    .GetExportedTypes()
                    .Where(type => type.IsSubclassOf(typeof(Game)) && !type.IsAbstract),
            ];
        }
        catch (Exception e) when (e is BadImageFormatException or FileLoadException or FileNotFoundException)
        {
            throw new EgregoreEnvironmentException($"{path} cannot be loaded: {e.Message}", e);
        }
    }

    /// <exception cref="EgregoreEnvironmentException">The constructor is missing, or has failed.</exception>
    public static Game Construct(Type game)
    {
        var constructor = game.GetConstructor([])
            ?? throw new EgregoreEnvironmentException($"{game.Name} needs a public constructor without parameters");
        try
        {
            return (Game)constructor.Invoke(null);
        }
        catch (TargetInvocationException e)
        {
            throw new EgregoreEnvironmentException($"the constructor of {game.Name} failed: {e.InnerException}", e);
        }
    }

    /// <summary>
    /// The <c>wwwroot</c> beside the library, or beside the project that it was built from; empty if there is none.
    /// </summary>
    public static string FindPages(string path)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path));
        // `dotnet build -o` puts the library outside its project.
        var note = Path.ChangeExtension(path, PagesExtension);
        var built = File.Exists(note) ? File.ReadAllText(note).Trim() : null;
        if (Directory.Exists(built) && !Directory.Exists(Path.Join(folder, "wwwroot")))
            return built;
        while (folder is not null)
        {
            var pages = Path.Combine(folder, "wwwroot");
            if (Directory.Exists(pages))
                return pages;
            folder = Directory.EnumerateFiles(folder, "*.csproj").Any() ? null : Path.GetDirectoryName(folder);
        }

        return "";
    }
}
