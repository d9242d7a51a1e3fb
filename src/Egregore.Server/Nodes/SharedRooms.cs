using Egregore.Server.Rooms;

namespace Egregore.Server.Nodes;

/// <summary>Rooms as players ask for them where any of several nodes may run them.</summary>
internal sealed class SharedRooms(INodes nodes, GameRooms here)
{
    /// <summary>The name of the room that somebody asks for, or why there is none.</summary>
    public async Task<(RoomRefusal Refusal, string Room)> AskAsync(
        RoomRequest request,
        string address,
        CancellationToken cancel
    )
    {
        if (here.PlayersMax == 0)
            return (RoomRefusal.NotOffered, "");
        if (!request.Match && !request.Private)
            return (await CheckAsync(request.Room ?? "", address, cancel), request.Room ?? "");
        var room = request.Match ? await nodes.MatchAsync(here.PlayersMax, cancel) : GameRooms.NewPrivateName();
        return (await MakeAsync(room, address, cancel), room);
    }

    /// <summary>Whether somebody may enter a room of that name. A public one is made where it is missing.</summary>
    public async Task<RoomRefusal> CheckAsync(string room, string address, CancellationToken cancel) =>
        here.PlayersMax == 0 ? RoomRefusal.NotOffered
        : !GameRooms.IsName(room) ? RoomRefusal.BadName
        : !GameRooms.IsMadeByServer(room) ? await MakeAsync(room, address, cancel)
        : await nodes.HasJournalAsync(room, cancel) ? RoomRefusal.None
        : RoomRefusal.Unknown;

    private async Task<RoomRefusal> MakeAsync(string room, string address, CancellationToken cancel) =>
        await nodes.TryMakeRoomAsync(room, address, cancel) ? RoomRefusal.None : RoomRefusal.TooMany;
}
