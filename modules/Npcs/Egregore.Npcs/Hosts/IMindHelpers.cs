namespace Egregore.Npcs;

/// <summary>The helpers that may run some of one world's minds. The world pays for their tasks.</summary>
public interface IMindHelpers
{
    /// <summary>The fuel below which a task is cheaper to run than to send.</summary>
    long SendFuel { get; }

    /// <summary>Selects the cloud workers that have the game, and such helpers of these devices.</summary>
    /// <returns>Their number.</returns>
    int Refresh(IEnumerable<PeerId> devices);

    /// <summary>Starts a task. The callback runs on any thread, at least once, and must be short.</summary>
    void Submit(byte[] percepts, ulong fuel, int deadlineMs, Action<MindResult> report);
}

/// <summary>The result of a batch of thoughts. A later one for the same batch is the verdict on the first.</summary>
/// <param name="Output">Untrusted decisions; empty if the task has failed.</param>
/// <param name="Helper">The device that has computed them; null for the server.</param>
/// <param name="IsCloud">Whether that is a cloud worker.</param>
/// <param name="RanOnServer">Whether the server has run the thoughts, also as an audit.</param>
/// <param name="IsCorrection">Whether a helper's answer was wrong.</param>
public sealed record MindResult(
    ReadOnlyMemory<byte> Output,
    PeerId? Helper,
    bool IsCloud,
    bool RanOnServer,
    bool IsCorrection
);
