namespace Egregore;

/// <summary>
/// The limits of one reducer call or query. A call that exceeds one fails with a <see cref="StepBudgetException"/>.
/// </summary>
public sealed record StepBudget
{
    /// <summary>
    /// The number of steps, 1,000 to 1,000,000,000. A step is roughly one iteration of a loop, or one call of a lambda
    /// or a recursive method. The same build counts the same steps on every server, in replays and in tests. Code that
    /// runs for each row or tick, such as a visibility method or a motion's step, gets a hundredth. Default 10,000,000.
    /// </summary>
    public int StepsMax { get; init; } = 10_000_000;

    /// <summary>
    /// The depth of recursion, 32 to 100,000. Each KiB of <c>stackalloc</c> counts as one level. A call also fails if
    /// its thread's stack is nearly full. Default 1,000.
    /// </summary>
    public int DepthMax { get; init; } = 1_000;

    /// <summary>The bytes that a call may allocate, including garbage; at least 1 MiB. Default 128 MiB.</summary>
    public long BytesMax { get; init; } = 128 << 20;

    /// <summary>
    /// The real time that a call may take, in milliseconds; at least 10. It stops loops around slow library calls.
    /// It does not apply in replays, in a <c>TestWorld</c>, or while a debugger is attached. Default 2,000.
    /// </summary>
    public int TimeMsMax { get; init; } = 2_000;

    /// <summary>
    /// Returns the type's name. The compiler's version would add unused code to the browser's download.
    /// </summary>
    public override string ToString() => nameof(StepBudget);

    /// <summary>Ten times this budget, and at least ten times the default. The depth stays the same.</summary>
    internal StepBudget ForBackstop()
    {
        const long Factor = 10;
        var least = new StepBudget();
        return this with
        {
            StepsMax = (int)Math.Min(int.MaxValue, Factor * Math.Max(StepsMax, least.StepsMax)),
            BytesMax = Factor * Math.Max(BytesMax, least.BytesMax),
            TimeMsMax = (int)Math.Min(int.MaxValue, Factor * Math.Max(TimeMsMax, least.TimeMsMax)),
        };
    }

    /// <exception cref="ArgumentException">A limit is out of range.</exception>
    internal StepBudget Validated()
    {
        Check(StepsMax, 1_000, 1_000_000_000, nameof(StepsMax));
        Check(DepthMax, World.StepCounter.UncheckedDepth, 100_000, nameof(DepthMax));
        Check(BytesMax, 1 << 20, 1L << 40, nameof(BytesMax));
        Check(TimeMsMax, 10, int.MaxValue, nameof(TimeMsMax));
        return this;

        static void Check(long value, long min, long max, string name)
        {
            if (value < min || value > max)
            {
                throw new ArgumentException($"Budget.{name} is {value}; it must be {min} to {max}.");
            }
        }
    }
}

/// <summary>
/// Game code has exceeded its <see cref="StepBudget"/>. The message names the method, the line and the limit. The
/// game's own code cannot catch it.
/// </summary>
public sealed class StepBudgetException : Exception
{
    private const int TraceLinesMax = 24;

    internal StepBudgetException(string message)
        : base(message) { }

    /// <summary>The stack trace, without the middle of a deep recursion.</summary>
    public override string? StackTrace =>
        base.StackTrace?.Split('\n') is { Length: > TraceLinesMax } lines
            ? string.Join('\n', lines, 0, TraceLinesMax / 2)
                + $"\n   ... {lines.Length - TraceLinesMax} more\n"
                + string.Join('\n', lines, lines.Length - (TraceLinesMax / 2), TraceLinesMax / 2)
            : base.StackTrace;
}
