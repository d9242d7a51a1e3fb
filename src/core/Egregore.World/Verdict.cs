namespace Egregore;

/// <summary>What a check of one reflex state against the one before it says.</summary>
public enum VerdictKind : byte
{
    /// <summary>The rules allow the step.</summary>
    Accept = 0,

    /// <summary>The rules forbid the step; the reason says which.</summary>
    Reject = 1,

    /// <summary>Cannot be judged (a gap, a late state, terrain not known here); never held against a peer.</summary>
    Ignore = 2,
}

/// <summary>A verdict and, for a rejection, its reason.</summary>
public readonly record struct Verdict(VerdictKind Kind, string Reason)
{
    /// <summary>The rules allow the step.</summary>
    public static Verdict Accept { get; } = new(VerdictKind.Accept, "");

    /// <summary>Cannot be judged here.</summary>
    public static Verdict Ignore { get; } = new(VerdictKind.Ignore, "");

    /// <summary>The rules forbid the step.</summary>
    /// <param name="reason">A constant text that names the rule: verdicts are on a hot path and do not format.</param>
    public static Verdict Reject(string reason) => new(VerdictKind.Reject, reason);
}
