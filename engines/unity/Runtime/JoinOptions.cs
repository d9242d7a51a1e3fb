#nullable enable

using System;
using Egregore.Interop;
using static Egregore.Interop.Marshalling;

namespace Egregore
{
    /// <summary>How to join a world. Unity's inspector shows the fields. An empty string counts as not set.</summary>
    [Serializable]
    public sealed partial class JoinOptions
    {
        /// <summary>The server's URL, including any path prefix.</summary>
        public string Server = "http://127.0.0.1:5170";

        /// <summary>The display name, cut to 32 characters.</summary>
        public string Name = "";

        /// <summary>A room's name, or a private room's code. Default: the main world.</summary>
        public string Room = "";

        /// <summary>Whether to create a public room.</summary>
        public bool Create;

        /// <summary>Whether to create a private room. <see cref="GameClient.Room"/> is then its code.</summary>
        public bool Private;

        /// <summary>Whether to wait for a match.</summary>
        public bool Match;

        /// <summary>Whether to join as a spectator.</summary>
        public bool Spectate;

        /// <summary>Whether to open direct links. Without them, the server relays.</summary>
        public bool Direct = true;

        /// <summary>Whether to hide this machine's IP address from other players.</summary>
        public bool HideAddress;

        /// <summary>Whether the player has agreed to link with strangers, who then learn its IP address.</summary>
        public bool LinkWithStrangers;

        /// <summary>The file that stores the player's identity. Default: a new player each time.</summary>
        public string? KeyFile { get; set; }

        /// <summary>A JSON Web Token that signs in to an account.</summary>
        public string? Token { get; set; }

        /// <summary>The folder that stores the state of client modules.</summary>
        public string? ModulesFolder { get; set; }

        /// <summary>With <see cref="Match"/>: the code that a party shares, and its number of players.</summary>
        public (string Code, int Size)? Party { get; set; }

        /// <summary>A save slot from which to start a private room.</summary>
        public int? LoadSlot { get; set; }

        /// <summary>A file of <see cref="SavedRoom.DownloadAsync"/> from which to start a private room.</summary>
        public byte[]? LoadFile { get; set; }

        /// <summary>With <see cref="Match"/>: the players on this device. Add the others after the join.</summary>
        public int Seats { get; set; } = 1;

        internal COptions ToNative(Arena arena) =>
            new COptions
            {
                Server = arena.Text(Server).Items,
                Name = arena.Text(Name).Items,
                Room = arena.Text(Room).Items,
                KeyFile = arena.Text(KeyFile).Items,
                Token = arena.Text(Token).Items,
                ModulesFolder = arena.Text(ModulesFolder).Items,
                Party = arena.Text(Party?.Code).Items,
                PartySize = Party?.Size ?? 0,
                LoadSlot = LoadSlot is { } slot ? arena.Box(slot) : 0,
                LoadFile = LoadFile is null ? default : arena.Bytes(LoadFile),
                Seats = Seats,
                CreatePublic = Write(Create),
                CreatePrivate = Write(Private),
                Match = Write(Match),
                Spectate = Write(Spectate),
                RelayOnly = Write(!Direct),
                LinkWithStrangers = Write(LinkWithStrangers),
                HideAddress = Write(HideAddress),
            };

        internal unsafe ulong Join(Arena arena)
        {
            var options = ToNative(arena);
            var (room, size) = (default(nint), 0);
            WriteRoomOptions(arena, ref room, ref size);
            ulong client;
            Library.Check(Library.egregore_join(Abi, &options, room, size, &client));
            return client;
        }

        partial void WriteRoomOptions(Arena arena, ref nint value, ref int size);
    }
}
