#nullable enable

using System;
using System.Collections.Generic;
using Egregore.Interop;
using static Egregore.Interop.Library;

namespace Egregore
{
    /// <summary>A player's session in a world, over the game's native library. It does not depend on Unity.</summary>
    /// <remarks>
    /// Use it from one thread, and call <see cref="Update"/> once per frame. That raises all events and completes all
    /// calls. Methods report errors with an <see cref="EgregoreException"/>.
    /// </remarks>
    public sealed unsafe partial class GameClient : IDisposable
    {
        private readonly Arena _scratch = new Arena();
        private readonly ulong _handle;
        private bool _isOver;

        /// <summary>Begins to join, and returns at once. <see cref="Joined"/> or <see cref="Ended"/> follows.</summary>
        public GameClient(JoinOptions options)
        {
            _handle = options.Join(_scratch);
            Tables = new GameTables(this);
            Calls = new GameCalls(this, _handle);
            Queries = new GameQueries(this, _handle);
            Events = new GameEvents(this, MessageKind.Event);
            CancelledEvents = new GameEvents(this, MessageKind.Cancelled);
        }

        /// <summary>Raised first, when the player has a position and the tables have their initial rows.</summary>
        public event Action? Joined;

        /// <summary>Raised once if the join fails or the server ends the session. Dispose of the client then.</summary>
        public event Action<EgregoreException>? Ended;

        /// <summary>Raised when a player becomes visible, including the local one.</summary>
        public event Action<GamePlayer>? PlayerAppeared;

        /// <summary>Raised when a player has left, or is out of sight.</summary>
        public event Action<GamePlayer>? PlayerDisappeared;

        /// <summary>Raised for each chat message, including the local player's.</summary>
        public event Action<PeerId, string>? Said;

        /// <summary>Raised with a warning for the player, for example about a rate limit.</summary>
        public event Action<string>? NoticeReceived;

        /// <summary>Raised with a module's name and a message from its part on the server.</summary>
        public event Action<string, byte[]>? ModuleMessageReceived;

        /// <summary>Raised with a module's name and an event from its part on this client.</summary>
        public event Action<string, byte[]>? ModuleEmitted;

        /// <summary>Raised with the exception of a module's client part. The client keeps running.</summary>
        public event Action<string>? ModuleFailed;

        /// <summary>The game's tables.</summary>
        public GameTables Tables { get; }

        /// <summary>The game's reducers. At most 256 calls can wait for an answer.</summary>
        public GameCalls Calls { get; }

        /// <summary>The game's queries.</summary>
        public GameQueries Queries { get; }

        /// <summary>The game's events.</summary>
        public GameEvents Events { get; }

        /// <summary>Raises a predicted event again if a rollback undoes it.</summary>
        public GameEvents CancelledEvents { get; }

        /// <summary>Whether the client has joined, and its session has not ended. Sending requires this.</summary>
        public bool IsPlaying => Self != default && !_isOver;

        /// <summary>Whether it is also connected. While it reconnects, calls wait.</summary>
        public bool IsLive => IsPlaying && _frame.IsLive != 0;

        /// <summary>The local player's id.</summary>
        public PeerId Self => Marshalling.Read(_frame.Self);

        /// <summary>The local player. Null while joining, and for a spectator.</summary>
        public GamePlayer? Me => _playersById.TryGetValue(Self, out var me) ? me : null;

        /// <summary>All visible players, the local player first.</summary>
        public IReadOnlyList<GamePlayer> Players => _players;

        /// <summary>The room's name or code. Empty in the main world.</summary>
        public string Room { get; private set; } = "";

        /// <summary>The server's estimated time, in milliseconds since the Unix epoch.</summary>
        public double TimeMs => _frame.TimeMs;

        /// <summary>The number of open direct links to other players.</summary>
        public int DirectLinkCount => _frame.DirectLinks;

