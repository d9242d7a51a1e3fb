using System.Runtime.InteropServices;
using static Egregore.Interop.Boundary;

namespace Egregore.Interop;

/// <summary>The functions of egregore.h. Each does all of its work inside a guard.</summary>
internal static class Exports
{
    [UnmanagedCallersOnly(EntryPoint = "egregore_last_error")]
    private static nint GetLastError() => LastError;

    [UnmanagedCallersOnly(EntryPoint = "egregore_list_rooms")]
    private static Status ListRooms(nint server, nint rooms) =>
        Guard((server, rooms), static a => Lobby.ListRooms(Server(a.server), out At<CList>(a.rooms, "rooms")));

    [UnmanagedCallersOnly(EntryPoint = "egregore_list_saves")]
    private static Status ListSaves(nint player, nint saves) =>
        Guard((player, saves), static a =>
            Lobby.ListSaves(At<COptions>(a.player, "player"), out At<CList>(a.saves, "saves"))
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_download_save")]
    private static Status DownloadSave(nint player, int slot, nint file) =>
        Guard((player, slot, file), static a =>
            Lobby.DownloadSave(At<COptions>(a.player, "player"), a.slot, out At<CList>(a.file, "file"))
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_default_room_options")]
    private static Status DefaultRoomOptions(nint options, nuint size) =>
        Guard((options, size), static a => Lobby.DefaultRoomOptions(a.options, a.size));

    [UnmanagedCallersOnly(EntryPoint = "egregore_join")]
    private static Status Join(ulong abi, nint options, nint roomOptions, nuint size, nint client) =>
        Guard((abi, options, roomOptions, size, client), static a =>
            Lobby.Join(a.abi, a.options, a.roomOptions, a.size, out At<ulong>(a.client, "client"))
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_update")]
    private static Status Update(ulong client, nint frame)
    {
        if (frame != 0)
            At<CFrame>(frame, "frame") = default;
        return Guard(client, frame, static (session, frame) => session.Update(ref At<CFrame>(frame, "frame")));
    }

    [UnmanagedCallersOnly(EntryPoint = "egregore_leave")]
    private static Status Leave(ulong client) => Guard(client, client, static (_, client) => Sessions.Leave(client));

    [UnmanagedCallersOnly(EntryPoint = "egregore_add_seat")]
    private static Status AddSeat(ulong client, nint name, int number, nint seat) =>
        IfJoined(client, (name, number, seat), static (session, a) =>
        {
            ref var handle = ref At<ulong>(a.seat, "seat");
            handle = Sessions.Add(() => (session, session.AddSeat(OptionalText(a.name) ?? "", a.number)));
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_read_seat")]
    private static Status ReadSeat(ulong handle, nint state) => IfJoined(handle, (handle, state), static (session, a) =>
        {
            var seat = Sessions.SeatOf(a.handle) ?? throw new ArgumentException("This is a client, not a seat.");
            At<CSeat>(a.state, "state") = new()
            {
                Id = Marshalling.Write(seat.Id),
                Refusal = session.Arena.Text(seat.Refusal),
                Number = seat.Number,
                IsJoined = Marshalling.Write(seat.IsJoined),
            };
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_move")]
    private static Status Move(ulong client, nint input, nuint size) =>
        IfJoined(client, (client, input, size), static (session, a) =>
        {
            Span<byte> bytes = stackalloc byte[GameBindings.InputBytes];
            GameBindings.Pack(At<CInput>(a.input, a.size, "input"), bytes);
            session.Move(Sessions.SeatOf(a.client), bytes);
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_rows")]
    private static Status Rows(ulong client, int table, nuint rowSize, nint list) =>
        IfJoined(client, (table, rowSize, list), static (session, a) =>
            At<CList>(a.list, "rows") = Table(a.table).Rows(session, a.rowSize)
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_smoothed_rows")]
    private static Status SmoothedRows(ulong client, int table, nuint rowSize, nint list) =>
        IfJoined(client, (table, rowSize, list), static (session, a) =>
            At<CList>(a.list, "rows") = Table(a.table).SmoothedRows(session, a.rowSize)
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_find")]
    private static Status Find(ulong client, int table, nint key, nuint keySize, nuint rowSize, nint row) =>
        IfJoined(client, (table, key, keySize, rowSize, row), static (session, a) =>
            At<nint>(a.row, "row") = Table(a.table).Find(session, a.key, a.keySize, a.rowSize)
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_watch")]
    private static Status Watch(ulong client, int table) =>
        Guard(client, table, static (session, table) => session.Watch(table));

    [UnmanagedCallersOnly(EntryPoint = "egregore_call")]
    private static Status Call(ulong client, int reducer, nint arguments, nuint size, nint call) =>
        IfJoined(client, (client, reducer, arguments, size, call), static (session, a) =>
        {
            var id = session.Call(Sessions.SeatOf(a.client), a.reducer, a.arguments, a.size);
            if (a.call != 0)
                At<ulong>(a.call, "call") = id;
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_query")]
    private static Status Query(ulong client, int query, nint arguments, nuint size, nint result, nuint resultSize) =>
        IfJoined(client, (query, arguments, size, result, resultSize), static (session, a) =>
            Item(GameBindings.Queries, a.query, "query").Ask(session, a.arguments, a.size, a.result, a.resultSize)
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_say")]
    private static Status Say(ulong client, nint text) => IfJoined(client, text, static (session, text) =>
        {
            if (!session.Sender.Say(Text(text, "text")))
                throw new EgregoreException(Status.Limit, "The message is too long, or over the rate limit.");
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_name_of")]
    private static Status NameOf(ulong client, nint player, nint name) =>
        IfJoined(client, (player, name), static (session, a) =>
        {
            var id = Marshalling.Read(At<CPeer>(a.player, "player"));
            At<CList>(a.name, "name") = session.Arena.Text(session.Client.NameOf(id));
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_report")]
    private static Status ReportPlayer(ulong client, nint player, nint reason) =>
        IfJoined(client, (player, reason), static (session, a) =>
        {
            if (!session.Sender.Report(Marshalling.Read(At<CPeer>(a.player, "player")), Text(a.reason, "reason")))
            {
                throw new EgregoreException(
                    Status.Limit,
                    "A report needs a connection, another player who is near, and a reason of 1 to 200 bytes."
                );
            }
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_look_at")]
    private static Status LookAt(ulong client, nint position) =>
        IfJoined(client, position, static (session, position) =>
        {
            if (!session.Client.IsSpectator)
                throw new ArgumentException("Only a spectator has a camera.");
            session.Sender.LookAt(Marshalling.Read(At<CPosition>(position, "position")));
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_send_to_module")]
    private static Status SendToModule(ulong client, nint name, nint bytes, nuint size) =>
        IfJoined(client, (name, message: new CList { Items = bytes, Count = size }), static (session, a) =>
        {
            if (!session.Sender.SendToModule(Text(a.name, "name"), a.message.AsSpan<byte>()))
                throw new EgregoreException(Status.Limit, "The client is offline, or over the size or rate limit.");
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_request_module")]
    private static Status RequestModule(ulong client, nint name, nint bytes, nuint size, nint answer) =>
        IfJoined(client, (name, request: new CList { Items = bytes, Count = size }, answer), static (session, a) =>
        {
            ref var output = ref At<CList>(a.answer, "answer");
            output = session.Arena.Bytes(session.RequestModule(Text(a.name, "name"), a.request.AsSpan<byte>()));
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_open_leaderboard")]
    private static Status OpenLeaderboard(ulong client, nint name, int top, int around, nint per, nint number) =>
        IfJoined(client, (name, top, around, per, number), static (session, a) =>
        {
            ref var opened = ref At<ulong>(a.number, "number");
            opened = session.Leaderboards.Open(Text(a.name, "name"), a.top, a.around, OptionalText(a.per));
        });

    [UnmanagedCallersOnly(EntryPoint = "egregore_read_leaderboard")]
    private static Status ReadLeaderboard(ulong client, ulong number, nint board) =>
        IfJoined(client, (number, board), static (session, a) =>
            At<CLeaderboard>(a.board, "board") = session.Leaderboards.Read(a.number)
        );

    [UnmanagedCallersOnly(EntryPoint = "egregore_close_leaderboard")]
    private static Status CloseLeaderboard(ulong client, ulong number) =>
        IfJoined(client, number, static (session, number) => session.Leaderboards.Close(number));

    private static ITableBinding Table(int index) => Item(GameBindings.Tables, index, "table");
}
