using System.Data.Common;
using Egregore.Protocol;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Sessions;
using Egregore.Server.Nodes;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>
/// Saves rooms for operators, and starts rooms from saves, on this server or on any node. Thread-safe.
/// </summary>
internal sealed partial class RoomSaves(
    GameRooms rooms,
    RoomWaker waker,
    IRoomStore store,
    RoomOrders orders,
    SaveFormat format,
    ServerOptions options,
    TimeProvider time,
    ILogger<RoomSaves> log,
    INodes? nodes = null
)
{
    /// <summary>Returns a plain file.</summary>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    /// <exception cref="InvalidOperationException">The room is unavailable, or too large.</exception>
    public async Task<byte[]> SaveAsync(string room, CancellationToken cancel)
    {
        room = RoomNames.Normalize(room);
        var exists =
            RoomNames.IsName(room)
            && !RoomNames.IsZone(room)
            && (
                nodes is null
                    ? rooms.Find(room, "", creates: false) == RoomRefusal.None || rooms.RunsOnPredecessor(room)
                    : await nodes.HasJournalAsync(room, cancel)
            );
        if (!exists)
            throw new RoomNotFoundException("There is no such room.");
        var answer = await orders.SendAsync(
            room,
            new RoomOrder { SaveBytesMax = options.SaveFileBytesMax - SaveFormat.OverheadBytes }
        );
        return answer.Code == (int)RefusalCode.None
            ? SaveFormat.Plain(answer.Save.Span)
            : throw new InvalidOperationException($"The room cannot be saved: {answer.Text}.");
    }

    /// <summary>Starts a private room from an operator's plain or sealed file.</summary>
    public Task<string> LoadAsync(ReadOnlySpan<byte> file, string address, CancellationToken cancel) =>
        LoadAsync(format.Read(file, acceptsPlain: true), loader: default, address, cancel);

    /// <summary>Starts a private room from a save, and returns its code once that is durable.</summary>
    /// <param name="save">Authenticated, or from an operator.</param>
    /// <param name="loader">The player's device; none for an operator.</param>
    /// <param name="address">The address whose room quota the new room counts against.</param>
    /// <param name="cancel">Cancels the wait for the cluster.</param>
    /// <exception cref="InvalidDataException">
    /// The save is damaged, or this version of the game cannot read it.
    /// </exception>
    /// <exception cref="ReducerRejectedException">The game's <c>OnLoad</c> has rejected it.</exception>
    /// <exception cref="InvalidOperationException">No room could be opened, or <c>OnLoad</c> has failed.</exception>
    public async Task<string> LoadAsync(SaveFile save, PeerId loader, string address, CancellationToken cancel)
    {
        SaveImage image;
        try
        {
            image = SaveImage.Open(save, waker.NewGame().Definition);
        }
        catch (SchemaRefusedException e)
        {
            LogRefused(log, e.Message);
            // The details name private tables.
            throw new InvalidDataException(
                loader.IsNone ? e.Message : "This version of the game cannot read that save.",
                e
            );
        }

        var room = orders.NewName(isPrivate: true);
        if (await orders.CreateAsync(room, address, cancel) is not RoomRefusal.None and var refusal)
            throw new InvalidOperationException($"No room can be opened: {RoomRefusals.Describe(refusal)}.");
        RoomOrder order;
        try
        {
            using var journal = store.OpenJournal(room);
            order = image.WriteTo(journal, loader, time.GetUtcNow().ToUnixTimeMilliseconds());
        }
        catch (Exception e) when (e is JournalStoreException or DbException)
        {
            LogUnwritten(log, room, e.Message);
            throw new InvalidOperationException("The server cannot write the room's journal.", e);
        }

        var answer = await orders.SendAsync(room, order);
        if ((RefusalCode)answer.Code is RefusalCode.Rejected or RefusalCode.SignInRequired or RefusalCode.Removed)
            throw new ReducerRejectedException(answer.Text);
        if (answer.Code != (int)RefusalCode.None)
            throw new InvalidOperationException($"The save cannot be loaded: {answer.Text}.");
        return room;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "a save was not loaded: {Why}")]
    private static partial void LogRefused(ILogger log, string why);

    [LoggerMessage(Level = LogLevel.Error, Message = "room {Room} was not started from its save: {Why}")]
    private static partial void LogUnwritten(ILogger log, string room, string why);
}