        /// <summary>Sets the player's input until the next call.</summary>
        public void Move(MotionInput input) => Check(egregore_move(_handle, &input, sizeof(MotionInput)));

        /// <summary>Adds a further player on this device. It joins, or is refused, in a later update.</summary>
        /// <param name="name">The name that others see.</param>
        /// <param name="number">1 to 7, or 0 for the lowest free one. A dropped seat's number resumes it.</param>
        public LocalSeat AddSeat(string name, int number = 0)
        {
            ulong seat;
            Check(egregore_add_seat(_handle, Scratch().Text(name).Items, number, &seat));
            return new LocalSeat(this, seat);
        }

        /// <summary>Sends a chat message.</summary>
        /// <returns>False if it is empty, longer than 1,024 bytes, or over the rate limit.</returns>
        public bool Say(string text) => text.Length > 0 && IsSent(egregore_say(_handle, Scratch().Text(text).Items));

        /// <summary>Sends a message to a module's part on the server.</summary>
        /// <returns>False while disconnected, for more than 60,000 bytes, and over the rate limit.</returns>
        public bool SendToModule(string module, ReadOnlySpan<byte> message)
        {
            var name = Scratch().Text(module).Items;
            return IsSent(egregore_send_to_module(_handle, name, _scratch.Bytes(message).Items, message.Length));
        }

        /// <summary>Asks a module's part on this client, at most 4,096 times between two updates.</summary>
        public byte[] RequestModule(string module, ReadOnlySpan<byte> request)
        {
            var name = Scratch().Text(module).Items;
            CList answer;
            Check(egregore_request_module(_handle, name, _scratch.Bytes(request).Items, request.Length, &answer));
            return answer.AsSpan<byte>().ToArray();
        }

        /// <summary>Reports a player to the operator. A report never leads to a sanction by itself.</summary>
        /// <returns>False while disconnected, if the player is not near, or the reason is not 1 to 200 bytes.</returns>
        public bool Report(PeerId player, string reason)
        {
            var id = Marshalling.Write(player);
            return reason.Length > 0 && IsSent(egregore_report(_handle, &id, Scratch().Text(reason).Items));
        }

        /// <summary>The name of a current or recent player, or else the start of its id.</summary>
        public string NameOf(PeerId player)
        {
            var id = Marshalling.Write(player);
            CList name;
            Check(egregore_name_of(_handle, &id, &name));
            return name.ToText();
        }

        /// <summary>Watches a leaderboard until it is disposed of; at most eight at a time.</summary>
        /// <param name="name">The table and its ranked field, such as <c>records.wins</c>.</param>
        /// <param name="top">How many of the best entries, 0 to 100.</param>
        /// <param name="around">How many neighbours on each side of the player's own entry, 0 to 10.</param>
        /// <param name="per">The value of the field that <c>[Ranked(Per)]</c> names, as text.</param>
        public Leaderboard Leaderboard(string name, int top = 10, int around = 2, string? per = null)
        {
            var (board, group) = (Scratch().Text(name).Items, _scratch.Text(per).Items);
            ulong number;
            Check(egregore_open_leaderboard(_handle, board, top, around, group, &number));
            return new Leaderboard(_handle, number);
        }

        /// <summary>Moves a spectator's camera.</summary>
        public void LookAt(Position position)
        {
            var at = Marshalling.Write(position);
            Check(egregore_look_at(_handle, &at));
        }

        /// <summary>Leaves, and fails the unanswered calls. It blocks for at most a second.</summary>
        public void Dispose()
        {
            _isOver = true;
            egregore_leave(_handle);
            _notifications.Clear();
            var calls = new List<IPendingCall>(_calls.Values);
            _calls.Clear();
            foreach (var call in calls)
                call.Complete();
        }

        private static bool IsSent(Status status)
        {
            if (status != Status.Limit)
                Check(status);
            return status == Status.Ok;
        }
    }
}
