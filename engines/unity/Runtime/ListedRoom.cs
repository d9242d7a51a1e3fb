using System;
using System.Threading.Tasks;
using Egregore.Interop;

namespace Egregore
{
    /// <summary>A public room that has players.</summary>
    public sealed partial class ListedRoom
    {
        private readonly CRoom _numbers;

        private ListedRoom(CRoom room)
        {
            (_numbers, Room) = (room, room.Name.ToText());
            ReadListing(room.Listing);
        }

        /// <summary>The name for <see cref="JoinOptions.Room"/>.</summary>
        public string Room { get; }

        /// <summary>The number of occupied seats.</summary>
        public int Players => _numbers.Players;

        /// <summary>The total number of seats.</summary>
        public int PlayersMax => _numbers.PlayersMax;

        /// <summary>The number of spectators.</summary>
        public int Spectators => _numbers.Spectators;

        /// <summary>The maximum number of spectators.</summary>
        public int SpectatorsMax => _numbers.SpectatorsMax;

        /// <summary>Whether it refuses new players.</summary>
        public bool IsLocked => _numbers.IsLocked != 0;

        /// <summary>Fetches a server's room list, within 20 seconds.</summary>
        /// <exception cref="EgregoreException">From the task: the server is unreachable or refuses.</exception>
        public static unsafe Task<ListedRoom[]> FetchAsync(string server) =>
            Task.Run(() =>
            {
                var arena = new Arena();
                CList rooms;
                Library.Check(Library.egregore_list_rooms(arena.Text(server).Items, &rooms));
                GC.KeepAlive(arena);
                return rooms.ToArray((CRoom room) => new ListedRoom(room));
            });

        partial void ReadListing(nint value);
    }
}
