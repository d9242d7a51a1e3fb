using System.ComponentModel;
using Egregore.Modules;
using Egregore.World;

namespace Egregore;

/// <summary>
/// An optional feature that a game lists in <see cref="Game.Modules"/>. It works the same way in the main world, in
/// rooms and in zones; each world has its own instance.
/// </summary>
/// <remarks>
/// A module has up to four parts:
/// <list type="bullet">
/// <item>tables, reducers and hooks, as in any <see cref="GameSystem"/>;</item>
/// <item>a part that runs on every client (<see cref="CreateClient"/>);</item>
/// <item>a part that runs with each world on the server (<see cref="CreateWorld"/>);</item>
/// <item>services, routes, pages and commands of the host (<see cref="ServerModuleAttribute"/>).</item>
/// </list>
/// </remarks>
public abstract class Module : GameSystem
{
    private const int NameLengthMax = 32;

    /// <summary>
    /// Identifies its messages: 1 to 32 lower-case letters, digits and hyphens, unique in the game. Default: the
    /// class's name in lower case and without a final <c>Module</c>, as in <c>guest-book</c>.
    /// </summary>
    public virtual string Name => Game.Lower(GetType().Name, suffix: "Module");

    /// <summary>
    /// Whether its <see cref="ClientModule"/> exchanges messages with other players. Unless a module asks for them,
    /// there are no links in a game without motion, and none through the server between strangers. Default false.
    /// </summary>
    public virtual bool NeedsMesh => false;

    /// <summary>
    /// The maximum number of bots that it adds to one world with <see cref="IWorldModuleContext.AddBot"/>. Default 0.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual int BotsMax => 0;

    /// <summary>Creates the part that runs on a client, once for each client. Default: there is none.</summary>
    public virtual ClientModule? CreateClient() => null;

    /// <summary>Creates the part that runs on the server, each time a world opens. Default: there is none.</summary>
    /// <param name="world">The world. It stays valid until <see cref="WorldModule.Stop"/>.</param>
    /// <remarks>If it throws, the server does not start, or the room refuses players.</remarks>
    public virtual WorldModule? CreateWorld(IWorldModuleContext world) => null;

    /// <summary>Creates the part that <c>egregore lend</c> runs for a server. Default: there is none.</summary>
    /// <param name="define">Returns the game's definition for a world's seed.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual IGameKernel? CreateKernel(Func<ulong, WorldDefinition> define) => null;

    /// <summary>Whether this module pays the authors of assets, so that authorship is worth stealing.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual bool PaysAuthors => false;

    /// <summary>What a migration checks in its shared rows, beyond their types. Default: nothing.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual ISharedRowsCheck? SharedRowsCheck => null;

    /// <summary>Returns the game's modules, with any that this one needs appended.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual IReadOnlyList<Module> Complete(IReadOnlyList<Module> modules) => modules;

    /// <summary>The name of one of the module's bots; null for any other id. Default null.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual string? NameOf(Database db, PeerId player) => null;

    /// <summary>Whether a player is controlled by this module rather than by a person.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public virtual bool Controls(ReducerContext ctx, PeerId player) => false;

    /// <summary>Returns a game's list of modules, with those that they need, if it is valid.</summary>
    /// <exception cref="ArgumentException">An entry is null, or has an invalid or duplicate name.</exception>
    internal static IReadOnlyList<Module> Check(IReadOnlyList<Module>? modules)
    {
        if (modules is null)
            throw new ArgumentException("Game.Modules is null: return [] for a game without modules.");
        for (var i = 0; i < modules.Count; i++)
        {
            if (modules[i] is not { } module)
                throw new ArgumentException($"Game.Modules[{i}] is null: create the module, or remove the entry.");
            if (!IsName(module.Name))
            {
                throw new ArgumentException(
                    $"The module {module.GetType().Name} is named '{module.Name}': override Name with 1 to "
                        + $"{NameLengthMax} lower-case letters, digits and hyphens."
                );
            }
            for (var earlier = 0; earlier < i; earlier++)
            {
                if (modules[earlier].Name == module.Name)
                {
                    throw new ArgumentException(
                        $"Game.Modules has two modules named {module.Name}: remove one, or override its Name."
                    );
                }
            }
            modules = module.Complete(modules);
        }
        return modules;
    }

    internal override void Declare(WorldBuilder world)
    {
        world.Owner = $"the module {Name}";
        if (this is IAccountRules)
            StoredAccounts.Register(world);
        Register(world);
    }

    private static bool IsName(string? name) =>
        name is { Length: > 0 and <= NameLengthMax }
        && name.All(c => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-');
}
