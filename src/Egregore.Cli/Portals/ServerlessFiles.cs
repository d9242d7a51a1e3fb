using System.Text.Json.Nodes;
using Egregore.Cli.Commands;
using Egregore.Server;
using Egregore.Server.Pages;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Cli.Portals;

/// <summary>Completes a <see cref="StaticSite"/> with the files that the game's server would send.</summary>
internal sealed class ServerlessFiles : IDisposable
{
    private readonly ServiceProvider _services;
    private readonly PageFiles _files;
    private readonly IHostFiles _hosts;

    /// <param name="library">The game's library, built or published.</param>
    /// <param name="pages">The game's folder of pages.</param>
    /// <param name="relays">They override the configured ones.</param>
    /// <exception cref="EgregoreEnvironmentException">The game needs a server, or a setting is invalid.</exception>
    public ServerlessFiles(string library, string pages, string[] relays)
    {
        var game = GameLibrary.Load(library);
        var modules = ServerModules.Of(game);
        var settings = relays.Select((relay, index) => $"Hosts:Relays:{index}={relay}");
        var options = ServerOptions.Read(ServeConfiguration.Build(library, [], settings), modules, pages);
        options = options with { Cdn = "", Seed = ServeCommand.SeedOf(options) ?? WorldSeed.Default };
        var services = new ServiceCollection().AddEgregore(game, options);
        _services = services.BuildServiceProvider();
        _files = _services.GetRequiredService<PageFiles>();
        _hosts = _files.Hosts
            ?? throw new EgregoreEnvironmentException(
                $"{game.Name} needs a server: name its address (--server, or EgregoreServer). To let players host it "
                    + "instead, run in its folder: dotnet add package Egregore.Hosts"
            );
    }

    /// <summary>Adds the files that a folder lacks, and returns a warning or null.</summary>
    public string? AddTo(string folder)
    {
        foreach (var path in _hosts.ListPaths().Where(path => !File.Exists(folder + path)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(folder + path)!);
            var bytes = _files.Read(path) ?? throw new IOException($"the game lacks {path}: publish it again");
            File.WriteAllBytes(folder + path, bytes);
        }

        var description = JsonNode.Parse(_files.Read(GameFiles.Description))!;
        var hosts = description["hosts"]!;
        hosts["server"] = false;
        File.WriteAllText(folder + GameFiles.Description, description.ToJsonString());
        // Without it, GitHub Pages leaves out the folder _egregore.
        File.WriteAllText(Path.Combine(folder, ".nojekyll"), "");
        if (hosts["relays"] is JsonArray { Count: 0 })
            return "friends cannot meet without a relay: set Egregore:Hosts:Relays in appsettings.json";
        return hosts["iceServers"] is JsonArray { Count: 0 }
            ? "friends in different networks need a STUN server: set Egregore:Hosts:IceServers in appsettings.json"
            : null;
    }

    public void Dispose() => _services.Dispose();
}
