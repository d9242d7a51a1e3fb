using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>
/// The players of a <see cref="Simulation"/>, with their motion states. Reducers read them as
/// <see cref="ReducerContext.Here"/>, <see cref="ReducerContext.State"/> and <see cref="ReducerContext.PeersNear"/>.
/// </summary>
/// <remarks>
/// Not thread-safe. A client supplies its own state and those of nearby players, for its predictions.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Avatars
{
    // In a journal: u64, u64 peer | u16 bytes of the state, 0: not known | state. With SeenFlag in the length, the
    // bytes are the Position at which the sender saw the peer.
    private const int HeaderBytes = 18;
    private const int SeenFlag = 0x8000;

    // In a browser, a loop over this many is faster than the calls of a dictionary.
    private const int ScannedMax = 24;

    private readonly Dictionary<PeerId, Avatar> _byId = [];
    private readonly Dictionary<PeerId, Position> _seen = [];
    private readonly IMotionRules? _rules;

    internal Avatars(IMotionRules? rules) => _rules = rules;

    /// <summary>The number of players.</summary>
    public int Count => All.Count;

    /// <summary>The players and bots that are in the world, in the order in which they joined.</summary>
    public IEnumerable<PeerId> Present => All.Where(avatar => avatar.IsPresent).Select(avatar => avatar.Id);

    internal IMotionRules Rules => _rules!;

    /// <summary>All avatars in join order, which a player cannot influence by choosing its id.</summary>
    internal List<Avatar> All { get; } = [];

    /// <summary>Lag compensation; null on a client and in a replay.</summary>
    internal IRewind? Rewind { get; set; }

    /// <summary>Adds a player, or replaces its state.</summary>
    /// <exception cref="ArgumentException">
    /// The state does not have the size that the game's motion requires.
    /// </exception>
    public void Set(PeerId peer, ReadOnlySpan<byte> state)
    {
        if (state.Length != _rules?.StateSizeBytes)
            throw new ArgumentException($"A state has {_rules?.StateSizeBytes ?? 0} bytes.", nameof(state));
        if (!_byId.TryGetValue(peer, out var avatar))
            All.Add(_byId[peer] = avatar = new Avatar(peer, state.Length));
        state.CopyTo(avatar.State);
        avatar.IsPresent = true;
    }

    /// <summary>Removes a player who has left.</summary>
    public bool Remove(PeerId peer) => _byId.Remove(peer, out var avatar) && All.Remove(avatar);

    /// <summary>A player's state; empty if it is not in the world.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> Find(PeerId peer) => Get(peer) is { IsPresent: true } avatar ? avatar.State : [];

    /// <summary>The state of the player at an index below <see cref="Count"/>; empty if it is away.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> StateAt(int index, out PeerId player)
    {
        var avatar = All[index];
        player = avatar.Id;
        return avatar.IsPresent ? avatar.State : [];
    }

    internal Avatar? Get(PeerId peer)
    {
        if (All.Count > ScannedMax)
            return _byId.TryGetValue(peer, out var found) ? found : null;
        foreach (var avatar in CollectionsMarshal.AsSpan(All))
        {
            if (avatar.Id.Low == peer.Low && avatar.Id.High == peer.High)
                return avatar;
        }

        return null;
    }

    internal Position PositionOf(ReadOnlySpan<byte> state) => _rules!.Position(state);

    /// <summary>Adds the players who are in the world, in the order in which they joined.</summary>
    internal void ListPositions(List<(PeerId Player, Position At)> positions)
    {
        foreach (var avatar in All)
        {
            if (avatar.IsPresent)
                positions.Add((avatar.Id, PositionOf(avatar.State)));
        }
    }

    /// <summary>
    /// Returns where the sender saw a player: the server's rewound position, the recorded position, or else the newest
    /// one.
    /// </summary>
    internal Position Seen(PeerId sender, PeerId target, ReadOnlySpan<byte> state) =>
        Rewind?.SeenBy(sender, target) ?? (_seen.TryGetValue(target, out var seen) ? seen : PositionOf(state));

    internal void Clear()
    {
        _byId.Clear();
        _seen.Clear();
        All.Clear();
    }

    internal void Add(Avatar avatar) => All.Add(_byId[avatar.Id] = avatar);

    /// <summary>Replaces the states with those that a transaction read, as encoded by <see cref="Write"/>.</summary>
    internal void Load(ReadOnlySpan<byte> states)
    {
        Clear();
        for (var entry = states; TryRead(ref states, out var peer, out var state); entry = states)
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
                Add(new Avatar(peer, _rules.StateSizeBytes) { IsPresent = true });
                state.CopyTo(All[^1].State);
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

    /// <summary>Reads the first entry and advances past it. Returns false if no complete entry is left.</summary>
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

/// <summary>The server's estimate of what each player sees, for lag compensation.</summary>
internal interface IRewind
{
    /// <summary>Where the sender of the running call drew the target; null if the call does not say.</summary>
    Position? SeenBy(PeerId sender, PeerId target);

    /// <summary>Where a player drew the target, by the delay that its client reports; null for a bot.</summary>
    Position? SeenInTick(PeerId player, PeerId target);

    /// <summary>
    /// How far behind its own tick a player draws smoothed fields, in milliseconds; null for a bot.
    /// </summary>
    int? RowDelayMsOf(PeerId player);
}
