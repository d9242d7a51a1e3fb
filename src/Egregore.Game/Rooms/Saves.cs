using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;
using Egregore.World.Rollback;

namespace Egregore;

/// <summary>A saved room.</summary>
/// <param name="Id">A random number. It is the same each time that this save is loaded, also from a file.</param>
/// <param name="Owner">The player in whose slot it was saved; no player if an operator has saved it.</param>
/// <param name="Slot">That slot, from 0.</param>
/// <param name="Title">The title that the game passed to <see cref="Saves.Save"/>.</param>
/// <param name="SavedAtMs">The world time of saving, in milliseconds since the Unix epoch.</param>
public sealed record SavedRoom(long Id, PeerId Owner, int Slot, string Title, long SavedAtMs)
{
    internal static SavedRoom Of(SaveFile file) =>
        new(file.Id, new PeerId(file.OwnerHigh, file.OwnerLow), file.Slot, file.Title, file.SavedAt);
}

/// <summary>Lets reducers save their room to a player's slot. These calls do nothing in a prediction.</summary>
public static class Saves
{
    internal const string TableName = "kept_saves";
    internal const string LoadName = "$load";

    private const string SaveName = "$save";
    private const int TitleMax = 100;
    private const int PartBytes = 15_000;

    /// <summary>
    /// Saves the rows and scheduled calls that would survive a restart, as they are at this line, and replaces what the
    /// slot held. It is part of the reducer's transaction, and takes time in proportion to the room's size.
    /// </summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="slot">The zero-based slot number, less than the game's <c>SaveSlots</c>.</param>
    /// <param name="title">The title shown in the list of saves; at most 100 characters.</param>
    /// <param name="owner">The player who owns the slot. Default: the sender.</param>
    /// <exception cref="ReducerRejectedException">The slot, the title or the room's size is out of bounds.</exception>
    /// <exception cref="InvalidOperationException">The game has no slots, or there is no owner.</exception>
    public static void Save(this ReducerContext ctx, int slot, string title = "", PeerId? owner = null)
    {
        if (ctx.IsPrediction)
            return;
        var player = OwnerOf(ctx, owner);
        var file = new SaveFile
        {
            OwnerHigh = player.High,
            OwnerLow = player.Low,
            Slot = slot,
            Title = title,
        };
        ctx.Db.Definition.FindReducer(SaveName)!.Run(ctx, file);
    }

    /// <summary>Empties a slot. Returns false if it was empty, and in a prediction.</summary>
    /// <param name="ctx">The reducer's context.</param>
    /// <param name="slot">The zero-based slot number.</param>
    /// <param name="owner">The player who owns the slot. Default: the sender.</param>
    /// <exception cref="InvalidOperationException">The game has no slots, or there is no owner.</exception>
    public static bool DeleteSave(this ReducerContext ctx, int slot, PeerId? owner = null) =>
        !ctx.IsPrediction && DeleteParts(ctx.Db, OwnerOf(ctx, owner), slot, from: 0);

    /// <summary>
    /// Lets a room that starts from a save change account-scoped and game-scoped rows. Call it in <c>OnLoad</c>.
    /// Without it, the room's reducers that change them are rejected.
    /// </summary>
    /// <remarks>
    /// The original room keeps running, and a save can be loaded many times. First delete the stakes and rewards that
    /// each copy would pay out again.
    /// </remarks>
    public static void AllowSharedChanges(this ReducerContext ctx) =>
        Rooms.Change(ctx, room => room with { IsCopy = false });

    internal static void Register(WorldBuilder world, Game game, Action<ReducerContext, SavedRoom> onLoad)
    {
        var moved = world.SystemTable(ReducerContext.MovedCallsName, static (ScheduledCall call) => call.Id);
        world.Lifecycle<SaveLoad>(LoadName, (ctx, load) =>
        {
            ctx.Db.AllowChanges(2 * load.Calls.Length);
            foreach (var call in load.Calls)
            {
                var row = new ScheduledCall
                {
                    Reducer = "",
                    Id = call.Number,
                    At = call.IsAppointment ? call.At : call.At - load.Save.SavedAt + ctx.WorldTimeMs,
                    IsAppointment = call.IsAppointment,
                };
                ctx.Db.Table(moved).Put(row);
                ctx.Db.Table(ctx.Db.Definition.Scheduled)
                    .Put(row with { Reducer = call.Reducer, Arguments = call.Arguments });
            }

            foreach (var table in load.Save.Match)
                Restore(ctx, table);
            Rooms.Change(ctx, room => room with { IsCreated = true, IsCopy = true });
            onLoad(ctx, SavedRoom.Of(load.Save));
            return null;
        });
        if (game.SaveSlots == 0)
            return;
        world
            .Table<SavePart, string>(TableName, part => part.Id)
            .Index("player", part => new PeerId(part.High, part.Low))
            .Hidden()
            .Scoped(Scope.Account)
            .IsUnmirrored = true;
        world.Lifecycle<SaveFile>(SaveName, (ctx, file) => Store(ctx, game, file));
    }

    /// <summary>Encodes a room. Its participants, its lock, its bans and its pending effects are left out.</summary>
    internal static byte[] Write(SaveFile file, Database room, ulong transaction, long worldTimeMs)
    {
        var scheduled = room.Definition.Scheduled;
        ScheduledCall[] calls = [.. room.Table(scheduled).Rows.Where(call => !call.Reducer.StartsWith('$'))];
        TableImage[] images =
        [
            scheduled.ImageOf(calls),
            .. room.DurableImages().Where(rows => IsSaved(room.Find(rows.TableId)!.Definition)),
        ];
        var job = SnapshotJob.OfRows(room.Definition, images, new RetainedTables(), transaction, worldTimeMs);
        var image = new PartWriter();
        while (job.Next(out var part))
            image.Raw(part.Span);
        var match = room.Tables.ToArray().Where(table => IsOfMatch(table.Definition) && IsSaved(table.Definition));
        file = file with
        {
            Game = room.Definition.Name,
            SavedAt = worldTimeMs,
            Image = image.Written,
            Match = [.. match.Select(Encode)],
        };
        return file.ToArray();
    }

