using System.Reflection;
using System.Runtime.Loader;
using Egregore.Modules;
using Egregore.World;
using Mono.Cecil;

namespace Egregore.Server.Pages;

/// <summary>What a browser needs to host a game's rooms, besides the server's core.</summary>
internal static class HostAssemblies
{
    private const string PhysicsModule = "Egregore.Physics.PhysicsModule";
    private const string PhysicsPath = "/modules/physics/physics.wasm";
    private const string PhysicsResource = "kernels/physics.wasm";

    private static readonly string[] NotSent =
    [
        .. BrowserAssembly.NotSent,
        "Egregore.Helpers",
        "Microsoft.AspNetCore.OpenApi",
        "Microsoft.OpenApi",
        "Wasmtime.Dotnet",
    ];

    /// <summary>The paths of the kernels. A host also steps the bodies that clients only draw.</summary>
    public static string[] KernelsOf(WorldDefinition world) =>
        world.Modules.Any(module => module.GetType().FullName == PhysicsModule)
            ? [.. world.ClientKernels.Keys.Union([PhysicsPath])]
            : [.. world.ClientKernels.Keys];

    /// <summary>
    /// The game without its secrets, its libraries, and the assemblies that a <see cref="DeviceServiceAttribute"/> in
    /// any of them names.
    /// </summary>
    public static List<BrowserAssembly> Collect(Assembly game)
    {
        var rules = BrowserAssembly.StripRules(game, Secrecy.OfHost);
        List<Assembly> found = [game];
        List<BrowserAssembly> copies = [];
        for (var i = 0; i < found.Count; i++)
        {
            var folder = Path.GetDirectoryName(found[i].Location)!;
            var image = rules.GetValueOrDefault(found[i])?.Bytes ?? File.ReadAllBytes(found[i].Location);
            if (i > 0 && BrowserAssembly.IsOfEngine(found[i].GetName()))
            {
                image = ServerCodeStripper.Rewrite(image, folder, RemoveServerPart);
                (image, _) = ServerCodeStripper.DropUnusedReferences(image, folder);
            }
            copies.Add(BrowserAssembly.ForHost(found[i], image, isGame: i == 0));
            using var module = ModuleDefinition.ReadModule(new MemoryStream(image));
            foreach (var name in module.AssemblyReferences.Select(one => one.Name).Concat(DevicePartsOf(module)))
            {
                if (Find(game, name, folder) is { } assembly && !found.Contains(assembly))
                    found.Add(assembly);
            }
        }

        return copies;
    }

    private static Assembly? Find(Assembly game, string name, string folder)
    {
        // The server may bring a module's assemblies itself.
        var isPresent = Has(folder) || (BrowserAssembly.IsOfEngine(new(name)) && Has(AppContext.BaseDirectory));
        return isPresent && !NotSent.Contains(name) && BrowserFramework.PathOf(name) is null
            ? AssemblyLoadContext.GetLoadContext(game)!.LoadFromAssemblyName(new(name))
            : null;

        bool Has(string place) => File.Exists(Path.Combine(place, name + ".dll"));
    }

    private static IEnumerable<string> DevicePartsOf(ModuleDefinition module) =>
        module
            .GetTypes()
            .SelectMany(type => type.CustomAttributes)
            .Where(attribute => attribute.AttributeType.FullName == typeof(DeviceServiceAttribute).FullName)
            .SelectMany(attribute => ((string)attribute.ConstructorArguments[0].Value).Split(',').Skip(1).Take(1))
            .Select(name => name.Trim());

    /// <summary>The module's pages and the physics kernel are files of their own, which clients share.</summary>
    private static void RemoveServerPart(ModuleDefinition module)
    {
        foreach (var type in module.Types.Where(type => type.BaseType?.Name == nameof(ServerModule)).ToArray())
            module.Types.Remove(type);
        for (var i = 0; i < module.Resources.Count; i++)
        {
            var resource = module.Resources[i];
            if (resource.Name == PhysicsResource || resource.Name.StartsWith("wwwroot/", StringComparison.Ordinal))
                module.Resources[i] = new EmbeddedResource(resource.Name, resource.Attributes, []);
        }
    }
}
