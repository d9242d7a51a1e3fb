using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore;

/// <summary>
/// Movement rules over two structs of integers. They must be deterministic: use only integer arithmetic and the
/// arguments, so that every machine computes the same result.
/// </summary>
/// <typeparam name="TState">A player's position and velocity: integers and enums, without padding.</typeparam>
/// <typeparam name="TInput">A player's input for one tick: integers and enums, without padding.</typeparam>
public abstract class Motion<TState, TInput> : IMotion
    where TState : unmanaged
    where TInput : unmanaged
{
    private const int TrialTicks = 512;
    private const int TrialHoldTicks = 16;

    private static readonly int StateBytes = Unsafe.SizeOf<TState>();

    private int _fingerprint = -1;

    /// <inheritdoc/>
    public IReadOnlyList<MotionField> StateFields { get; } = FieldsOf(typeof(TState), StateBytes);

    /// <inheritdoc/>
    public IReadOnlyList<MotionField> InputFields { get; } = FieldsOf(typeof(TInput), Unsafe.SizeOf<TInput>());

    /// <inheritdoc/>
    public int InputSizeBytes => Unsafe.SizeOf<TInput>();

    /// <summary>The size of a state in bytes, including the input at its end.</summary>
    public int StateSizeBytes => StateBytes + InputSizeBytes;

    /// <summary>The tick rate in Hz, 10 to 60. Default 20.</summary>
    public virtual int TickRateHz { get; init; } = 20;

    /// <inheritdoc/>
    public virtual bool IsFlat => true;

    /// <summary>
    /// See <see cref="IMotionRules.Fingerprint"/>. The default is the hash of 512 simulated ticks. Override it to
    /// include anything that this simulation may not reach, such as a level's distant walls.
    /// </summary>
    public virtual ushort Fingerprint => (ushort)(_fingerprint < 0 ? _fingerprint = HashTrialWalk() : _fingerprint);

    /// <summary>The maximum distance that a player can move in one tick, in 1/256 unit.</summary>
    protected abstract int ReachPerTick { get; }

    /// <summary>Returns the spawn state of a new player.</summary>
    protected abstract TState Start(PeerId peer);

    /// <summary>Simulates one tick. Both arguments are untrusted: return a legal state for any values.</summary>
    protected abstract TState Step(TState state, TInput input);

    /// <summary>Returns a state's position, in 1/256 unit.</summary>
    protected abstract Position Position(in TState state);

    /// <inheritdoc/>
    void IMotion.Start(PeerId peer, Span<byte> state)
    {
        state.Clear();
        MemoryMarshal.Write(state, Start(peer));
    }

    /// <inheritdoc/>
    void IMotion.Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Database world, Span<byte> next)
    {
        MemoryMarshal.Write(next, Step(MemoryMarshal.Read<TState>(state), MemoryMarshal.Read<TInput>(input)));
        input[..InputSizeBytes].CopyTo(next[StateBytes..]);
    }

    /// <inheritdoc/>
    Position IMotionRules.Position(ReadOnlySpan<byte> state) => Position(MemoryMarshal.Read<TState>(state));

    /// <summary>
    /// Validates a move. After one tick, the new state must equal the result of <see cref="Step"/>. After more ticks,
    /// it must be within <see cref="ReachPerTick"/> per tick of the previous state.
    /// </summary>
    public virtual Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world) =>
        ticks < 1 ? Verdict.Ignore : CheckAnywhere(previous, next, ticks);

    /// <inheritdoc/>
    public Verdict CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks)
    {
        if (ticks == 1)
        {
            var expected = Step(MemoryMarshal.Read<TState>(previous), MemoryMarshal.Read<TInput>(next[StateBytes..]));
            return MemoryMarshal.AsBytes(new ReadOnlySpan<TState>(in expected)).SequenceEqual(next[..StateBytes])
                ? Verdict.Accept
                : Verdict.Reject("does not follow from its input");
        }

        var reach = (int)Math.Min((long)ReachPerTick * ticks, int.MaxValue);
        var from = Position(MemoryMarshal.Read<TState>(previous));
        return from.IsWithin(reach, Position(MemoryMarshal.Read<TState>(next)))
            ? Verdict.Accept
            : Verdict.Reject("too far for the time");
    }

    /// <inheritdoc/>
    bool IMotionStore.TryStart(PeerId peer, Database world, Span<byte> state)
    {
        StoredPositions.Begin(this, peer, world, state);
        return true;
    }

    /// <inheritdoc/>
    void IMotionStore.Keep(Truth truth, PeerId peer, ReadOnlySpan<byte> state, long nowMs) =>
        StoredPositions.Keep(this, truth, peer, state, nowMs);

    /// <summary>FNV-1a of all states of a walk whose inputs are drawn from that same hash.</summary>
    private ushort HashTrialWalk()
    {
        var hash = 2166136261;
        var state = Start(default);
        Span<byte> input = stackalloc byte[InputSizeBytes];
        for (var tick = 0; tick < TrialTicks; tick++)
        {
            for (var i = 0; tick % TrialHoldTicks == 0 && i < input.Length; i++)
                input[i] = (byte)((hash *= 16777619) >> 24);
            state = Step(state, MemoryMarshal.Read<TInput>(input));
            foreach (var one in MemoryMarshal.AsBytes(new ReadOnlySpan<TState>(in state)))
                hash = (hash ^ one) * 16777619;
        }

        return (ushort)(hash >> 16);
    }

    private static MotionField[] FieldsOf(Type type, int sizeBytes)
    {
        // A number alone has no name.
        if (type.IsPrimitive)
            return [];
        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(field => new MotionField(
                // A record's or property's own field is named <X>k__BackingField.
                field.Name
                    is ['<', .. var rest]
                    ? rest[..rest.IndexOf('>')]
                    : field.Name,
                NameOf(field.FieldType)
                    ?? throw new ArgumentException($"{type.Name}.{field.Name}: use an integer or an enum."),
                (int)Marshal.OffsetOf(type, field.Name)
            ))
            .OrderBy(field => field.Offset)
            .ToArray();
        return fields.Sum(field => SizeOf(field.Type)) == sizeBytes
            ? fields
            : throw new ArgumentException(
                $"{type.Name} has gaps between its fields: order them by size, or mark it "
                    + "[StructLayout(LayoutKind.Sequential, Pack = 1)]."
            );
    }

    private static string? NameOf(Type type) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.SByte => "byte",
            TypeCode.Byte => "ubyte",
            TypeCode.Int16 => "short",
            TypeCode.UInt16 => "ushort",
            TypeCode.Int32 => "int",
            TypeCode.UInt32 => "uint",
            TypeCode.Int64 => "long",
            TypeCode.UInt64 => "ulong",
            _ => null,
        };

    private static int SizeOf(string type) =>
        type switch
        {
            "byte" or "ubyte" => 1,
            "short" or "ushort" => 2,
            "int" or "uint" => 4,
            _ => 8,
        };
}
