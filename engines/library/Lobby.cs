using Egregore.Client;
using static Egregore.Interop.Boundary;

namespace Egregore.Interop;

/// <summary>The functions that need no client: the room list, saves, room options and joining.</summary>
internal static class Lobby
{
    [ThreadStatic]
    private static Arena? _rooms;

    [ThreadStatic]
    private static Arena? _defaults;

    [ThreadStatic]
    private static Arena? _saves;

    [ThreadStatic]
    private static Arena? _file;

    /// <summary>A FlatBuffers table without fields, which reads as the defaults of any record.</summary>
    private static ReadOnlySpan<byte> EmptyTable => [8, 0, 0, 0, 4, 0, 4, 0, 4, 0, 0, 0];

    private static IRecordBinding RoomOptions =>
        GameBindings.RoomOptions ?? throw new ArgumentException("The game has no room options.");

    public static Status ListRooms(Uri server, out CList rooms)
    {
        (_rooms ??= new()).Reset();
        rooms = GameBindings.Listing?.ListRooms(_rooms, server)
            ?? _rooms.List(GameClient.ListRoomsAsync(server).GetAwaiter().GetResult(), WriteRoom);
        return Status.Ok;
    }

    public static CRoom WriteRoom(Arena arena, ListedRoom room) =>
        new()
        {
            Name = arena.Text(room.Room),
            Players = room.Players,
            PlayersMax = room.PlayersMax,
            Spectators = room.Spectators,
            SpectatorsMax = room.SpectatorsMax,
            IsLocked = Marshalling.Write(room.IsLocked),
        };

    public static Status ListSaves(COptions player, out CList saves)
    {
        var slots = GameClient.ListSavesAsync(Server(player.Server), Identity(player)).GetAwaiter().GetResult();
        (_saves ??= new()).Reset();
        saves = _saves.List(slots, WriteSave);
        return Status.Ok;
    }

    public static Status DownloadSave(COptions player, int slot, out CList file)
    {
        var download = GameClient.DownloadSaveAsync(Server(player.Server), Identity(player), slot);
        (_file ??= new()).Reset();
        file = _file.Bytes(download.GetAwaiter().GetResult());
        return Status.Ok;
    }

    public static Status DefaultRoomOptions(nint options, nuint size)
    {
        (_defaults ??= new()).Reset();
        RoomOptions.Decode(_defaults, EmptyTable, options, size, "room_options");
        return Status.Ok;
    }

    public static Status Join(ulong abi, nint options, nint roomOptions, nuint size, out ulong client)
    {
        if (abi != Marshalling.Abi)
        {
            throw new EgregoreException(
                Status.Version,
                "The library is from a different export than its header or bindings. Export again and rebuild. "
                    + "Restart an editor that has loaded the old library."
            );
        }

        var given = At<COptions>(options, "options");
        var server = Server(given.Server);
        var settings = new GameClientOptions
        {
            Name = OptionalText(given.Name) ?? "",
            Room = ChooseRoom(given),
            KeyFile = OptionalText(given.KeyFile),
            Token = OptionalText(given.Token),
            ModulesFolder = OptionalText(given.ModulesFolder),
            Spectate = given.Spectate != 0,
            Direct = given.RelayOnly == 0,
            LinkWithStrangers = given.LinkWithStrangers != 0,
            HideAddress = given.HideAddress != 0,
            RoomOptions = roomOptions == 0 ? null : RoomOptions.Read(roomOptions, size, "room_options"),
        };
        client = Sessions.Add(() => (new Session(server, settings), null));
        return Status.Ok;
    }

    private static GameClientOptions Identity(COptions player) =>
        (OptionalText(player.KeyFile) ?? OptionalText(player.Token)) is null
            ? throw new ArgumentException("Saves belong to a player: set its key file or its token.")
            : new() { KeyFile = OptionalText(player.KeyFile), Token = OptionalText(player.Token) };

    private static CSave WriteSave(Arena arena, SavedRoom save) =>
        new()
        {
            Id = save.Id,
            SavedAtMs = save.SavedAtMs,
            Title = arena.Text(save.Title),
            Slot = save.Slot,
        };

    private static RoomChoice? ChooseRoom(COptions given)
    {
        var name = OptionalText(given.Room);
        var party = OptionalText(given.Party) is { } code ? new MatchParty(code, given.PartySize) : null;
        return given.Match != 0 && name is null ? RoomChoice.Match(party, given.Seats == 0 ? 1 : given.Seats)
            : given.LoadSlot != 0 ? RoomChoice.FromSlot(At<int>(given.LoadSlot, "load_slot"))
            : given.LoadFile.Items != 0 ? RoomChoice.FromFile(given.LoadFile.AsSpan<byte>().ToArray())
            : given.CreatePrivate != 0 ? RoomChoice.NewPrivate
            : given.CreatePublic != 0 ? RoomChoice.NewPublic
            : (RoomChoice?)name;
    }
}
