using System.Buffers;
using Egregore.Protocol;
using Google.FlatBuffers;
using MemoryPack;

namespace Egregore.Tools.Bench.Wire;

/// <summary>Writes the state of a tick into a buffer of its own, and reads it from there.</summary>
internal interface IWireCodec
{
    /// <returns>Bytes written.</returns>
    int Encode(uint tick);

    /// <returns>The sum of the sequence and all fields, so that none is left unread.</returns>
    long Decode();
}

/// <summary>An envelope with the state as its payload, as peers send it.</summary>
internal struct EnvelopeCodecOfOurs() : IWireCodec
{
    private readonly byte[] _buffer = new byte[128];
    private int _length;

    public int Encode(uint tick)
    {
        Span<byte> state = stackalloc byte[PlayerState.SizeBytes];
        WireArea.StateAt(tick).Write(state);
        return _length = EnvelopeCodec.Write(_buffer, Kind.Motion, tick, state);
    }

    public readonly long Decode()
    {
        if (EnvelopeCodec.TryRead(_buffer.AsSpan(0, _length), out var view) != VerifyError.None)
            return 0;
        var state = PlayerState.Read(view.Payload);
        return WireArea.Sum(view.Header.Sequence, state);
    }
}

/// <summary>
/// <c>table Message { kind: ubyte; sequence: uint; state: PlayerState; }</c>, with the calls that flatc's C# makes.
/// </summary>
internal readonly struct GoogleFlatBuffersCodec() : IWireCodec
{
    private const int KindSlot = 4;
    private const int SequenceSlot = 6;
    private const int StateSlot = 8;
    private static readonly VerifyTableAction VerifyMessage = Verify;

    private readonly FlatBufferBuilder _builder = new(128);
    private readonly Verifier _verifier = new(null, new Options());

    public int Encode(uint tick)
    {
        var at = WireArea.StateAt(tick);
        _builder.Clear();
        _builder.StartTable(3);
        _builder.Prep(4, PlayerState.SizeBytes);
        _builder.PutByte(at.Held);
        _builder.PutByte(at.Buttons);
        _builder.PutShort(at.Pitch);
        _builder.PutUshort(at.Yaw);
        _builder.PutShort(at.Vz);
        _builder.PutShort(at.Vy);
        _builder.PutShort(at.Vx);
        _builder.PutInt(at.Z);
        _builder.PutInt(at.Y);
        _builder.PutInt(at.X);
        _builder.AddStruct(2, _builder.Offset, 0);
        _builder.AddUint(1, tick, 0);
        _builder.AddByte(0, (byte)Kind.Motion, 0);
        _builder.Finish(_builder.EndTable());
        return _builder.Offset;
    }

    public long Decode()
    {
        var buffer = _builder.DataBuffer;
        _verifier.Buf = buffer;
        if (!_verifier.VerifyBuffer(null, false, VerifyMessage))
            return 0;
        var message = new Table(buffer.GetInt(buffer.Position) + buffer.Position, buffer);
        var state = message.bb_pos + message.__offset(StateSlot);
        var read = new PlayerState(
            buffer.GetInt(state),
            buffer.GetInt(state + 4),
            buffer.GetInt(state + 8),
            buffer.GetShort(state + 12),
            buffer.GetShort(state + 14),
            buffer.GetShort(state + 16),
            buffer.GetUshort(state + 18),
            buffer.GetShort(state + 20),
            buffer.Get(state + 22),
            buffer.Get(state + 23)
        );
        // A sequence of 0 is the default, which is not written.
        var sequence = message.__offset(SequenceSlot);
        return WireArea.Sum(sequence == 0 ? 0 : buffer.GetUint(message.bb_pos + sequence), read);
    }

    private static bool Verify(Verifier verifier, uint table) =>
        verifier.VerifyTableStart(table)
        && verifier.VerifyField(table, KindSlot, 1, 1, false)
        && verifier.VerifyField(table, SequenceSlot, 4, 4, false)
        && verifier.VerifyField(table, StateSlot, PlayerState.SizeBytes, 4, true)
        && verifier.VerifyTableEnd(table);
}

/// <summary>One struct without references, which MemoryPack copies as raw memory.</summary>
internal readonly struct MemoryPackCodec() : IWireCodec
{
    private readonly ArrayBufferWriter<byte> _buffer = new(128);

    public int Encode(uint tick)
    {
        _buffer.ResetWrittenCount();
        var message = new Message(Kind.Motion, tick, WireArea.StateAt(tick));
        MemoryPackSerializer.Serialize(_buffer, message);
        return _buffer.WrittenCount;
    }

    public long Decode()
    {
        Message message = default;
        MemoryPackSerializer.Deserialize(_buffer.WrittenSpan, ref message);
        return WireArea.Sum(message.Sequence, message.State);
    }

    private readonly record struct Message(Kind Kind, uint Sequence, PlayerState State);
}
