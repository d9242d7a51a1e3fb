using Egregore.Wire;
using Egregore.World;

namespace Egregore.Immunity;

/// <summary>
/// A player's recently sent states, and its signatures over them. A suspicious peer requests them and is answered with
/// an <see cref="Accusation"/>: the same bytes clear an honest player and convict a cheater.
/// </summary>
/// <remarks>Keeps the last 64 checkpoints with their states, as far as <see cref="StatesMax"/> allows.
/// One thread.</remarks>
/// <param name="self">Whose states they are.</param>
/// <param name="number">
/// Below 2^48, and higher than for any past that this player had before: the time in milliseconds will do. The chain's
/// number is this one, followed by the 16 bits of <see cref="IMotionRules.Fingerprint"/>.
/// </param>
/// <param name="rules">By which the player moves.</param>
public sealed class SignedPast(PeerId self, ulong number, IMotionRules rules)
{
    /// <summary>States that can still be asked for: no answer reaches further back.</summary>
    public const int StatesMax = 1_024;

    /// <summary>Checkpoints that can still be asked for.</summary>
    public const int CheckpointsMax = 64;

    private readonly int _stateBytes = rules.StateSizeBytes;
    private readonly StateChain _chain = new(self, (number << 16) | rules.Fingerprint);
    private readonly List<Entry> _entries = [];
    private readonly byte[] _states = new byte[(StateChain.CheckpointStatesMax + 1) * rules.StateSizeBytes];
    private int _count;
    private uint _next;
    private ChainHash _beforeLast;
    private byte[] _link = [];

    /// <summary>States since the last checkpoint.</summary>
    public int Pending => _chain.Pending;

    /// <summary>Adds the state just sent; false as <see cref="StateChain.TryAppend"/> says.</summary>
    public bool TryAppend(uint tick, ReadOnlySpan<byte> state)
    {
        var head = _chain.Head;
        if (!_chain.TryAppend(tick, state))
            return false;
        // Of the checkpoint before, its last state is kept, so that the step from it can be judged as well.
        if (_count == 0 || tick != _next)
        {
            _count = 0;
            _link = Bytes(head);
        }

        state.CopyTo(_states.AsSpan(_count++ * _stateBytes));
        _beforeLast = head;
        _next = tick + 1;
        return true;
    }

    /// <summary>Closes the states since the last checkpoint; the host signs it and calls <see cref="Sign"/>.</summary>
    public bool TryCheckpoint(out ChainCheckpoint checkpoint)
    {
        if (!_chain.TryCheckpoint(out checkpoint))
            return false;
        var states = _states.AsSpan(0, _count * _stateBytes);
        while (
            _entries.Count == CheckpointsMax
            || (_entries.Count > 0 && checkpoint.End - _entries[0].Checkpoint.First > StatesMax)
        )
        {
            _entries.RemoveAt(0);
        }
        _entries.Add(new Entry(checkpoint, _link, states.ToArray()));
        states[^_stateBytes..].CopyTo(_states);
        _count = 1;
        _link = Bytes(_beforeLast);
        return true;
    }

    /// <summary>Keeps a checkpoint's signed table, as it is sent to the neighbours.</summary>
    public void Sign(in ChainCheckpoint checkpoint, ReadOnlyMemory<byte> table)
    {
        foreach (var entry in _entries)
        {
            if (entry.Checkpoint == checkpoint)
                entry.Table = table;
        }
    }

    /// <summary>The signed states around a tick; null: not signed yet, or too long ago.</summary>
    public Accusation? Find(uint tick)
    {
        foreach (var entry in _entries)
        {
            if (!entry.Table.IsEmpty && tick >= entry.Checkpoint.First && tick < entry.Checkpoint.End)
                return entry.Account;
        }

        return null;
    }

    private static byte[] Bytes(ChainHash hash)
    {
        var bytes = new byte[ChainHash.SizeBytes];
        hash.CopyTo(bytes);
        return bytes;
    }

    private sealed class Entry(ChainCheckpoint checkpoint, byte[] link, byte[] states)
    {
        public ChainCheckpoint Checkpoint => checkpoint;

        public Accusation Account =>
            new()
            {
                Checkpoint = Table,
                Link = link,
                States = states,
            };

        public ReadOnlyMemory<byte> Table { get; set; }
    }
}
