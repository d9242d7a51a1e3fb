#nullable enable

using Egregore.Interop;
using static Egregore.Interop.Library;

namespace Egregore
{
    /// <summary>A further player on a client's device. It shares that client's connection, rows and events.</summary>
    public sealed unsafe class LocalSeat
    {
        private readonly ulong _handle;

        internal LocalSeat(GameClient client, ulong handle)
        {
            _handle = handle;
            Id = Marshalling.Read(Read().Id);
            Number = Read().Number;
            Calls = new GameCalls(client, handle);
        }

        /// <summary>Its id among <see cref="GameClient.Players"/>.</summary>
        public PeerId Id { get; }

        /// <summary>From 1. On one player's device, the same number always gives the same id.</summary>
        public int Number { get; }

        /// <summary>Calls the game's reducers as this player, once it has joined.</summary>
        public GameCalls Calls { get; }

        /// <summary>Whether it has joined, and has not left since.</summary>
        public bool IsJoined => Read().IsJoined != 0;

        /// <summary>Why the server has refused or removed it; null if it has not, or after leaving.</summary>
        public string? Refusal => Read().Refusal.ToText() is { Length: > 0 } reason ? reason : null;

        /// <summary>Sets its input until the next call.</summary>
        public void Move(MotionInput input) => Check(egregore_move(_handle, &input, sizeof(MotionInput)));

        /// <summary>Leaves the world, and frees the seat. Also call it after a refusal.</summary>
        public void Leave() => egregore_leave(_handle);

        /// <summary>All zero after the seat or its client has left.</summary>
        private CSeat Read()
        {
            CSeat state = default;
            var status = egregore_read_seat(_handle, &state);
            if (status != Status.Handle)
                Check(status);
            return state;
        }
    }
}
