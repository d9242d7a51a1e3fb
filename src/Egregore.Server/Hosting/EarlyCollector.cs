namespace Egregore.Server.Hosting;

/// <summary>
/// Collects the youngest generation at a good moment, shortly before the runtime would. The runtime collects when
/// something allocates, which is nearly always inside a tick. V8 uses the time between two frames in this way
/// (Degenbaev and others, "Idle Time Garbage Collection Scheduling", 2016).
/// </summary>
/// <remarks>Belongs to one thread.</remarks>
internal sealed class EarlyCollector
{
    private const long UsualBudgetBytes = 16 << 20;

    // The last quarter of the runtime's budget is for the tick that crosses this.
    private readonly long _allocatedBytesMin = BudgetBytes * 3 / 4;
    private int _collections;
    private long _allocatedBefore;

    /// <summary>What the runtime lets a program allocate between two collections, at most.</summary>
    private static long BudgetBytes =>
        GC.GetConfigurationVariables().GetValueOrDefault("GCGen0MaxBudget") is long bytes and > 0
            ? bytes
            : UsualBudgetBytes;

    public void CollectIfDue()
    {
        if (GC.CollectionCount(0) == _collections)
        {
            if (GC.GetTotalAllocatedBytes() - _allocatedBefore < _allocatedBytesMin)
                return;
            // The runtime adds the older generations when they are due, and collects the oldest in the background.
            GC.Collect(0, GCCollectionMode.Forced, blocking: false);
        }

        _collections = GC.CollectionCount(0);
        _allocatedBefore = GC.GetTotalAllocatedBytes();
    }
}
