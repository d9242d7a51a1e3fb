using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using Egregore.Wire;

namespace Egregore.World;

/// <summary>
/// The newest movement state of each peer, as this node knows it. Reducers read it as
/// <see cref="ReducerContext.Here"/>, <see cref="ReducerContext.State"/> and <see cref="ReducerContext.PeersNear"/>.
/// </summary>
/// <remarks>
/// One thread. Truth's host puts in states that it has judged, and nothing that a peer merely claims; a client puts in
/// its own state and those of its neighbours, for its predictions.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PeerStates
{
    // In a journal: u64, u64 peer | u16 bytes of the state, 0: not known | state.
    private const int HeaderBytes = 18;

    private readonly Dictionary<PeerId, byte[]> _states = [];
    private readonly IMotionRules? _rules;

    internal PeerStates(IMotionRules? rules) => _rules = rules;

    /// <summary>
    /// Told of each peer whose state another one's reducer asks for: where states come seldom, a host sees to it that
    /// the next answers are fresh.
    /// </summary>
    public Action<PeerId>? Asked { get; set; }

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

    internal Position PositionOf(ReadOnlySpan<byte> state) => _rules!.Position(state);

    /// <summary>Those at most <paramref name="distance"/> away, by rising id.</summary>
    internal PeerId[] Near(Position middle, int distance)
    {
        var near = new List<PeerId>();
        foreach ((var peer, var state) in _states)
        {
            if (PositionOf(state).IsWithin(distance, middle))
            {
                near.Add(peer);
            }
        }
        near.Sort();
        return [.. near];
    }

    /// <summary>Makes these the states that a transaction asked for, as <see cref="Write"/> wrote them.</summary>
    internal void Load(ReadOnlySpan<byte> asked)
    {
        _states.Clear();
        while (TryRead(ref asked, out var peer, out var state))
        {
            if (state.Length > 0 && state.Length == _rules?.StateSizeBytes)
            {
                _states[peer] = state.ToArray();
            }
        }
    }

    internal static void Write(ArrayBufferWriter<byte> to, PeerId peer, ReadOnlySpan<byte> state)
    {
        var bytes = to.GetSpan(HeaderBytes + state.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, peer.High);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[8..], peer.Low);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[16..], checked((ushort)state.Length));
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
        int length = BinaryPrimitives.ReadUInt16LittleEndian(bytes[16..]);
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
