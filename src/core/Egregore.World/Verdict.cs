namespace Egregore;

/// <summary>The result of validating a motion state against the previous one.</summary>
public enum VerdictKind : byte
{
    /// <summary>The rules allow the step.</summary>
    Accept = 0,

    /// <summary>The rules forbid the step; the reason names the rule.</summary>
    Reject = 1,

    /// <summary>
    /// The step cannot be validated (a gap, a late state, unknown terrain). It never counts against a player.
    /// </summary>
    Ignore = 2,
}

/// <summary>A verdict and, for a rejection, its reason.</summary>
public readonly record struct Verdict(VerdictKind Kind, string Reason)
{
    /// <summary>The rules allow the step.</summary>
    public static Verdict Accept { get; } = new(VerdictKind.Accept, "");

    /// <summary>The step cannot be validated on this machine.</summary>
    public static Verdict Ignore { get; } = new(VerdictKind.Ignore, "");

    /// <summary>The rules forbid the step.</summary>
    /// <param name="reason">
    /// A constant string that names the rule. Validation is a hot path, so do not format it.
    /// </param>
    public static Verdict Reject(string reason) => new(VerdictKind.Reject, reason);
}
