using Egregore.Kernels.Work;

namespace Egregore.Tasks.Work;

/// <summary>Limits the fuel that each player may order, and that the world buys from helpers.</summary>
/// <remarks>
/// Each limit is a leaky bucket. A player is charged a task's expected fuel on submission, and the difference at the
/// end. Keys are free, so allowances alone would bound nothing: all players together get half of the world's budget.
/// </remarks>
internal sealed class Budgets(WorkOptions options, IWorkLedger ledger)
{
    public const int PayersMax = 65_536;

    // Each bucket holds this many seconds' worth of its rate.
    private const double PlayerBurstSeconds = 50;
    private const double CosmeticBurstSeconds = 500;
    private const double WorldBurstSeconds = 600;

    // Each task has a fixed cost. An operator who raises SendFuel to keep tasks on the server does not raise it.
    private const long OverheadFuelMax = 500_000;
    private const long SweepEveryUs = 1_000_000;

    private readonly Dictionary<(PeerId Player, bool IsCosmetic), Bucket> _payers = [];
    private readonly Bucket _world = new(options.WorldFuelPerSecond);
    private long _sweepAtUs;

    public bool IsWorldOverBudget(PeerId payer, long nowUs) =>
        _world.Drain(nowUs) >= options.WorldFuelPerSecond * WorldBurstSeconds / (payer.IsNone ? 1 : 2);

    public void ChargeWorld(ulong fuel) => _world.Used += fuel;

    /// <summary>Charges the task's payer: its allowance or, if that is used up, its credits.</summary>
    public bool TryCharge(TaskEntry task, long nowUs)
    {
        var key = KeyOf(task);
        if (key.Player.IsNone)
            return true;
        var rate = key.IsCosmetic ? options.PlayerCosmeticFuelPerSecond : options.PlayerFuelPerSecond;
        if (!_payers.TryGetValue(key, out var bucket))
        {
            if (!EnsurePayerCapacity(nowUs))
                return false;
            _payers[key] = bucket = new Bucket(rate);
        }

        var fuel = task.FuelExpected + Math.Min(options.SendFuel, OverheadFuelMax);
        if (bucket.Drain(nowUs) >= rate * (key.IsCosmetic ? CosmeticBurstSeconds : PlayerBurstSeconds))
            return ledger.TrySpend(key.Player, Math.Max(1, task.Kernel.PriceOf((ulong)fuel)), nowUs);
        bucket.Used += fuel;
        return true;
    }

    /// <summary>Replaces the expected fuel in the payer's allowance with what the task has used.</summary>
    public void CorrectCharge(TaskEntry task, double fuel)
    {
        if (_payers.TryGetValue(KeyOf(task), out var bucket))
            bucket.Used = Math.Max(0, bucket.Used + fuel - task.FuelExpected);
    }

    private static (PeerId Player, bool IsCosmetic) KeyOf(TaskEntry task) =>
        (task.Work.Payer, task.Class == VerificationClass.Cosmetic);

    /// <summary>Only empty buckets are forgotten, so a flood of new keys renews nobody's allowance.</summary>
    private bool EnsurePayerCapacity(long nowUs)
    {
        if (_payers.Count >= PayersMax && nowUs >= _sweepAtUs)
        {
            _sweepAtUs = nowUs + SweepEveryUs;
            foreach (var (key, bucket) in _payers)
            {
                if (bucket.Drain(nowUs) == 0)
                    _payers.Remove(key);
            }
        }

        return _payers.Count < PayersMax;
    }

    private sealed class Bucket(long fuelPerSecond)
    {
        private long _atUs;

        public double Used { get; set; }

        /// <summary>Drains the bucket up to a time, and returns the fuel that is left in it.</summary>
        public double Drain(long nowUs)
        {
            (Used, _atUs) = (Math.Max(0, Used - ((nowUs - _atUs) / 1e6 * fuelPerSecond)), nowUs);
            return Used;
        }
    }
}
