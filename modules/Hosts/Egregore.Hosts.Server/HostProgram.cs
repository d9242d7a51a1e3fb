using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using System.Text.Json.Nodes;
using Egregore.Server.Pages;

namespace Egregore.Hosts.Server;

/// <summary>The .NET program with which a browser hosts a room: the server's core, and all rules.</summary>
internal static class HostProgram
{
    private const string Worker = "Egregore.Hosts.Worker";
    private const string ConfigStart = "/*json-start*/";
    private const string ConfigEnd = "/*json-end*/";

    /// <summary>Its assemblies, without those of .NET.</summary>
    public static List<BrowserAssembly> Collect(Game game)
    {
        var context = AssemblyLoadContext.GetLoadContext(typeof(HostProgram).Assembly)!;
        List<Assembly> engine = [context.LoadFromAssemblyName(new(Worker))];
        for (var i = 0; i < engine.Count; i++)
        {
            var used = engine[i].GetReferencedAssemblies().Where(name => name.Name!.Split('.') is ["Egregore", ..]);
            engine.AddRange([.. used.Select(context.LoadFromAssemblyName).Except(engine)]);
        }

        return
        [
            .. HostAssemblies
                .Collect(game.GetType().Assembly)
                .Concat(engine.Select(assembly => new BrowserAssembly(assembly.Location)))
                .DistinctBy(file => file.Name),
        ];
    }

    /// <summary>Edits the list of files in a <c>dotnet.js</c>, for a folder within that of the client.</summary>
    /// <param name="loader">The loader of the published program, or else that of the generic client.</param>
    /// <param name="added">Assemblies in the host's folder. Each replaces the loader's own copy.</param>
    /// <param name="isOwn">Whether the host's folder has a file of the loader. The client's has the others.</param>
    public static byte[] WriteLoader(byte[] loader, List<BrowserAssembly> added, Func<string, bool> isOwn)
    {
        var parts = Encoding.UTF8.GetString(loader).Split([ConfigStart, ConfigEnd], StringSplitOptions.None);
        var config = JsonNode.Parse(parts[1])!;
        var resources = config["resources"]!.AsObject();
        foreach (var file in resources.Select(kind => kind.Value).OfType<JsonArray>().SelectMany(files => files))
        {
            if (!isOwn((string)file!["name"]!))
                file["name"] = $"../{file["name"]}";
            // With force-cache, a proxy's error page would answer for a file even after a reload.
            file["cache"] = "default";
        }

        var assemblies = resources["assembly"]!.AsArray();
        foreach (var file in added)
        {
            assemblies.RemoveAll(own => (string?)own!["virtualPath"] == file.AssemblyName + ".wasm");
            assemblies.Add(
                new JsonObject
                {
                    ["name"] = file.Name,
                    ["virtualPath"] = file.Name,
                    ["cache"] = "no-cache",
                }
            );
        }

        var switches = config["runtimeConfig"]!["runtimeOptions"]!["configProperties"]!;
        switches["System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault"] = true;
        return Encoding.UTF8.GetBytes(parts[0] + ConfigStart + config.ToJsonString() + ConfigEnd + parts[2]);
    }
}
