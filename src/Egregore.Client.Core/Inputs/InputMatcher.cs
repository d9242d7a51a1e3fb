using Egregore.Internal;
using Egregore.World.Replication;

namespace Egregore.Client.Core;

/// <summary>Compares an input with the one in a snapshot's state, as far as the state's compression shows it.</summary>
internal sealed class InputMatcher(IMotion motion)
{
    private readonly IStateCompression _compression = UncompressedStates.Of(motion);

    /// <summary>It compares only the fields, since a state may keep something else in the input's padding.</summary>
    public bool HasInput(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input)
    {
        for (var i = 0; i < motion.InputFields.Count; i++)
        {
            if (!HasField(state, input, motion.InputFields[i]))
                return false;
        }

        return true;
    }

    public bool HasField(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, MotionField field)
    {
        var packedBytes = _compression.PackedBytes;
        Span<byte> changed = stackalloc byte[state.Length];
        Span<byte> packed = stackalloc byte[2 * packedBytes];
        state.CopyTo(changed);
        input.Slice(field.Offset, field.SizeBytes).CopyTo(changed[^(input.Length - field.Offset)..]);
        _compression.Pack(state, packed[..packedBytes]);
        _compression.Pack(changed, packed[packedBytes..]);
        return packed[..packedBytes].SequenceEqual(packed[packedBytes..]);
    }
}
