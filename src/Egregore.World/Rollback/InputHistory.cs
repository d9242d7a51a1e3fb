using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.World.Journal;

namespace Egregore.World.Rollback;

/// <summary>
/// The inputs of a rollback room's newest ticks, for each slot. A slot is a small number that stands for an avatar.
/// </summary>
/// <remarks>
/// Every slot has an input in every tick: without a new one, the last one is repeated. That is the server's record, and
/// also a client's prediction, so only changes have to be sent.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class InputHistory(int inputBytes)
{
    /// <summary>
    /// The maximum number of ticks that one confirmation covers. A client that is further behind loads a keyframe.
    /// </summary>
    public const int TicksMax = byte.MaxValue;

    private readonly List<Slot> _slots = [];

    internal int SlotCount => _slots.Count;

    internal int InputBytes => inputBytes;

    /// <summary>Slots are created on first use, with inputs of zeros.</summary>
    internal Slot this[int slot]
    {
        get
        {
            while (_slots.Count <= slot)
                _slots.Add(new Slot(inputBytes));
            return _slots[slot];
        }
    }

    /// <summary>Repeats the last input in each slot that has none for a tick.</summary>
    internal void Predict(long tick)
    {
        foreach (var slot in CollectionsMarshal.AsSpan(_slots))
        {
            if (tick > slot.KnownTick)
                slot[tick - 1].CopyTo(slot[tick]);
        }
    }

    /// <summary>A slot's input in a tick, as a digest lists it that counts from an earlier one.</summary>
    internal HeardChange Describe(int slot, long from, long tick) =>
        new((byte)slot, (byte)(tick - from), (ushort)JournalFormat.CrcMore(0, this[slot][tick]));

    internal sealed class Slot(int inputBytes) : IInputSource
    {
        private readonly byte[] _inputs = new byte[(TicksMax + 1) * inputBytes];

        /// <summary>On a client: the newest tick whose input is not a prediction.</summary>
        public long KnownTick { get; set; }

        /// <summary>On the server: the newest tick whose input differs from the one before.</summary>
        public long ChangedTick { get; set; }

        public Span<byte> this[long tick]
        {
            [MethodImpl(MethodImplOptions.AggressiveInlining)]
            get => _inputs.AsSpan((int)(tick & TicksMax) * inputBytes, inputBytes);
        }

        public bool ChangesAt(long tick) => !this[tick].SequenceEqual(this[tick - 1]);

        public bool TryRead(long tick, ReadOnlySpan<byte> state, Span<byte> input) => this[tick].TryCopyTo(input);
    }
}
