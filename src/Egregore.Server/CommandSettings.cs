using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Egregore.Server;

/// <summary>
/// The configuration of <c>egregore serve</c>, for other commands: <c>appsettings.json</c>,
/// <c>appsettings.ENVIRONMENT.json</c> and environment variables. Each overrides those before it.
/// </summary>
/// <remarks>It does not load the game, and validates only what is asked for.</remarks>
public sealed class CommandSettings
{
    /// <summary>The environment variable that names the game's library.</summary>
    internal const string GameVariable = "EGREGORE_GAME";

    private readonly ServerOptions _options;

    /// <summary>Reads the files beside the game's library, or else those in the folder of its project.</summary>
    /// <param name="library">Null: the game of this command line or, without one, the current folder.</param>
    /// <exception cref="EgregoreEnvironmentException">A file cannot be read.</exception>
    public CommandSettings(string? library = null)
    {
        var root = Build(Sources(library ?? Environment.GetEnvironmentVariable(GameVariable)));
        _options = new ServerOptions
        {
            Configuration = root.GetSection(ServerOptions.SectionName),
            ConfigurationRoot = root,
        };
    }

    /// <summary>The server's <see cref="ServerOptions.DataFolder"/>.</summary>
    public string DataFolder => Find(nameof(ServerOptions.DataFolder)) ?? _options.DataFolder;

    /// <summary>
    /// The server's <see cref="ServerOptions.Url"/>. If it listens on all interfaces, the host is <c>127.0.0.1</c>.
    /// </summary>
    public string Url =>
        (Find(nameof(ServerOptions.Url)) ?? _options.Url)
            .Replace("//0.0.0.0", "//127.0.0.1", StringComparison.Ordinal)
            .Replace("//[::]", "//127.0.0.1", StringComparison.Ordinal);

    /// <summary>Reads and validates a module's section, as <see cref="ModuleServices.AddModuleOptions{T}"/>.</summary>
    /// <exception cref="EgregoreEnvironmentException">A key is unknown, or a value is invalid.</exception>
    public T ReadSection<T>(string section)
        where T : class, new() => _options.ReadSection<T>(section);

    /// <summary>The files and the environment.</summary>
    internal static IConfigurationBuilder Sources(string? library)
    {
        var folder = string.IsNullOrEmpty(library) ? new DirectoryInfo(".") : new FileInfo(library).Directory!;
        var builder = new ConfigurationBuilder();
        var environment = Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT") ?? "Production";
        foreach (var name in (string[])["appsettings.json", $"appsettings.{environment}.json"])
        {
            if (FindFile(folder, name) is { } file)
                builder.AddJsonFile(file);
        }

        return builder.AddEnvironmentVariables();
    }

    /// <exception cref="EgregoreEnvironmentException">A file cannot be read.</exception>
    internal static IConfigurationRoot Build(IConfigurationBuilder sources)
    {
        try
        {
            return sources.Build();
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            var reason = e.GetBaseException() switch
            {
                // The parser counts from 0.
                JsonException { LineNumber: { } line, BytePositionInLine: var column } json =>
                    $" Line {line + 1}, column {column + 1}: {json.Message.Split(" LineNumber:")[0]}",
                var cause => cause == e ? "" : " " + cause.Message,
            };
            throw new EgregoreEnvironmentException(e.Message + reason, e);
        }
    }

    private string? Find(string option) => _options.Configuration![option] is { Length: > 0 } value ? value : null;

    /// <summary>Looks in a folder, and then in the folder of the project that contains it.</summary>
    private static string? FindFile(DirectoryInfo own, string name)
    {
        var project = own;
        while (project is not null && !HasProject(project))
            project = project.Parent;
        return Array.Find(
            [Path.Combine(own.FullName, name), Path.Combine((project ?? own).FullName, name)],
            File.Exists
        );

        static bool HasProject(DirectoryInfo folder) =>
            folder.Exists && folder.EnumerateFiles("*.csproj", new EnumerationOptions()).Any();
    }
}
