using System.ComponentModel;

namespace Egregore.World;

/// <summary>When a client plays an event. The default value stands for "at once".</summary>
/// <param name="AtMs">The server time of its transaction.</param>
/// <param name="IsInterpolated">Whether it follows the interpolated rows, and not the other players.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EventTiming(long AtMs, bool IsInterpolated)
{
    private const int FlagBits = 2;
    private const uint IsTimedFlag = 1;
    private const uint IsInterpolatedFlag = 2;
    private const uint OwnRuleSequence = 2;

    /// <summary>That of an event of a seat rule, for the client that predicts the seat. It is played at once.</summary>
    public static EventTiming OfOwnRule => new() { IsOfOwnRule = true };

    /// <summary>Whether the client may have played the event already.</summary>
    public bool IsOfOwnRule { get; private init; }

    /// <summary>Reads the sequence number of an event's envelope.</summary>
    /// <param name="sequence">The low 30 bits of the time, above two flags.</param>
    /// <param name="serverMs">The server's clock, give or take a few days.</param>
    public static EventTiming Unpack(uint sequence, long serverMs)
    {
        if (sequence == OwnRuleSequence)
            return OfOwnRule;
        var aheadMs = (int)(sequence - ((uint)serverMs << FlagBits)) >> FlagBits;
        return (sequence & IsTimedFlag) == 0 ? default : new(serverMs + aheadMs, (sequence & IsInterpolatedFlag) != 0);
    }

    /// <summary>The sequence number for its envelope.</summary>
    public uint Pack()
    {
        if (AtMs == 0)
            return IsOfOwnRule ? OwnRuleSequence : 0;
        return ((uint)AtMs << FlagBits) | IsTimedFlag | (IsInterpolated ? IsInterpolatedFlag : 0);
    }
}
