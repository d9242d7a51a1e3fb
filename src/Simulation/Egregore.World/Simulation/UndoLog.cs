namespace Egregore.World;

/// <summary>
/// What a <see cref="Simulation"/> needs to roll back its newest ticks: its state as it was before each of them. Tables
/// are copied on write, so undoing costs the same however many writes it reverts.
/// </summary>
internal sealed class UndoLog(Simulation simulation, Table[] tables, int ticksMax)
{
    private readonly List<Entry> _entries = [];

    /// <summary>Call it before a tick changes anything.</summary>
    public void Begin(long tick)
    {
        if (_entries.Count == ticksMax)
            _entries.RemoveAt(0);
        var avatars = simulation.Avatars.All.ConvertAll(avatar => new SavedAvatar(
            avatar,
            [.. avatar.State],
            (bool[]?)avatar.IsInside?.Clone(),
            avatar.IsPresent,
            avatar.Teleports
        ));
        _entries.Add(
            new Entry(
                tick,
                simulation.WorldTimeMs,
                simulation.Transaction,
                simulation.Random?.Counter ?? 0,
                [.. simulation.Timers.LoopsDueMs],
                avatars,
                Array.ConvertAll(tables, static table => table.Snapshot())
            )
        );
    }

    /// <summary>
    /// Restores the state before a tick. Returns false, and changes nothing, if that is not in the log.
    /// </summary>
    public bool TryUndo(long tick)
    {
        var index = _entries.FindIndex(entry => entry.Tick == tick);
        if (index < 0)
            return false;
        var before = _entries[index];
        for (var i = 0; i < tables.Length; i++)
            tables[i].Restore(before.Tables[i]);
        _entries.RemoveRange(index, _entries.Count - index);
        (simulation.WorldTimeMs, simulation.Transaction) = (before.WorldTimeMs, before.Transaction);
        simulation.Random?.Counter = before.RandomCounter;
        before.LoopsDueMs.CopyTo(simulation.Timers.LoopsDueMs, 0);
        simulation.Avatars.Clear();
        foreach (var (avatar, state, isInside, isPresent, teleports) in before.Avatars)
        {
            state.CopyTo(avatar.State, 0);
            (avatar.IsInside, avatar.IsPresent, avatar.Teleports) = (isInside, isPresent, teleports);
            simulation.Avatars.Add(avatar);
        }

        return true;
    }

    /// <summary>A table's rows before a tick; null if the log lacks that tick or table.</summary>
    public IEnumerable<object>? RowsBefore(long tick, Table table) =>
        Array.IndexOf(tables, table) is >= 0 and var index && _entries.Find(entry => entry.Tick == tick) is { } before
            ? table.ObjectsIn(before.Tables[index])
            : null;

    private sealed record SavedAvatar(Avatar Avatar, byte[] State, bool[]? IsInside, bool IsPresent, byte Teleports);

    private sealed record Entry(
        long Tick,
        long WorldTimeMs,
        ulong Transaction,
        ulong RandomCounter,
        long[] LoopsDueMs,
        List<SavedAvatar> Avatars,
        object[] Tables
    );
}
