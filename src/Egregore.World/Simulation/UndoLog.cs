using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.World;

/// <summary>
/// What a <see cref="Simulation"/> needs to roll back its newest ticks: its state as it was before each of them. Tables
/// are copied on write, so undoing costs the same however many writes it reverts.
/// </summary>
internal sealed class UndoLog(Simulation simulation, Table[] tables, int ticksMax)
{
    // A ring of reused entries. Those from _start to before _end are valid.
    private readonly Entry?[] _entries = new Entry?[ticksMax];
    private long _start;
    private long _end;

    /// <summary>Call it before a tick changes anything.</summary>
    public void Begin(long tick)
    {
        var entry = _entries[_end++ % ticksMax] ??= new Entry(tables.Length, simulation.Timers.LoopsDueMs.Length);
        _start = Math.Max(_start, _end - ticksMax);
        (entry.Tick, entry.WorldTimeMs, entry.Transaction) = (tick, simulation.WorldTimeMs, simulation.Transaction);
        entry.RandomCounter = simulation.Random?.Counter ?? 0;
        simulation.Timers.LoopsDueMs.AsSpan().CopyTo(entry.LoopsDueMs);
        for (var i = 0; i < tables.Length; i++)
            entry.Tables[i] = tables[i].Snapshot();
        if (!HasCurrentAvatars(entry))
            entry.Avatars = [.. simulation.Avatars.All.ConvertAll(static avatar => new SavedAvatar(avatar))];
        foreach (var saved in entry.Avatars)
            saved.Save();
    }

    /// <summary>
    /// Restores the state before a tick. Returns false, and changes nothing, if that is not in the log.
    /// </summary>
    public bool TryUndo(long tick)
    {
        if (Find(tick, out var index) is not { } before)
            return false;
        _end = index;
        for (var i = 0; i < tables.Length; i++)
            tables[i].Restore(before.Tables[i]);
        (simulation.WorldTimeMs, simulation.Transaction) = (before.WorldTimeMs, before.Transaction);
        simulation.Random?.Counter = before.RandomCounter;
        before.LoopsDueMs.AsSpan().CopyTo(simulation.Timers.LoopsDueMs);
        foreach (var saved in before.Avatars)
            saved.Restore();
        if (HasCurrentAvatars(before))
            return true;
        simulation.Avatars.Clear();
        foreach (var saved in before.Avatars)
            simulation.Avatars.Add(saved.Avatar);
        return true;
    }

    /// <summary>A table's rows before a tick; null if the log lacks that tick or table.</summary>
    public IEnumerable<object>? RowsBefore(long tick, Table table) =>
        Array.IndexOf(tables, table) is >= 0 and var index && Find(tick, out _) is { } before
            ? table.ObjectsIn(before.Tables[index])
            : null;

    private Entry? Find(long tick, out long index)
    {
        for (index = _end - 1; index >= _start; index--)
        {
            if (_entries[index % ticksMax] is { } entry && entry.Tick == tick)
                return entry;
        }

        return null;
    }

    private bool HasCurrentAvatars(Entry entry)
    {
        var avatars = CollectionsMarshal.AsSpan(simulation.Avatars.All);
        var isSame = avatars.Length == entry.Avatars.Length;
        for (var i = 0; isSame && i < avatars.Length; i++)
            isSame = avatars[i] == entry.Avatars[i].Avatar;
        return isSame;
    }

    private sealed class SavedAvatar(Avatar avatar)
    {
        private readonly byte[] _state = new byte[avatar.State.Length];
        private bool[]? _isInside;
        private bool _isPresent;
        private byte _teleports;

        public Avatar Avatar => avatar;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Save()
        {
            avatar.State.AsSpan().CopyTo(_state);
            _isInside = Copy(avatar.IsInside, _isInside);
            _isPresent = avatar.IsPresent;
            _teleports = avatar.Teleports;
        }

        public void Restore()
        {
            _state.AsSpan().CopyTo(avatar.State);
            avatar.IsInside = Copy(_isInside, avatar.IsInside);
            avatar.IsPresent = _isPresent;
            avatar.Teleports = _teleports;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private static bool[]? Copy(bool[]? from, bool[]? to)
        {
            if (from is null or [])
                return from;
            from.AsSpan().CopyTo(to ??= new bool[from.Length]);
            return to;
        }
    }

    private sealed class Entry(int tables, int loops)
    {
        public readonly object[] Tables = new object[tables];
        public readonly long[] LoopsDueMs = new long[loops];
        public SavedAvatar[] Avatars = [];
        public long Tick;
        public long WorldTimeMs;
        public ulong Transaction;
        public ulong RandomCounter;
    }
}
