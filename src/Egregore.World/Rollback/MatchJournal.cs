namespace Egregore.World.Rollback;

/// <summary>
/// Stores a rollback room's match, so that it continues after a restart although its tables are not durable, and so
/// that players can watch it again. The journal gets what a client gets, keyframes and confirmations, and recovery runs
/// them through a <see cref="Replica"/>.
/// </summary>
/// <remarks>
/// The ticks are stored once a second, after a confirmed event, and with every other write to the journal. So a durable
/// result, such as a prize, is never stored without the tick that has caused it, and is not paid again.
/// </remarks>
/// <param name="transactor">The room's transactor.</param>
/// <param name="recorder">Provides the recorded ticks.</param>
/// <param name="replaySeconds">How much of the past to keep.</param>
internal sealed class MatchJournal(Transactor transactor, TickRecorder recorder, int replaySeconds)
{
    public const string TableName = "$match";

    // Recovery and a seek in a replay simulate this much at most.
    private const int KeyframeSeconds = 10;

    // The parts are in memory. Beyond this size, the oldest are dropped.
    private const int ReplayBytesMax = 1024 * 1024;
    private const int PartOverheadBytes = 64;

    private readonly Table<MatchPart, long> _parts = transactor.Db.Table<MatchPart, long>();
    private readonly uint _rules = ReplayFile.RulesOf(transactor.Definition);
    private readonly int _rateHz = transactor.Definition.Motion!.TickRateHz;
    private readonly PartWriter _scratch = new();
    private long _storedTick;
    private long _keyframeTick;
    private long? _index;

    /// <summary>Stores the ticks since the last call, unless they have changed nothing.</summary>
    /// <param name="isLast">
    /// Whether the room is stopping. It then stores a keyframe, from which other rules can continue too.
    /// </param>
    public void Store(bool isLast = false)
    {
        var needsKeyframe = isLast && _parts.Rows.LastOrDefault() is { Keyframe.IsEmpty: true };
        // A room that nobody has entered stays blank.
        var isBlank = _parts.Count == 0 && transactor.Simulation.Avatars.Count == 0 && !recorder.IsLoaded;
        if (!(recorder.HasChanges || needsKeyframe) || isBlank)
            return;
        var isCovered = recorder.Covers(_storedTick);
        var hasKeyframe = isLast || !isCovered || recorder.Tick - _keyframeTick >= KeyframeSeconds * _rateHz;
        _index = (_index ?? _parts.Rows.LastOrDefault()?.Index ?? 0) + 1;
        var part = new MatchPart
        {
            Index = _index.Value,
            Tick = recorder.Tick,
            Rules = _rules,
            Confirmation = isCovered ? Encode(to => recorder.WriteConfirmation(_storedTick, to)) : default,
            Keyframe = hasKeyframe ? Encode(recorder.WriteKeyframe) : default,
            Rows = hasKeyframe ? default : Encode(recorder.WritePendingRows),
        };
        transactor.Write(() =>
        {
            ((Table)_parts).Put(part);
            if (!hasKeyframe)
                return;
            MatchPart[] parts = [.. _parts.Rows];
            foreach (var old in parts.AsSpan(0, FindStart(parts, replaySeconds)))
                _parts.Drop(old);
        });
        (_storedTick, _keyframeTick) = (part.Tick, hasKeyframe ? part.Tick : _keyframeTick);
        recorder.HasChanges = recorder.HasHeldEvent = false;
    }

    /// <summary>Writes the file with at least the last seconds, as far as they are kept; nothing if none are.</summary>
    /// <param name="seconds">The number of seconds.</param>
    /// <param name="untilMs">For a delayed spectator, the time at which the file ends.</param>
    /// <param name="to">Gets the file.</param>
    /// <returns>False if no part is old enough yet, but one can still become old enough within the limits.</returns>
    public bool TryWriteReplay(uint seconds, long? untilMs, PartWriter to)
    {
        if (untilMs is null)
            Store();
        var lastTick = untilMs is { } ms ? new MotionClock(_rateHz).TickAt(ms) : long.MaxValue;
        MatchPart[] parts = [.. _parts.Rows.TakeWhile(part => part.Tick <= lastTick)];
        if (replaySeconds == 0 || parts.Length == 0 || parts[^1].Rules != _rules)
            return untilMs is null || _parts.Rows.Sum(SizeOf) > ReplayBytesMax / 2;
        ReplayFile.Write(transactor.Definition, parts.AsSpan(FindStart(parts, seconds)), to);
        return true;
    }

    /// <summary>
    /// Replaces the public rows that are not durable with those of the stored match, and returns its avatars. Returns
    /// null, and changes nothing, if there is no match or these rules do not reproduce it.
    /// </summary>
    /// <param name="onLost">Gets the reason why a stored match cannot go on.</param>
    public Avatars? Recover(Action<string>? onLost)
    {
        MatchPart[] parts = [.. _parts.Rows];
        var replica = new Replica(new Database(transactor.Definition), default);
        if (parts.Length == 0)
            return null;
        if (parts[^1].Rules != _rules)
            return Lost("it is from another version of the game");
        var start = FindStart(parts, seconds: 0);
        replica.Load(parts[start].Keyframe.Span);
        foreach (var part in parts.AsSpan(start + 1))
        {
            replica.Confirm(part.Tick, part.Confirmation.Span);
            replica.Advance(replica.ConfirmedTick);
        }

        if (replica.State != ReplicaState.Synchronized)
            return Lost("the rules have changed, or are not deterministic");
        var state = new PublicState(replica.Simulation);
        state.ApplyRows(parts[^1].Rows.Span);
        transactor.Write(() =>
        {
            foreach (var stored in state.Tables.Where(table => !table.Definition.IsDurable))
            {
                var table = transactor.Db.Find(stored.Definition.Id)!;
                // The key counters of private tables share a table with the others.
                if (!table.Definition.IsSystem)
                    table.DeleteAll();
                foreach (var row in stored.Objects)
                    table.Put(row);
            }
        });
        return replica.Simulation.Avatars;

        Avatars? Lost(string reason)
        {
            onLost?.Invoke(reason);
            return null;
        }
    }

    /// <summary>
    /// The newest keyframe that is at least this long before the end, or else the oldest within the bounds.
    /// </summary>
    private int FindStart(MatchPart[] parts, long seconds)
    {
        var (start, bytes) = (-1, 0);
        for (var i = parts.Length - 1; i >= 0 && parts[i].Rules == _rules; i--)
        {
            bytes += SizeOf(parts[i]);
            if (start >= 0 && (bytes > ReplayBytesMax || parts[^1].Tick - parts[start].Tick >= seconds * _rateHz))
                break;
            start = parts[i].Keyframe.IsEmpty ? start : i;
        }

        return start;
    }

    private static int SizeOf(MatchPart part) =>
        PartOverheadBytes + part.Confirmation.Length + part.Keyframe.Length + part.Rows.Length;

    private byte[] Encode(Action<PartWriter> write)
    {
        _scratch.Clear();
        write(_scratch);
        return _scratch.Written.ToArray();
    }
}
