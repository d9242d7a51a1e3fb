using System.Buffers;
using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>
/// Stores players' names, so that pages can show them next to scores after the players have left. The names are sent to
/// all clients, so one is deleted once its player has left and no row mentions that player.
/// </summary>
internal static class StoredNames
{
    /// <summary>Beyond this many names, the player who joined longest ago is evicted.</summary>
    public const int NamesMax = 1_000;

    /// <summary>So many of the latest visitors keep their names in any case, for chat and for their return.</summary>
    private const int RecentMax = 16;

    public const string TableName = "kept_names";
    private const string ReducerName = "keep_name";
    private const string DeleteName = "$delete_name";

    public static void Register(WorldBuilder world)
    {
        var names = world.Table<KeptName, string>(TableName, name => name.Player);
        world.Reducer<KeptName>(ReducerName, (ctx, name) => Put(ctx.Table(names), name)).Internal();
        world.Lifecycle<KeptName>(DeleteName, (ctx, name) =>
        {
            ctx.Table(names).Delete(name.Player);
            return null;
        });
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

    /// <summary>Deletes the names that nobody needs. It reads all rows that can hold a player.</summary>
    public static void Prune(Transactor transactor, IEnumerable<PeerId> joining, long nowMs)
    {
        var seated = transactor.Sessions.All.Select(session => session.Peer).Concat(joining).ToHashSet();
        var departed = transactor.Db.Table<KeptName, string>().Rows.Where(name => !seated.Contains(IdOf(name)));
        var old = departed.OrderBy(name => name.Came).SkipLast(RecentMax).ToArray();
        var unused = old.Select(IdOf).ToHashSet();
        foreach (var table in transactor.Db.Tables)
        {
            if (unused.Count > 0 && CanMentionPlayers(table.Definition))
                RemoveMentioned(table, unused);
        }

        foreach (var name in old.Where(name => unused.Contains(IdOf(name))))
            transactor.Run(DeleteName, name, sender: default, nowMs);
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

    private static PeerId IdOf(KeptName name) => PeerId.TryParse(name.Player, out var id) ? id : default;

    private static bool CanMentionPlayers(TableDefinition table) =>
        table is { IsSystem: false, LoadsOnDemand: false, Name: not StoredAccounts.TableName }
        && table
            .Schema.Fields.Select(field => field.Type)
            .Append(table.Schema.Layout)
            .Any(type => type.Contains(nameof(PeerId), StringComparison.Ordinal));

    /// <summary>Searches the encoded rows, which finds ids in structs and lists too.</summary>
    private static void RemoveMentioned(Table table, HashSet<PeerId> players)
    {
        var scratch = new ArrayBufferWriter<byte>();
        foreach (var row in table.Objects)
        {
            // A row that only its owner sees shows that player's name to nobody else.
            var owner = table.Definition is { IsPrivate: true, HasRule: false } ? table.OwnerOf(row) : null;
            var bytes = scratch.GetSpan(table.RowSizeMax(row));
            for (
                bytes = bytes[..table.WriteRow(row, bytes)];
                MemoryMarshal.TryRead(bytes, out PeerId id);
                bytes = bytes[sizeof(uint)..]
            )
            {
                if (id != owner)
                    players.Remove(id);
            }
        }
    }

    private static void Put(Table<KeptName, string> names, KeptName name)
    {
        if (names.Count >= NamesMax && names.Find(name.Player) is null)
            names.Delete(names.Rows.MinBy(known => known.Came)!.Player);
        names.Put(name);
    }
}
