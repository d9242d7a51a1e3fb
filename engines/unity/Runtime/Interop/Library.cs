#nullable enable

using System.Runtime.InteropServices;

namespace Egregore.Interop
{
    /// <summary>The functions of egregore.h. All arguments are blittable, and there are no callbacks.</summary>
    internal static unsafe class Library
    {
        private const string Name = "egregore_client";
        private const CallingConvention C = CallingConvention.Cdecl;

        public static EgregoreException Error(Status status) =>
            status == Status.Joining
                ? new EgregoreException(status, "Still joining: wait for the Joined event, or a seat's IsJoined.")
                : new EgregoreException(status, Marshal.PtrToStringUTF8(egregore_last_error()) ?? "");

        public static void Check(Status status)
        {
            if (status != Status.Ok)
                throw Error(status);
        }

        public static T DefaultRoomOptions<T>()
            where T : unmanaged
        {
            T options;
            Check(egregore_default_room_options(&options, sizeof(T)));
            return options;
        }

        [DllImport(Name, CallingConvention = C)]
        public static extern nint egregore_last_error();

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_list_rooms(nint server, CList* rooms);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_default_room_options(void* options, nint size);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_join(ulong abi, COptions* options, nint room, nint size, ulong* client);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_update(ulong client, CFrame* frame);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_leave(ulong client);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_move(ulong client, void* input, nint size);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_smoothed_rows(ulong client, int table, nint rowSize, CList* rows);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_watch(ulong client, int table);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_call(ulong client, int reducer, void* arguments, nint size, ulong* call);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_query(
            ulong client,
            int query,
            void* arguments,
            nint size,
            void* result,
            nint resultSize
        );

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_say(ulong client, nint text);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_name_of(ulong client, CPeer* player, CList* name);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_look_at(ulong client, CPosition* position);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_open_leaderboard(
            ulong client,
            nint name,
            int top,
            int around,
            nint per,
            ulong* number
        );

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_read_leaderboard(ulong client, ulong number, CLeaderboard* board);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_close_leaderboard(ulong client, ulong number);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_send_to_module(ulong client, nint name, nint bytes, nint size);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_request_module(
            ulong client,
            nint name,
            nint bytes,
            nint size,
            CList* answer
        );

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_report(ulong client, CPeer* player, nint reason);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_add_seat(ulong client, nint name, int number, ulong* seat);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_read_seat(ulong seat, CSeat* state);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_list_saves(COptions* player, CList* saves);

        [DllImport(Name, CallingConvention = C)]
        public static extern Status egregore_download_save(COptions* player, int slot, CList* file);
    }
}
