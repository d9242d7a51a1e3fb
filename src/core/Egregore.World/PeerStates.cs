using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.InteropServices;
using Egregore.Wire;

namespace Egregore.World;

/// <summary>
/// The newest movement state of each peer, as this node knows it. Reducers read it as
/// <see cref="ReducerContext.Here"/>, <see cref="ReducerContext.State"/> and <see cref="ReducerContext.PeersNear"/>.
/// </summary>
/// <remarks>
/// One thread. The server puts in the states that it has computed. A client puts in its own state and those of its
/// neighbours, for its predictions.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PeerStates
{
    // In a journal: u64, u64 peer | u16 bytes of the state, 0: not known | state. With SeenFlag in the length, the
    // bytes are the Position at which the sender saw the peer.
    private const int HeaderBytes = 18;
    private const int SeenFlag = 0x8000;

    // A player whose inputs come in batches may have moved for this long since its newest state.
    private const int StaleSecondsMax = 2;

    private readonly Dictionary<PeerId, byte[]> _states = [];
    private readonly Dictionary<PeerId, Position> _seen = [];
    private readonly IMotionRules? _rules;

    internal PeerStates(IMotionRules? rules) => _rules = rules;

    /// <summary>The server's simulation; null on a client and in a replay.</summary>
    internal IPlayerSimulation? Simulation { get; set; }

    internal IMotionRules Rules => _rules!;

    /// <summary>Peers whose state is known.</summary>
    public int Count => _states.Count;

    /// <summary>Takes the place of the state before.</summary>
    /// <exception cref="ArgumentException">Not of the size that the game's rules say.</exception>
    public void Set(PeerId peer, ReadOnlySpan<byte> state)
    {
        if (state.Length != _rules?.StateSizeBytes)
        {
            throw new ArgumentException($"A state has {_rules?.StateSizeBytes ?? 0} bytes.", nameof(state));
        }
        if (_states.TryGetValue(peer, out var known))
        {
            state.CopyTo(known);
        }
        else
        {
            _states.Add(peer, state.ToArray());
        }
    }

    /// <summary>Forgets a peer that has gone.</summary>
    public bool Remove(PeerId peer) => _states.Remove(peer);

    /// <summary>The peer's newest state; empty: not known.</summary>
    public ReadOnlySpan<byte> Find(PeerId peer) => _states.GetValueOrDefault(peer);

    /// <summary>All states, in no fixed order.</summary>
    internal Dictionary<PeerId, byte[]> All => _states;

    internal Position PositionOf(ReadOnlySpan<byte> state) => _rules!.Position(state);

    /// <summary>Those at most <paramref name="distance"/> away, in 1/256 unit, in an order that ignores ids.</summary>
    internal PeerId[] Near(Position middle, int distance)
    {
        var near = new List<PeerId>();
        foreach ((var peer, var state) in _states)
        {
            var reach = (long)Rules.Reach(state) * Rules.TickRateHz * StaleSecondsMax;
            if (PositionOf(state).IsWithinRaw((int)Math.Min(distance + reach, int.MaxValue), middle))
            {
                Simulation?.OnRead(peer);
            }
            if (PositionOf(state).IsWithinRaw(distance, middle))
            {
                near.Add(peer);
            }
        }
        return [.. near];
    }

    /// <summary>
    /// Where the sender saw a player: as the server computes it, as it was loaded, or else the newest.
    /// </summary>
    internal Position Seen(PeerId sender, PeerId target, ReadOnlySpan<byte> state) =>
        Simulation?.SeenBy(sender, target) ?? (_seen.TryGetValue(target, out var seen) ? seen : PositionOf(state));

    /// <summary>Makes these the states that a transaction asked for, as <see cref="Write"/> wrote them.</summary>
    internal void Load(ReadOnlySpan<byte> asked)
    {
        _states.Clear();
        _seen.Clear();
        for (var entry = asked; TryRead(ref asked, out var peer, out var state); entry = asked)
        {
            if ((BinaryPrimitives.ReadUInt16LittleEndian(entry[16..]) & SeenFlag) != 0)
            {
                if (MemoryMarshal.TryRead<Position>(state, out var seen))
                {
                    _seen[peer] = seen;
                }
            }
            // A shorter state is from before the motion got more fields at its end.
            else if (state.Length > 0 && state.Length <= _rules?.StateSizeBytes)
            {
                state.CopyTo(_states[peer] = new byte[_rules.StateSizeBytes]);
            }
        }
    }

    internal static void WriteSeen(ArrayBufferWriter<byte> to, PeerId peer, Position seen) =>
        Write(to, peer, MemoryMarshal.AsBytes(new ReadOnlySpan<Position>(in seen)), SeenFlag);

    internal static void Write(ArrayBufferWriter<byte> to, PeerId peer, ReadOnlySpan<byte> state, int flags = 0)
    {
        var bytes = to.GetSpan(HeaderBytes + state.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, peer.High);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], peer.Low);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[16..], checked((ushort)(state.Length | flags)));
        state.CopyTo(bytes[HeaderBytes..]);
        to.Advance(HeaderBytes + state.Length);
    }

    /// <summary>Takes the first entry off the bytes; false where none is whole.</summary>
    internal static bool TryRead(ref ReadOnlySpan<byte> bytes, out PeerId peer, out ReadOnlySpan<byte> state)
    {
        peer = default;
        state = default;
        if (bytes.Length < HeaderBytes)
        {
            return false;
        }
        var length = BinaryPrimitives.ReadUInt16LittleEndian(bytes[16..]) & ~SeenFlag;
        if (length > bytes.Length - HeaderBytes)
        {
            return false;
        }
        peer = new PeerId(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..])
        );
        state = bytes.Slice(HeaderBytes, length);
        bytes = bytes[(HeaderBytes + length)..];
        return true;
    }
}
