using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Egregore.World;

/// <summary>What a <see cref="StepFrame"/> limits.</summary>
internal enum ScopeKind
{
    /// <summary>Nothing: a static constructor, or a thread that runs no world.</summary>
    Unlimited,

    /// <summary>One run of a game's code, including the scopes that it opens.</summary>
    Call,

    /// <summary>All of a game's code that the engine reaches outside of a call.</summary>
    Backstop,
}

/// <summary>What one scope has used of its budget. Each thread reuses a stack of these.</summary>
/// <remarks>
/// The clock and the allocated bytes are first read at the first check, so a short call reads neither.
/// </remarks>
[StackTraceHidden]
internal sealed class StepFrame(StepFrame? outer)
{
    private const int FirstCheckSteps = 64;

    // The total steps that all finally blocks may take after an overrun.
    private const int CleanUpSteps = 10_000;
    private const long NotRead = long.MinValue;

    private StepFrame? _inner;
    private TimeProvider? _clock;
    private long _stepsMax;
    private long _counted;
    private int _granted;
    private long _startBytes;
    private long _startTimestamp;
    private int _outerFuel;
    private int _outerDepth;

    /// <summary>A check takes a browser as long as 30 steps, and protects no other player there.</summary>
    private static int CheckSteps => OperatingSystem.IsBrowser() ? 4_096 : 256;

    public StepFrame? Outer => outer;

    public ScopeKind Kind { get; private set; }

    /// <summary>The meter that has opened the scope; null if it has no limits.</summary>
    public StepMeter? Meter { get; private set; }

    /// <summary>The scope's budget; null if it has no limits.</summary>
    public StepBudget? Budget { get; private set; }

    /// <summary>The first exception for an exceeded limit.</summary>
    public StepBudgetException? Overrun { get; private set; }

    /// <summary>Whether the cleanup after an overrun has exceeded a limit too.</summary>
    public bool IsAborted { get; private set; }

    /// <summary>The number of lazy LINQ operators that this scope has called.</summary>
    public uint Operators { get; set; }

    public long Steps => _counted + _granted - StepCounter.Fuel;

    /// <summary>The real time since the first check; 0 without a clock.</summary>
    public double ElapsedMs =>
        _startTimestamp == NotRead ? 0 : _clock!.GetElapsedTime(_startTimestamp).TotalMilliseconds;

    /// <summary>
    /// Restarts the clock after the engine has waited, because that time must not count against the game's code.
    /// </summary>
    public void RestartClock()
    {
        _startTimestamp = NotRead;
        outer?.RestartClock();
    }

    /// <summary>Opens a scope inside this one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public StepFrame Push(ScopeKind kind, StepMeter? meter, int stepsMax, TimeProvider? clock)
    {
        var frame = _inner ??= new StepFrame(this);
        frame.Kind = kind;
        frame.Meter = meter;
        frame.Budget = kind == ScopeKind.Backstop ? meter!.BackstopBudget : meter?.Budget;
        frame._stepsMax = stepsMax;
        frame._clock = clock;
        frame._outerFuel = StepCounter.Fuel;
        frame._outerDepth = StepCounter.Depth;
        frame._counted = 0;
        frame._startBytes = NotRead;
        frame._startTimestamp = NotRead;
        StepCounter.Fuel = frame._granted = Math.Min(FirstCheckSteps, stepsMax);
        if (Kind != ScopeKind.Call)
        {
            StepCounter.Depth = 0;
        }
        return StepCounter.Frame = frame;
    }

    /// <summary>Closes this scope, and throws if it has exceeded its budget.</summary>
    public void End()
    {
        var overrun = Overrun;
        Pop();
        // A library may have swallowed or wrapped it, and a finally block may have thrown something else.
        if (overrun is not null)
        {
            ExceptionDispatchInfo.Throw(overrun);
        }
    }

    /// <summary>Closes this scope. What it has used counts in an outer call too, but not in a backstop.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Pop()
    {
        var steps = Kind != ScopeKind.Unlimited && outer!.Kind == ScopeKind.Call ? Steps : 0;
        if (outer!.Kind == ScopeKind.Backstop)
        {
            outer._startBytes = NotRead;
            outer._startTimestamp = NotRead;
        }
        StepCounter.Fuel = (int)Math.Max(int.MinValue / 2, _outerFuel - steps);
        StepCounter.Depth = _outerDepth;
        StepCounter.Frame = outer;
        Overrun = null;
        IsAborted = false;
        Operators = 0;
    }

    public void Check(string site)
    {
        if (Budget is not { } budget)
        {
            StepCounter.Fuel = int.MaxValue;
            return;
        }
        var steps = Steps;
        if (steps > _stepsMax || IsAborted)
        {
            var where = Kind == ScopeKind.Backstop ? " outside any reducer" : "";
            Exceed(site, $"took more than {_stepsMax:N0} steps{where}", nameof(budget.StepsMax));
        }
        _counted = steps;
        StepCounter.Fuel = _granted = (int)Math.Min(CheckSteps, _stepsMax - steps);
        CheckBytes(0, site);
        if (_startTimestamp == NotRead)
        {
            _startTimestamp = _clock?.GetTimestamp() ?? NotRead;
        }
        else if (ElapsedMs > budget.TimeMsMax && Overrun is null && !Debugger.IsAttached)
        {
            Exceed(site, $"ran for more than {budget.TimeMsMax:N0} ms", nameof(budget.TimeMsMax));
        }
    }

    /// <summary>Checks what has been allocated, together with what is about to be.</summary>
    public void CheckBytes(double moreBytes, string site)
    {
        if (Budget is not { } budget)
        {
            return;
        }
        var bytes = GC.GetAllocatedBytesForCurrentThread();
        _startBytes = _startBytes == NotRead ? bytes : _startBytes;
        if (bytes - _startBytes + moreBytes > budget.BytesMax)
        {
            Exceed(site, $"allocates more than {budget.BytesMax:N0} bytes", nameof(budget.BytesMax));
        }
    }

    public void CheckDepth(string site)
    {
        if (Budget is not { } budget)
        {
            StepCounter.Depth = 0;
            return;
        }
        if (StepCounter.Depth > budget.DepthMax)
        {
            Exceed(site, $"is more than {budget.DepthMax:N0} calls deep", nameof(budget.DepthMax));
        }
        CheckStack(site);
    }

    public void CheckStack(string site, string advice = "Replace the recursion with a loop")
    {
        if (Budget is not null && !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            // Cleanup would need more of the stack.
            IsAborted = true;
            Fail(site, $"has filled its thread's stack. {advice}");
        }
    }

    [DoesNotReturn]
    public void Fail(string site, string what)
    {
        var exception = new StepBudgetException($"{site} {what}.");
        IsAborted |= Overrun is not null;
        Overrun ??= exception;
        _counted = Steps;
        (_stepsMax, _startBytes) = (_counted + CleanUpSteps, NotRead);
        StepCounter.Fuel = 0;
        _granted = 0;
        StepCounter.Depth = 0;
        throw exception;
    }

    [DoesNotReturn]
    private void Exceed(string site, string what, string limit) =>
        Fail(site, $"{what}. If it needs that much, raise {limit} in the game's Budget");
}
