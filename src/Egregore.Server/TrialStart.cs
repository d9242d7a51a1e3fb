using Egregore.Server.Core;
using Egregore.Server.Core.Faults;
using Egregore.Server.Pages;
using Microsoft.Extensions.Configuration;

namespace Egregore.Server;

/// <summary>The steps of a server's start that depend on the game. They throw what the server would.</summary>
internal static class TrialStart
{
    /// <summary>Checks the settings, names and motion of the main world and of a room.</summary>
    public static void Define(Func<Game> create)
    {
        GameBounds.Define(create(), new ServerOptions());
        if (create() is { PlayersMax: > 0 } game)
            GameBounds.Define(game, new ServerOptions(), room: "room");
        // A record's constructor may refuse a value of a data file, and nothing else reads a secret one this early.
        var types = create().GetType().Assembly.GetTypes();
        foreach (var data in types.Where(type => type.Name.EndsWith("_Data", StringComparison.Ordinal)))
            System.Runtime.CompilerServices.RuntimeHelpers.RunClassConstructor(data.TypeHandle);
    }

    /// <summary>
    /// Opens an empty main world and its modules in a temporary folder, with the default options. It does not listen,
    /// tick or run effects.
    /// </summary>
    public static async Task OpenAsync(Game game)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-check-");
        try
        {
            var configuration = new ConfigurationBuilder().Build().GetSection(ServerOptions.SectionName);
            var builder = Host.CreateEmptyApplicationBuilder(settings: null);
            builder.Services.AddEgregore(game, new() { DataFolder = folder.FullName, Configuration = configuration });
            await using var services = builder.Services.BuildServiceProvider();
            services.GetRequiredService<GameFiles>();
            services.GetRequiredService<WorldSupervisor>().Latest.Parts.Modules.Stop();
        }
        finally
        {
            TryDelete(folder);
        }
    }

    private static void TryDelete(DirectoryInfo folder)
    {
        try
        {
            folder.Delete(recursive: true);
        }
        catch (IOException)
        {
            // Windows refuses while a module has a file open, which is no fault of the game.
        }
    }
}
