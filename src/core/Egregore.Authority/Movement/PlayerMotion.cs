namespace Egregore.Authority.Movement;

/// <summary>
/// One player in the server's simulation: its recent states, and the inputs that wait for their tick.
/// </summary>
/// <remarks>Belongs to the world's loop. <see cref="PlayerSimulation"/> advances it.</remarks>
internal sealed class PlayerMotion
{
    // Receipts refer to states that are up to three batches old.
    private const int HistorySeconds = 4;

    // Inputs wait for the measured delay, which is at most a second, and may be half a second early.
    private const int InputSeconds = 2;

    private readonly int _stateBytes;
    private readonly int _inputBytes;
    private readonly int _historyTicks;
    private readonly byte[] _states;
    private readonly byte[] _inputs;
    private readonly InputTag[] _inputTags;
    private readonly long _firstTick;
    private readonly int _rateHz;
    private (long Tick, long Ticks) _late;

    public InputDelay Delay;

    public PlayerMotion(IMotion rules, int delayMsMax, long tick, ReadOnlySpan<byte> state)
    {
        (_stateBytes, _inputBytes, _rateHz) = (rules.StateSizeBytes, rules.InputSizeBytes, rules.TickRateHz);
        _historyTicks = HistorySeconds * rules.TickRateHz;
        _states = new byte[_historyTicks * _stateBytes];
        _inputTags = new InputTag[InputSeconds * rules.TickRateHz];
        _inputs = new byte[_inputTags.Length * _inputBytes];
        Delay = new InputDelay(delayMsMax);
        _firstTick = Tick = ReceivedTick = tick;
        state.CopyTo(StateAt(tick));
        Reckoned = state.ToArray();
    }

    /// <summary>The newest tick that has been computed. It and all earlier ones are final.</summary>
    public long Tick { get; private set; }

    /// <summary>
    /// The newest tick for which the client can no longer send an input; at least <see cref="Tick"/>.
    /// </summary>
    public long ReceivedTick { get; set; }

    public Span<byte> State => StateAt(Tick);

    /// <summary>The state that the player would have if it had kept its last timely input.</summary>
    public byte[] Reckoned { get; }

    /// <summary>The oldest tick that <see cref="StateAt"/> has.</summary>
    public long OldestTick => Math.Max(_firstTick, Tick - _historyTicks + 1);

    /// <summary>The last tick at which a reducer teleported the player. Lag compensation stops there.</summary>
    public long TeleportTick { get; set; }

    /// <summary>The last ticks that the client has predicted without knowing of a reducer's change.</summary>
    public (long First, long Last) MovedTicks { get; set; }

    /// <summary>Ticks up to this one are from an outage or a handoff. No call runs before it.</summary>
    public long CatchUpTick { get; set; }

    /// <summary>Ticks up to this one are from an outage, and fire no triggers.</summary>
    public long OutageTick { get; set; }

    /// <summary>Until this time, no input is late: the server itself has kept the player waiting.</summary>
    public long ExcusedUntilMs { get; set; }

    /// <summary>Until this time, inputs may be a batch late; <see cref="long.MaxValue"/> while it may batch.</summary>
    public long BatchesUntilMs { get; set; }

    /// <summary>Until this time, a neighbour's receipt confirms that the player shows its inputs on time.</summary>
    public long ConfirmedUntilMs { get; set; }

    /// <summary>Until this time, a rule or another zone needs the inputs at every tick.</summary>
    public long StreamUntilMs { get; set; }

    /// <summary>Until this time, a viewer draws the player from a server feed.</summary>
    public long FedUntilMs { get; set; }

    /// <summary>When the state in its snapshots was brought up to date; 0 if it may be a batch old.</summary>
    public long ShownMs { get; set; }

    /// <summary>The last tick that was computed with the player's own input.</summary>
    public long InputTick { get; set; }

    /// <summary>By how many ticks its inputs were overdue in the last second of ticks, at most.</summary>
    public long RecentLateTicks => Tick - _late.Tick < _rateHz ? _late.Ticks : 0;

    /// <summary>Whether the last step left the state as it was.</summary>
    public bool IsAtRest { get; set; }

    /// <summary>Whether the client's prediction differs from the state.</summary>
    public bool NeedsCorrection { get; set; }

    public long CorrectedMs { get; set; }

    /// <summary>The start of the last series of corrections.</summary>
    public long WrongSinceMs { get; set; }

    /// <summary>Whether a teleport has to be stored, so that a crash does not undo it.</summary>
    public bool NeedsStoring { get; set; }

    /// <summary>Reducer calls that wait for their tick, in order. Null until the first one does.</summary>
    public Queue<(long Tick, byte[] Request)>? HeldCalls { get; set; }

    /// <summary>For each of the game's areas, whether the player is inside.</summary>
    public bool[] IsInside { get; set; } = [];

    /// <summary>A lower bound of the distance to the nearest boundary of an area, in 1/256 unit.</summary>
    public long TriggerDistance { get; set; } = long.MaxValue;

    /// <param name="tick">From <see cref="OldestTick"/> to <see cref="Tick"/>.</param>
    public Span<byte> StateAt(long tick) => _states.AsSpan((int)(tick % _historyTicks) * _stateBytes, _stateBytes);

    /// <summary>Makes a state that of the next tick.</summary>
    public void Append(ReadOnlySpan<byte> state)
    {
        state.CopyTo(StateAt(++Tick));
        ReceivedTick = Math.Max(ReceivedTick, Tick);
    }

    /// <summary>Records that viewers have been shown so many ticks without the player's inputs.</summary>
    public void NoteLate(long ticks)
    {
        if (ticks >= RecentLateTicks)
            _late = (Tick, ticks);
    }

    /// <summary>Lets ticks pass without a step. Their inputs are lost.</summary>
    public void SkipTo(long tick)
    {
        if (tick - Tick >= _historyTicks)
        {
            State.CopyTo(StateAt(tick - _historyTicks));
            Tick = tick - _historyTicks;
        }

        while (Tick < tick)
            Append(State);
    }

    /// <summary>Forgets the inputs that wait, because a new connection sends them again.</summary>
    public void DropInputs()
    {
        Array.Clear(_inputTags);
        ReceivedTick = Tick;
        HeldCalls?.Clear();
    }

    public bool HasRoomFor(long tick) => tick - Tick <= _inputTags.Length;

    /// <summary>Its tick must be later than <see cref="ReceivedTick"/>; see <see cref="HasRoomFor"/>.</summary>
    public void AddInput(InputTag tag, ReadOnlySpan<byte> input)
    {
        var slot = (int)(tag.Tick % _inputTags.Length);
        _inputTags[slot] = tag;
        input.CopyTo(_inputs.AsSpan(slot * _inputBytes));
        ReceivedTick = tag.Tick;
    }

    public bool TryGetInput(long tick, out ReadOnlySpan<byte> input, out InputTag tag)
    {
        var slot = (int)(tick % _inputTags.Length);
        input = _inputs.AsSpan(slot * _inputBytes, _inputBytes);
        tag = _inputTags[slot];
        return tag.Tick == tick;
    }
}

/// <summary>What the server knows of one input.</summary>
/// <param name="Tick">Its tick.</param>
/// <param name="Checksum">Of the state that the client predicts after the tick; 0 if it does not say.</param>
/// <param name="IsBatched">Whether it came after the input window, as only a batch may.</param>
internal readonly record struct InputTag(long Tick, uint Checksum, bool IsBatched);
