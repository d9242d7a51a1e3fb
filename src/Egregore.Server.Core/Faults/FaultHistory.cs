using Egregore.Server.Core.Routing;
using Egregore.World;

namespace Egregore.Server.Core.Faults;

/// <summary>How a world restarts.</summary>
/// <param name="DelayMs">The time until it opens its journal again.</param>
/// <param name="TrialMs">How long it then runs before players and the host can reach it.</param>
internal readonly record struct RestartPlan(int DelayMs, int TrialMs);

/// <summary>
/// The recent faults of one world, which outlast its restarts. They decide when it restarts, which calls it drops, and
/// whom it keeps out. One thread at a time records, and any thread may read.
/// </summary>
/// <remarks>
/// A client can also cause a fault that shows only in a later tick, so a fault outside any message proves nothing. A
/// world that repeats such faults gets a trial without clients. Only failed trials and journals that do not open make
/// it unrecoverable. See docs/decisions/0161-a-world-restarts-alone.md.
/// </remarks>
internal sealed class FaultHistory
{
    /// <summary>A player is kept out when its messages have run in this many faults.</summary>
    public const int FaultsPerPlayerMax = 3;

    /// <summary>An address admits no new player after this many, which takes three keys or more.</summary>
    public const int FaultsPerAddressMax = 3 * FaultsPerPlayerMax;

    public const int KeptOutMs = 5 * 60_000;

    /// <summary>A world cannot recover when this many attempts in a row have failed.</summary>
    public const int RecoveriesMax = 6;

    /// <summary>After this long without a fault, the back-off is reset, and a lost room is tried again.</summary>
    public const int CalmMs = 60_000;

    private const int RememberedMs = 15 * 60_000;

    /// <summary>The back-off allows fewer faults than this in <see cref="RememberedMs"/>.</summary>
    private const int RememberedMax = 1_024;

    private const int BackoffMsMin = 250;
    private const int DoublingsMax = 8;

    // Clients can drive the first two to their bounds, and other players have to wait that long.
    private const int DelayMsMax = 1_000;
    private const int TrialMsMax = 2_000;
    private const int RecoveryDelayMsMax = 4_000;

    private volatile Entry[] _messages = [];
    private volatile (ulong Number, string Reducer)[] _scheduled = [];
    private volatile int _failedRecoveries;
    private int _faultsInRow;
    private long _lastFaultMs;

    /// <summary>Whether an attempt to recover has failed since the last fault.</summary>
    public bool HasFailedRecovery => _failedRecoveries > 0;

    /// <summary>Whether the world was given up less than <see cref="CalmMs"/> ago.</summary>
    public bool CannotRecover(long nowMs) =>
        _failedRecoveries >= RecoveriesMax && nowMs - Volatile.Read(ref _lastFaultMs) < CalmMs;

    /// <summary>Records a fault of a world that clients could reach, or in a call that one may have stored.</summary>
    public RestartPlan Record(WorldFault fault, long nowMs)
    {
        var earlier = nowMs - _lastFaultMs < CalmMs ? _faultsInRow : 0;
        _faultsInRow = earlier + 1;
        _failedRecoveries = 0;
        Volatile.Write(ref _lastFaultMs, nowMs);
        if (fault.Scheduled is { } call)
        {
            _scheduled = [.. _scheduled.TakeLast(RememberedMax - 1), (call.Id, call.Reducer)];
            return new(BackoffMs(earlier, DelayMsMax), TrialMs: 0);
        }

        if (fault.Message is not { } message)
            return new(DelayMs: 0, BackoffMs(earlier, TrialMsMax));
        _messages = [.. Recent(nowMs).TakeLast(RememberedMax - 1), new(message, nowMs)];
        return new(BackoffMs(earlier, DelayMsMax), TrialMs: 0);
    }

    /// <summary>Records that the world did not open, or faulted in its trial. Null: it cannot recover.</summary>
    public RestartPlan? RecordFailedRecovery(long nowMs)
    {
        Volatile.Write(ref _lastFaultMs, nowMs);
        var failures = ++_failedRecoveries;
        return failures < RecoveriesMax ? new(BackoffMs(failures, RecoveryDelayMsMax), TrialMsMax) : null;
    }

    /// <summary>Whether a call has run in a fault. Its client repeats it after the restart.</summary>
    public bool IsDropped(ulong session, uint request)
    {
        foreach (var entry in _messages)
        {
            if (entry.Message.Call == (session, request))
                return true;
        }

        return false;
    }

    /// <summary>Whether a scheduled call has run in a fault. A restart keeps it, but may postpone it.</summary>
    public bool IsDropped(ScheduledCall call) => _scheduled.Contains((call.Id, call.Reducer));

    /// <summary>The message for a player who is kept out; null if it is not.</summary>
    /// <param name="player">The player.</param>
    /// <param name="address">Its address.</param>
    /// <param name="hasSession">Such a player is not kept out for what its neighbours have done.</param>
    /// <param name="nowMs">The current time.</param>
    public string? FindRefusal(PeerId player, string address, bool hasSession, long nowMs)
    {
        if (_messages is [])
            return null;
        var site = AddressPrefix.SiteOf(address);
        Entry[] ofPlayer = [.. Recent(nowMs).Where(entry => entry.Message.Player == player)];
        Entry[] ofAddress = [.. Recent(nowMs).Where(entry => site.Contains(entry.Message.Address))];
        if (MinutesLeft(ofPlayer, FaultsPerPlayerMax, nowMs) is > 0 and var minutes)
            return $"Your messages have made this world fail several times. Try again in {minutes} minutes.";
        // One fault is enough here, or keys that have joined beforehand would get three each.
        var isSpared = hasSession && ofPlayer is [];
        return !isSpared && MinutesLeft(ofAddress, FaultsPerAddressMax, nowMs) is > 0 and var left
            ? $"Messages from your address have made this world fail many times. Try again in {left} minutes."
            : null;
    }

    private static int BackoffMs(int earlier, int msMax) =>
        earlier == 0 ? 0 : Math.Min(msMax, BackoffMsMin << Math.Min(earlier - 1, DoublingsMax));

    private static int MinutesLeft(Entry[] faults, int faultsMax, long nowMs) =>
        faults.Length < faultsMax ? 0 : (int)Math.Ceiling((faults[^1].AtMs + KeptOutMs - nowMs) / 60_000.0);

    private IEnumerable<Entry> Recent(long nowMs) => _messages.Where(entry => nowMs - entry.AtMs < RememberedMs);

    private sealed record Entry(FaultedMessage Message, long AtMs);
}
