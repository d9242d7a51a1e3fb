using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Egregore.World;

/// <summary>Opens the scopes in which a game's code runs within its <see cref="StepBudget"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StepMeter
{
    /// <summary>Code that runs for each row, player or tick gets this fraction of the steps.</summary>
    internal const int ShortDivisor = 100;

    internal StepMeter(StepBudget budget) => Budget = budget;

    /// <summary>The host's clock, for <see cref="StepBudget.TimeMsMax"/>. Null: there is no time limit.</summary>
    public TimeProvider? Clock { get; set; }

    /// <summary>The steps of the scope that ended last.</summary>
    public long LastSteps { get; private set; }

    internal StepBudget Budget { get; set; }

    internal StepBudget BackstopBudget => field ??= Budget.ForBackstop();

    /// <summary>What the last scope costs a <see cref="StepThrottle"/>; 0 unless it exceeded the budget.</summary>
    internal long LastPenaltyMs { get; private set; }

    private long NowMs => Clock is null ? 0 : (long)Clock.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>Begins a call with the whole budget. Dispose the scope on the same thread.</summary>
    public StepScope Begin() => new(this, PushCall(divisor: 1, Clock), null);

    /// <summary>
    /// Begins engine code that may reach any of a game's code, such as a getter or an exception's message. All of it
    /// that has no scope of its own shares one generous budget, so that none can block the thread.
    /// </summary>
    internal StepScope BeginBackstop() =>
        new(null, StepCounter.Frame.Push(ScopeKind.Backstop, this, BackstopBudget.StepsMax, Clock), null);

    /// <summary>Like <see cref="BeginRecord"/>, with the open scope's meter. Without one, it has no limit.</summary>
    internal static StepScope BeginNested(int divisor = 1) =>
        StepCounter.Frame.Meter is { } meter ? meter.BeginRecord(divisor) : default;

    /// <summary>
    /// Begins code of a record, such as its constructor, which the engine repeats at will. It has steps of its own, and
    /// a time limit only within a call, so what has passed once passes again. It leaves <see cref="LastSteps"/> alone.
    /// </summary>
    internal StepScope BeginRecord(int divisor = 1) =>
        new(null, PushCall(divisor, StepCounter.Frame.Kind == ScopeKind.Call ? Clock : null), null);

    /// <summary>Whether the build has added the step budget to a type's assembly.</summary>
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2026",
        Justification = "Only clients are trimmed. They then read a motion's position without a budget."
    )]
    internal static bool IsWoven(Type type) => type.Assembly.GetType("<StepBudget>") is not null;

    /// <summary>Begins code that runs for each row, player or tick, with a hundredth of the steps.</summary>
    /// <param name="throttle">The throttle for that code.</param>
    /// <exception cref="StepBudgetException">It has exceeded the budget so often that it has to pause.</exception>
    public StepScope BeginShort(StepThrottle throttle) => Begin(throttle, ShortDivisor);

    /// <summary>Begins code that runs again and again, with a fraction of the steps.</summary>
    internal StepScope Begin(StepThrottle throttle, int divisor = 1) =>
        throttle.Cause is { } cause && Clock is not null && throttle.IsClosed(NowMs)
            ? throw new StepBudgetException($"It was skipped after repeated failures: {cause.Message}")
            : new(this, PushCall(divisor, Clock), throttle);

    [StackTraceHidden]
    internal void End(StepFrame frame, StepThrottle? throttle)
    {
        var overrun = frame.Overrun;
        LastSteps = frame.Steps;
        LastPenaltyMs = overrun is null ? 0 : (long)Math.Ceiling(frame.ElapsedMs * StepThrottle.TimeFactor);
        if (overrun is not null && throttle is not null)
        {
            throttle.Cause = overrun;
            throttle.Charge(NowMs, LastPenaltyMs);
        }
        frame.End();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private StepFrame PushCall(int divisor, TimeProvider? clock) =>
        StepCounter.Frame.Push(ScopeKind.Call, this, Budget.StepsMax / divisor, clock);
}

/// <summary>One run of game code. The default value stands for code that needs no budget.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly ref struct StepScope
{
    private readonly StepMeter? _meter;
    private readonly StepFrame? _frame;
    private readonly StepThrottle? _throttle;

    /// <param name="meter">Records what the scope has used; null if nobody is charged for it.</param>
    /// <param name="frame">The open scope.</param>
    /// <param name="throttle">Is charged for an overrun.</param>
    internal StepScope(StepMeter? meter, StepFrame frame, StepThrottle? throttle) =>
        (_meter, _frame, _throttle) = (meter, frame, throttle);

    /// <summary>Ends the scope.</summary>
    /// <exception cref="StepBudgetException">The code has exceeded its budget.</exception>
    [StackTraceHidden]
    public void Dispose()
    {
        if (_meter is null)
            _frame?.End();
        else
            _meter.End(_frame!, _throttle);
    }
}

/// <summary>
/// A leaky bucket of milliseconds. A budget limits one call; this limits how often such calls can be repeated.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StepThrottle
{
    /// <summary>An overrun costs this many times its duration, so overruns take at most a tenth of a thread.</summary>
    internal const int TimeFactor = 10;

    private const int BurstMs = 2_000;

    private long _emptyAtMs;

    /// <summary>The last overrun of code that runs in short scopes.</summary>
    internal StepBudgetException? Cause { get; set; }

    internal bool IsClosed(long nowMs) => _emptyAtMs - nowMs > BurstMs;

    internal void Charge(long nowMs, long costMs) => _emptyAtMs = Math.Max(_emptyAtMs, nowMs) + costMs;
}
