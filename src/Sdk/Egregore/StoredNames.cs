using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Stores players' names, so that pages can show them next to scores after the players have left. The names are sent to
/// all clients.
/// </summary>
internal static class StoredNames
{
    /// <summary>Beyond this many names, the player who joined longest ago is evicted.</summary>
    public const int NamesMax = 1_000;

    public const string TableName = "kept_names";
    private const string ReducerName = "keep_name";

    public static void Register(WorldBuilder world)
    {
        var names = world.Table<KeptName, string>(TableName, name => name.Player);
        world.Reducer<KeptName>(ReducerName, (ctx, name) => Put(ctx.Table(names), name)).Internal();
    }

    /// <summary>Call it before the player's session opens, so that the name arrives no later than other rows.</summary>
    public static void Store(Transactor transactor, PeerId player, string name, long nowMs)
    {
        if (transactor.Db.Definition.FindReducer(ReducerName) is null)
            return;
        transactor.Run(
            ReducerName,
            new KeptName
            {
                Player = player.ToString(),
                Name = name,
                Came = nowMs,
            },
            player,
            nowMs
        );
    }

    /// <summary>A player's name, or else the start of its id.</summary>
    public static string NameOf(Database world, PeerId player)
    {
        var id = player.ToString();
        return world.Table<KeptName, string>().Find(id) is { Name.Length: > 0 } stored
            ? stored.Name
            : world
                .Definition.Modules.OfType<Module>()
                .Select(module => module.NameOf(world, player))
                .OfType<string>()
                .FirstOrDefault(id[..6]);
    }

    private static void Put(Table<KeptName, string> names, KeptName name)
    {
        if (names.Count >= NamesMax && names.Find(name.Player) is null)
            names.Delete(names.Rows.MinBy(known => known.Came)!.Player);
        names.Put(name);
    }
}
