using Egregore.Kernels.Work;
using Egregore.Protocol;

namespace Egregore.Tasks.Work;

/// <summary>What the host knows of a helper that connects.</summary>
/// <param name="Owner">Its authenticated key. Reputation, balance and bans belong to it.</param>
/// <param name="Slots">How many tasks it runs at once; at least 1.</param>
/// <param name="Tier">A player's machine, or one of the operator's workers.</param>
/// <param name="AddressRange">A hash of its network, or 0. Helpers of one network never get the same task.</param>
public readonly record struct HelperProfile(PeerId Owner, int Slots, HelperTier Tier = default, ulong AddressRange = 0);

/// <summary>Sends the coordinator's messages to one helper. It may read the coordinator, but not change it.</summary>
public interface IHelperLink
{
    /// <summary>Sends a task under a new lease.</summary>
    void Assign(WorkAssign assignment);

    /// <summary>Says that a lease has ended, and its result is no longer wanted.</summary>
    void Cancel(ulong lease);

    /// <summary>Sends the final verdict on a result.</summary>
    void SendReceipt(Receipt receipt);

    /// <summary>Sends <see cref="WorkCoordinator.StandingOf"/>, because the reputation has fallen.</summary>
    void SendStanding();
}

/// <summary>One connection of a helper.</summary>
public sealed class HelperEntry
{
    internal const int BlocksMax = 64;

    internal HelperEntry(HelperProfile profile, OwnerEntry owner, IHelperLink link) =>
        (Profile, Owner, Link) = (profile, owner, link);

    /// <summary>The profile that it joined with.</summary>
    public HelperProfile Profile { get; }

    /// <summary>The measurements of its owner, one for each kernel that it has run.</summary>
    public IEnumerable<SpeedEstimate> Speeds =>
        Owner.Records.Values.Select(record => record.Speed).Where(speed => speed.IsMeasured);

    internal OwnerEntry Owner { get; }

    /// <summary>Null once it has left.</summary>
    internal IHelperLink? Link { get; set; }
    internal bool IsPaused { get; set; }

    /// <summary>The number of further tasks that it accepts. Only <see cref="HelperPool"/> sets it.</summary>
    internal int FreeSlots { get; set; }

    /// <summary>Its position in the pool, while it has free slots.</summary>
    internal int PoolIndex { get; set; }
    internal HelperLoad Load { get; set; }
    internal HashSet<Lease> Leases { get; } = [];

    /// <summary>The expected fuel of its leases.</summary>
    internal double LeasedFuel { get; set; }

    /// <summary>The kernels and blocks that it has last claimed to hold.</summary>
    internal HashSet<KernelHash> Held { get; } = [];

    /// <summary>The shared blocks that it is known to hold.</summary>
    internal Queue<KernelHash> Blocks { get; } = new();

    /// <summary>The time by which this much fuel raises its load, in microseconds.</summary>
    internal double LoadOf(KernelEntry kernel, double fuel)
    {
        var speed = Owner.Find(kernel)?.Speed.FuelPerUs ?? kernel.SpeedGuess;
        return fuel / (Math.Min(speed, kernel.SpeedMax) * Profile.Slots);
    }

    /// <summary>Predicts the time from a lease to its result. The wait for a busy slot is part of the total.</summary>
    internal (double TotalUs, double WaitUs, double JitterUs) Predict(TaskEntry task, long nowUs)
    {
        // 20 Mbit/s.
        const double SendUsPerByte = 0.4;
        var estimate = Owner.Find(task.Kernel)?.Speed ?? SpeedEstimate.Unknown;
        var (speed, latencyUs, jitterUs) = estimate.Current(task.Kernel.SpeedGuess, nowUs);
        var sendUs = task.Block is { } block && !Blocks.Contains(block.Hash) ? block.Bytes.Length * SendUsPerByte : 0;
        var waitUs = Leases.Count < Profile.Slots ? 0 : LeasedFuel / (speed * Profile.Slots);
        return (sendUs + latencyUs + waitUs + (task.FuelExpected / speed), waitUs, jitterUs);
    }
}

/// <summary>The run time that a helper was given for each slot, in microseconds, with a half-life of 2 s.</summary>
internal readonly record struct HelperLoad(double Us, long AtUs)
{
    private const long HalfLifeUs = 2_000_000;

    public double At(long nowUs) => Us * Decay.Factor(nowUs - AtUs, HalfLifeUs);

    public HelperLoad Plus(double us, long nowUs) => new(Math.Max(0, At(nowUs) + us), nowUs);
}
