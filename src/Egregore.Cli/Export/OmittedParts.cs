using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using Egregore.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;
using Mono.Cecil;
using Module = Egregore.Module;

namespace Egregore.Cli.Export;

/// <summary>What a game's pages have and its Unity package lacks.</summary>
internal static class OmittedParts
{
    private const string Scripts = "wwwroot/";

    /// <summary>A sentence for each module with a client part that is left out, and for each kernel.</summary>
    public static IEnumerable<string> Of(Game game) =>
        game.ActiveModules.Select(Describe).OfType<string>().Concat(KernelsOf(game.GetType()));

    private static string? Describe(Module module)
    {
        var parts = (HasScripts(module), NeedsJit(module)) switch
        {
            (true, true) => "its scripts for pages, and its client part in C#",
            (true, false) => "its scripts for pages",
            (false, true) => "its client part in C#",
            _ => null,
        };
        return parts is null ? null : $"Left out of the module {module.Name}: {parts}. Its tables and reducers work.";
    }

    /// <summary>The assembly of a module's server part embeds them.</summary>
    private static bool HasScripts(Module module)
    {
        var context = AssemblyLoadContext.GetLoadContext(module.GetType().Assembly)!;
        return module
            .GetType()
            .GetCustomAttributes<ServerModuleAttribute>()
            .Select(server => Type.GetType(server.TypeName, context.LoadFromAssemblyName, null, throwOnError: true)!)
            .SelectMany(server => server.Assembly.GetManifestResourceNames())
            .Any(name => name.StartsWith(Scripts, StringComparison.Ordinal) && Path.GetExtension(name) == ".js");
    }

    /// <summary>In a Unity package, <see cref="RuntimeFeature.IsDynamicCodeSupported"/> is false.</summary>
    private static bool NeedsJit(Module module)
    {
        var create = module.GetType().GetMethod(nameof(Module.CreateClient))!;
        using var assembly = ModuleDefinition.ReadModule(create.Module.Assembly.Location);
        var code = ((MethodDefinition)assembly.LookupToken(create.MetadataToken)).Body.Instructions;
        return code.Any(one => one.Operand is MethodReference { Name: "get_IsDynamicCodeSupported" });
    }

    private static IEnumerable<string> KernelsOf(Type game) =>
        from room in (string[])["", "any"]
        from kernel in WorldDefinition.Of((Game)Activator.CreateInstance(game)!, new() { Room = room }).ClientKernels
        group kernel.Value.LevelWithout by kernel.Key into kernel
        let predicted = kernel.Max() == PredictionLevel.Own ? "only its own players" : "nothing"
        select $"Left out, except for WebGL: the kernel {kernel.Key}. The client then predicts {predicted}.";
}
