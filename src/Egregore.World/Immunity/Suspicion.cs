using System.ComponentModel;

namespace Egregore.World.Immunity;

/// <summary>
/// Turns many unreliable observations of a player into one accusation. The score rises with each suspicious one, and
/// falls with each normal one. With a detector that is right four times out of five, an honest player is accused once
/// in 4¹², or 17 million, observations, and a cheater after twenty.
/// </summary>
/// <remarks>A sequential probability ratio test (Wald, 1945) that restarts whenever it favours the player.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public struct Suspicion
{
    private const int ScoreThreshold = 12;
    private const int RepeatMs = 5_000;

    private int _score;
    private long _quietUntilMs;

    /// <summary>Adds an observation. Returns whether to accuse the player now: at most once in five seconds.</summary>
    public bool Add(bool isSuspicious, long nowMs)
    {
        _score = Math.Clamp(_score + (isSuspicious ? 1 : -1), 0, 2 * ScoreThreshold);
        if (!isSuspicious || _score < ScoreThreshold || nowMs < _quietUntilMs)
            return false;
        _quietUntilMs = nowMs + RepeatMs;
        return true;
    }
}
