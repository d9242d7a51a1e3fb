#nullable enable

using System;
using System.Text;
using Egregore.Interop;

namespace Egregore
{
    /// <summary>A visible player. Each update changes the same object, so it can be the key of a dictionary.</summary>
    public sealed class GamePlayer
    {
        private byte[] _name = Array.Empty<byte>();

        internal GamePlayer(PeerId id) => Id = id;

        /// <summary>The player's id.</summary>
        public PeerId Id { get; }

        /// <summary>The name that the player has chosen. Show it without rich text.</summary>
        public string Name { get; private set; } = "";

        /// <summary>Where to draw the player in this frame.</summary>
        public Position Position { get; private set; }

        /// <summary>The latest state, with interpolated <c>[Smooth]</c> fields.</summary>
        public MotionState State { get; private set; }

        /// <summary>The input that has produced the state.</summary>
        public MotionInput Input { get; private set; }

        internal bool IsVisible { get; set; }

        internal unsafe void Show(CPlayer player)
        {
            if (!player.Name.AsSpan<byte>().SequenceEqual(_name))
                Name = Encoding.UTF8.GetString(_name = player.Name.AsSpan<byte>().ToArray());
            Position = Marshalling.Read(player.Position);
            // Both types contain only integers, in the same order as the C structs.
            State = *(MotionState*)player.State;
            Input = *(MotionInput*)player.Input;
            IsVisible = true;
        }
    }
}
