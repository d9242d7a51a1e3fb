using System.Buffers;
using System.Runtime.InteropServices;
using Egregore.Protocol;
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
    public const string ListsName = "kept_name_lists";
    private const string ReducerName = "keep_name";
    private const string DeleteName = "$delete_name";

    public static void Register(WorldBuilder world)
    {
        var names = world.Table<KeptName, string>(TableName, name => name.Player);
        world.Reducer<KeptName>(ReducerName, (ctx, name) => Put(ctx.Db.Table(names), name)).Internal();
        world.Lifecycle<KeptName>(DeleteName, (ctx, name) =>
        {
            ctx.Db.Table(names).Delete(name.Player);
            return null;
        });
    }

    /// <summary>Adds the table with the names of players who are elsewhere. Call it after all shared tables.</summary>
    public static void RegisterLists(WorldBuilder world)
    {
        if (!world.SharesPlayers)
            return;
        var lists = world.Table<NameList, string>(ListsName, list => list.Viewer).NotDurable();
        lists.OwnedBy(list => PeerId.TryParse(list.Viewer, out var viewer) ? viewer : default);
        lists.VisibleTo((_, list, _) => list.Viewer.Length == 0, inputsDiffer: (_, _) => false);
        lists.IsDerived = true;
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
        if (BotSeats.Find(world, player) is { Name.Length: > 0 } bot)
            return bot.Name;
        var id = player.ToString();
        return world.Table<KeptName, string>().Find(id) is { Name.Length: > 0 } stored
            ? stored.Name
            : world
                .Definition.Modules.OfType<Module>()
                .Select(module => module.NameOf(world, player))
                .OfType<string>()
                .FirstOrDefault()
                ?? (SharedNameOf(world, player) is { Length: > 0 } shared ? shared : id[..6]);
    }

    /// <summary>A reducer on the server reads the shared tables. Other code reads the lists.</summary>
    private static string SharedNameOf(Database world, PeerId player)
    {
        if (player.IsNone || world.Find(ListsName) is null)
            return "";
        // Opening a private table also tells a rollback room that its clients cannot compute the result.
        var lists = world.Table<NameList, string>();
        if (world.Reads is not null || world.Recorded is not null)
            return RecordOrReplay(world, world.Shared?.NameOf(player) ?? "");
        foreach (var list in lists.Rows)
        {
            if (list.Players.IndexOf(player.ToString()) is >= 0 and var index)
                return list.Names[index];
        }

        return "";
    }

    private static string RecordOrReplay(Database world, string name)
    {
        var letters = new char[Math.Clamp(world.RecordOrReplay(name.Length), 0, PlayerName.LengthMax)];
        for (var i = 0; i < letters.Length; i++)
            letters[i] = (char)world.RecordOrReplay(i < name.Length ? name[i] : 0);
        return new string(letters);
    }

    private static PeerId IdOf(KeptName name) => PeerId.TryParse(name.Player, out var id) ? id : default;

    private static bool CanMentionPlayers(TableDefinition table) =>
        table is { IsSystem: false, LoadsOnDemand: false, HasPlayers: true, Name: not PlayerAccount.TableName };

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
