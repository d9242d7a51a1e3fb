using System.Collections.ObjectModel;
using System.Reflection;
using System.Runtime.Loader;
using Egregore.Modules;
using Egregore.Server.Core;

namespace Egregore.Server;

/// <summary>The <see cref="ServerModule"/>s of one server.</summary>
public sealed class ServerModules : ReadOnlyCollection<ServerModule>
{
    private ServerModules(IList<ServerModule> modules)
        : base(modules) { }

    /// <summary>
    /// Creates one instance of each class that a <see cref="ServerModuleAttribute"/> names: on the application's
    /// assembly, on the game's assembly, or on one of the game's modules.
    /// </summary>
    /// <param name="game">Null: only the application's modules.</param>
    /// <exception cref="EgregoreEnvironmentException">A class is missing, or cannot be created.</exception>
    public static ServerModules Of(Game? game)
    {
        var modules = new List<ServerModule>();
        foreach (var assembly in new[] { Assembly.GetEntryAssembly(), game?.GetType().Assembly }.OfType<Assembly>())
            Add(assembly.GetCustomAttributes<ServerModuleAttribute>(), assembly);
        foreach (var type in (game?.Modules ?? []).OfType<Module>().Select(module => module.GetType()))
            Add(type.GetCustomAttributes<ServerModuleAttribute>(), type.Assembly);
        modules.ForEach(module => module.Game = game);
        return new ServerModules(modules);

        void Add(IEnumerable<ServerModuleAttribute> attributes, Assembly declarer)
        {
            foreach (var attribute in attributes)
            {
                var type = Load(attribute.TypeName, declarer);
                if (!modules.Exists(module => module.GetType().FullName == type.FullName))
                    modules.Add((ServerModule)Activator.CreateInstance(type)!);
            }
        }
    }

    internal HostReport[] Reports(IServiceProvider services) =>
        [
            .. this.Select(module => new HostReport(module.Name, (players, nowMs) =>
                module.Report(services, players, nowMs)
            )),
        ];

    private static Type Load(string name, Assembly declarer)
    {
        var needs = $"{declarer.GetName().Name} needs the server module {name}";
        try
        {
            var context = AssemblyLoadContext.GetLoadContext(declarer)!;
            var type = Type.GetType(name, context.LoadFromAssemblyName, typeResolver: null, throwOnError: true)!;
            return type.IsSubclassOf(typeof(ServerModule)) && !type.IsAbstract && type.GetConstructor([]) is not null
                ? type
                : throw new EgregoreEnvironmentException(
                    $"{needs}, which must derive from ServerModule and have a public constructor without parameters"
                );
        }
        catch (Exception e) when (e is IOException or TypeLoadException or BadImageFormatException)
        {
            throw new EgregoreEnvironmentException(
                $"{needs}, which cannot be loaded. Reference its package, and build again. ({e.Message.Trim()})",
                e
            );
        }
    }
}
