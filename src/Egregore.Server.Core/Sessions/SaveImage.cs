using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Shared;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Core.Sessions;

/// <summary>A save that this version of the game has loaded and migrated, ready to become a room's journal.</summary>
internal sealed class SaveImage
{
    private readonly SaveFile _file;
    private readonly Transactor _transactor;

    private SaveImage(SaveFile file, Transactor transactor) => (_file, _transactor) = (file, transactor);

    /// <summary>What precedes the <see cref="SaveFile"/> in a file that is not sealed.</summary>
    public static ReadOnlySpan<byte> PlainLine => "egregore save 1\n"u8;

    /// <summary>A player's saves, in the order of their slots.</summary>
    /// <exception cref="JournalStoreException">The shared tables cannot be read.</exception>
    public static IEnumerable<SaveFile> SlotsOf(PeerId player, SharedData? shared) =>
        Saves.Read(
            shared?.Export(player, includePrivate: true).GetValueOrDefault(Saves.TableName)?.Cast<SavePart>() ?? []
        );

    /// <summary>Opens a save as a journal is opened, with the same schema checks and migrations.</summary>
    /// <param name="file">From a slot, an authenticated file or an operator.</param>
    /// <param name="definition">The definition of a game instance that no world uses.</param>
    /// <exception cref="InvalidDataException">
    /// It is damaged, or from another game. The message is for the player.
    /// </exception>
    /// <exception cref="SchemaRefusedException">This version of the game cannot migrate its rows.</exception>
    public static SaveImage Open(SaveFile file, WorldDefinition definition)
    {
        if (file.Game != definition.Name || file.Image.IsEmpty)
            throw new InvalidDataException($"This save is not from the game {definition.Name}.");
        try
        {
            using var store = new MemoryJournalStore(static () => false, static write => write());
            var index = 0;
            foreach (var part in SnapshotJob.Split(file.Image))
                store.WriteSnapshotPart(1, index++, part.Span);
            store.CompleteSnapshot(1, 1, 1);
            return new SaveImage(file, WorldRecovery.Open(definition, store).Transactor);
        }
        catch (JournalStoreException e)
        {
            throw new InvalidDataException("This save is damaged, or from a newer version of the server.", e);
        }
    }

    /// <summary>Writes the rows into a new room's empty journal. The order then starts its scheduled calls.</summary>
    /// <exception cref="JournalStoreException">The journal cannot be written.</exception>
    public RoomOrder WriteTo(IJournalStore journal, PeerId device, long nowMs)
    {
        var (db, scheduled) = (_transactor.Db, _transactor.Definition.Scheduled);
        // The room runs before the order arrives, and also if the game rejects it.
        db.Table<KeptRoom, int>().ApplyRow(0, new KeptRoom { Reason = "", IsCopy = true });
        var images = Array.FindAll(db.DurableImages(), image => image.TableId != scheduled.Id);
        SnapshotJob
            .OfRows(db.Definition, images, _transactor.Journal.Retained, _transactor.Transaction, nowMs)
            .WriteAll(journal);
        var calls = db.Table(scheduled)
            .Rows.Select(call => new SavedCall
            {
                At = call.At,
                Number = call.Id,
                Reducer = call.Reducer,
                Arguments = call.Arguments,
                IsAppointment = call.IsAppointment,
            });
        return new RoomOrder
        {
            Load = new SaveLoad { Save = _file with { Image = default }, Calls = [.. calls] }.ToArray(),
            DeviceHigh = device.High,
            DeviceLow = device.Low,
        };
    }
}
