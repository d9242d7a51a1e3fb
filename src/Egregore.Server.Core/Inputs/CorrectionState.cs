namespace Egregore.Server.Core.Inputs;

/// <summary>Whether one connection's prediction is wrong, and when it may be corrected.</summary>
internal sealed class CorrectionState
{
    /// <summary>The minimum interval between two corrections.</summary>
    public const int IntervalMs = 100;

    // A row that is written in every tick could otherwise wait for a busy journal for ever.
    private const int HeldMsMax = 250;

    private long _sentMs;
    private long _seriesStartMs;
    private long? _heldSinceMs;

    /// <summary>Whether the client's prediction differs from the avatar's state.</summary>
    public bool IsNeeded { get; private set; }

    public void Request() => IsNeeded = true;

    /// <summary>Like <see cref="Request"/>, but it does not wait for the interval.</summary>
    public void RequestAtOnce()
    {
        IsNeeded = true;
        _sentMs = 0;
    }

    /// <summary>For a client that predicts nothing.</summary>
    public void Cancel() => IsNeeded = false;

    public bool IsDue(long nowMs) => IsNeeded && nowMs - _sentMs >= IntervalMs;

    /// <summary>Holds a due correction back. Returns false once it has waited too long.</summary>
    public bool TryHold(long nowMs) => nowMs - (_heldSinceMs ??= nowMs) < HeldMsMax;

    /// <summary>Records a correction, and returns for how many milliseconds they have followed each other.</summary>
    public long OnSent(long nowMs)
    {
        if (nowMs - _sentMs > 4 * IntervalMs)
            _seriesStartMs = nowMs;
        IsNeeded = false;
        _sentMs = nowMs;
        _heldSinceMs = null;
        return nowMs - _seriesStartMs;
    }
}
