using Egregore.Protocol;
using Egregore.Server.Core;
using Egregore.Testing;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Simulator.Checkers;

/// <summary>Reads the server's state for the checkers. It opens every world that has a journal.</summary>
internal sealed class ServerRows(TestWorld test, EndedRooms? ended = null)
{
    private readonly Dictionary<string, ulong> _checkedTransactions = [];

    /// <summary>All but the rooms whose load has failed, which nobody can join.</summary>
    public IEnumerable<(string Name, WorldAuthority World)> Worlds =>
        test.Stored.Select(name => (name, world: test.World(name))).Where(one => !one.world.Parts.Room.AwaitsLoad);

    public bool HasRefusedHandoffs =>
        Worlds.Any(one => one.World.Transactor.Zone?.Players.Moved.Rows.Any(player => player.Refused > 0) == true);

    /// <summary>The zones that still have to take back a player whom another zone has refused.</summary>
    public IEnumerable<WorldAuthority> WorldsWithRefusedHandoffs =>
        from one in Worlds
        let players = one.World.Transactor.Zone?.Players
        where players is not null && players.InTransit.Any(peer => IsRefused(peer, players.WhereIs(peer)!.Value))
        select one.World;

    /// <summary>The main world and its zones count as one room, whose name is empty.</summary>
    public static string RoomOf(string world) => ZoneId.TryParse(world, out _) ? "" : world;

    /// <summary>The name under which players know a world, also one that has ended.</summary>
    public static string NameOf(string world) => RoomOf(world).Split('#')[0];

    /// <summary>A world's rows of a table, with its copies from other zones. Empty without that table.</summary>
    public static IReadOnlyList<TRow> In<TRow>(Database db)
        where TRow : class, IFlatTable<TRow> => TableOf<TRow>(db) is null ? [] : db.Rows<TRow>();

    /// <summary>The rows of a table that worlds count as their own, and those with which rooms have ended.</summary>
    public List<(string World, TRow Row)> Owned<TRow>()
        where TRow : class, IFlatTable<TRow> =>
        [.. Living<TRow>(), .. from one in ended?.All ?? [] from row in In<TRow>(one.Rows) select (one.Name, row)];

    /// <summary>Like <see cref="Owned"/>, without the rooms that have ended.</summary>
    public List<(string World, TRow Row)> Living<TRow>()
        where TRow : class, IFlatTable<TRow> =>
        [
            .. from one in Worlds
            let db = one.World.Transactor.Db
            from row in In<TRow>(db)
            where db.Partition?.Owns(TableOf<TRow>(db)!, row) ?? true
            select (one.Name, row),
        ];

    /// <summary>The rows of a shared table. Empty if the game has no such table.</summary>
    public IReadOnlyList<TRow> Shared<TRow>()
        where TRow : class, IFlatTable<TRow> => test.Server!.Shared?.Has<TRow>() == true ? test.Rows<TRow>() : [];

    /// <summary>The encoded rows of the game's durable tables that only calls change.</summary>
    public SortedSet<string> DurableRows() =>
        new(
            [
                .. Encoded<Economy.Purse>(),
                .. Encoded<Economy.Pile>(),
                .. Encoded<Economy.Receipt>(),
                .. Encoded<Timers.Deposit>(),
                .. Encoded<Timers.Tree>(),
                .. Encoded<Secrets.Card>(),
                .. Encoded<Lottery.Lot>(),
                .. Encoded<Post.Shipment>(),
                .. Shared<Bank.Wallet>().Select(row => $"{row}"),
            ],
            StringComparer.Ordinal
        );

    /// <summary>Whether a room of that name is gone, or was.</summary>
    public bool HasEnded(string room) =>
        !test.HasRoom(room) || ended!.Unrestored.Contains(room) || ended.All.Exists(one => NameOf(one.Name) == room);

    public Failure? FindClosedWorld() =>
        test
            .Stored.Where(name => test.Server!.TryOpen(name) is null)
            .Select(name => new Failure(Property.Liveness, "a world does not open again", $"'{name}'"))
            .FirstOrDefault();

    /// <summary>Call it after a long time without players, before anything opens the rooms.</summary>
    public Failure? FindAwakeRoom() =>
        test.Server!.Running.Where(world => world.Settings.IsRoom && world.Sessions.All.Length == 0)
            .Select(world => new Failure(Property.Liveness, "an empty room never sleeps", $"'{world.Name}'"))
            .FirstOrDefault();

    /// <summary>Players open the zones of the map, and those next to them. Attackers' cameras go anywhere.</summary>
    public Failure? FindDistantZone() =>
        test
            .Stored.Where(name =>
                ZoneId.TryParse(name, out var zone) && zone is not { X: >= 0 and <= 2, Z: >= 0 and <= 2 }
            )
            .Select(name => new Failure(Property.Limits, "a zone beyond the map was opened", $"'{name}'"))
            .FirstOrDefault();

    public Failure? FindPlayerInTransit() =>
        Worlds
            .Where(one => one.World.Transactor.Zone?.Players.InTransit.Any() == true)
            .Select(one => new Failure(Property.Liveness, "a handoff never ends", $"from '{one.Name}'"))
            .FirstOrDefault();

    /// <summary>
    /// A zone that copies a walking bot's rows always has a transaction in flight, so it may lag by one check.
    /// </summary>
    public Failure? FindUnstoredTransaction()
    {
        Failure? failure = null;
        foreach (var (name, world) in Worlds)
        {
            var newest = world.Transactor.Transaction;
            var mayLag = world.Settings.HasZones && world.Parts.Bots is not null;
            var due = mayLag ? Math.Min(newest, _checkedTransactions.GetValueOrDefault(name, newest)) : newest;
            _checkedTransactions[name] = newest;
            if (world.Transactor.DurableTransaction < due)
                failure ??= new Failure(Property.Liveness, "a transaction is never stored", $"in '{name}'");
        }

        return failure;
    }

    private static Table? TableOf<TRow>(Database db) =>
        db.Tables.ToArray().FirstOrDefault(table => table.GetType().GenericTypeArguments[0] == typeof(TRow));

    private bool IsRefused(PeerId player, Whereabouts handoff) =>
        Worlds.Any(one => one.World.Transactor.Zone?.Players.Moved.Find(player)?.Refused == handoff.Number);

    private IEnumerable<string> Encoded<TRow>()
        where TRow : class, IFlatTable<TRow> => Owned<TRow>().Select(one => $"'{one.World}' {one.Row}");
}