    /// <summary>Reassembles the saves of one player, in the order of their slots.</summary>
    internal static IEnumerable<SaveFile> Read(IEnumerable<SavePart> parts) =>
        parts
            .GroupBy(part => part.Slot)
            .OrderBy(slot => slot.Key)
            .Select(slot =>
            {
                var bytes = new PartWriter();
                foreach (var part in slot.OrderBy(part => part.Index))
                    bytes.Raw(part.Bytes.Span);
                var isIntact = SaveFile.TryRead(bytes.Written.Span, out var file) == VerifyError.None;
                return isIntact && file!.Slot == slot.Key ? file : null;
            })
            .OfType<SaveFile>();

    /// <summary>Whether it survives a restart only as a part of a rollback room's match.</summary>
    private static bool IsOfMatch(TableDefinition table) => table is { IsSimulated: true, IsDurable: false };

    private static SavedTable Encode(Table table)
    {
        var rows = new PartWriter();
        foreach (var row in table.Objects)
            PublicState.WriteRow(rows, new RowChange(table, null, row));
        return new SavedTable
        {
            Name = table.Definition.Name,
            SchemaHash = table.Definition.Schema.Hash,
            Rows = rows.Written,
        };
    }

    /// <summary>Replaces the rows that <c>OnCreate</c> has rebuilt.</summary>
    private static void Restore(ReducerContext ctx, SavedTable saved)
    {
        var table = ctx.Db.FindLocal(saved.Name);
        if (table is null || !IsOfMatch(table.Definition) || table.Definition.Schema.Hash != saved.SchemaHash)
        {
            ctx.Log.Warning($"The saved rows of {saved.Name} are left out, because that table has changed.");
            return;
        }

        var changesBefore = ctx.Db.Changes.Count;
        table.DeleteAll();
        for (var changes = new ChangeReader(saved.Rows.Span); changes.MoveNext(); )
        {
            if (!table.TryPutBytes(changes.Row))
                throw ctx.Reject($"This save has a damaged row in {saved.Name}.");
        }

        ctx.Db.AllowChanges(ctx.Db.Changes.Count - changesBefore);
        ctx.Db.SimulationState?.OnLoaded();
    }

    private static bool IsSaved(TableDefinition table) =>
        table.Name
            is "$keys"
                or Rooms.CreationTableName
                or StoredNames.TableName
                or StoredPositions.TableName
                or BotSeats.TableName
        || (!table.IsSystem && !IsOfEngine(table.GetType().GenericTypeArguments[0]));

    private static bool IsOfEngine(Type row) =>
        row.Assembly == typeof(Game).Assembly || row.Assembly == typeof(Database).Assembly;

    private static PeerId OwnerOf(ReducerContext ctx, PeerId? owner) =>
        ctx.Db.Definition.FindReducer(SaveName) is null
            ? throw new InvalidOperationException("The game has no save slots: override SaveSlots.")
        : (owner ?? ctx.Sender) is { IsNone: false } player ? player
        : throw new InvalidOperationException("This reducer has no sender, so pass the owner of the save slot.");

    private static byte[]? Store(ReducerContext ctx, Game game, SaveFile file)
    {
        var player = new PeerId(file.OwnerHigh, file.OwnerLow);
        if (game.HostingPlayer is { } host && player != host)
            throw ctx.Reject("Saves stay on the device that hosts the room, so only the hosting player can save.");
        if (file.Slot < 0 || file.Slot >= game.SaveSlots)
            throw ctx.Reject($"There is no save slot {file.Slot}; the slots are 0 to {game.SaveSlots - 1}.");
        if (file.Title.Length > TitleMax)
            throw ctx.Reject($"A save's title must have at most {TitleMax} characters.");
        var bytes = Write(
            file with
            {
                Id = (long)(ctx.Random.NextUInt64() >> 11),
            },
            ctx.Db,
            ctx.Transaction,
            ctx.WorldTimeMs
        );
        if (bytes.Length > game.SaveBytesMax)
            throw ctx.Reject($"The room takes {bytes.Length} bytes; the game's SaveBytesMax is {game.SaveBytesMax}.");
        Put(ctx.Db, player, file.Slot, bytes);
        return null;
    }

    /// <summary>Replaces what a slot holds by an encoded <see cref="SaveFile"/>.</summary>
    internal static void Put(Database db, PeerId player, int slot, byte[] bytes)
    {
        var index = 0;
        foreach (var part in bytes.Chunk(PartBytes))
        {
            db.Table<SavePart, string>()
                .Put(
                    new SavePart
                    {
                        Id = IdOf(player, slot, index),
                        High = player.High,
                        Low = player.Low,
                        Slot = slot,
                        Index = index++,
                        Bytes = part,
                    }
                );
        }

        DeleteParts(db, player, slot, from: index);
    }

    private static bool DeleteParts(Database db, PeerId player, int slot, int from)
    {
        var index = from;
        while (db.Table<SavePart, string>().Delete(IdOf(player, slot, index)))
            index++;
        return index > from;
    }

    private static string IdOf(PeerId player, int slot, int index) =>
        FormattableString.Invariant($"{player}:{slot}:{index}");
}
