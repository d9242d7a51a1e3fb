using Egregore.Wire;
using Egregore.Work.Credits;

namespace Egregore.Work;

/// <summary>A leaky bucket of fuel. The default value is empty: nothing is used.</summary>
internal struct Allowance
{
    public double Used;
    private long _atUs;

    /// <summary>Lets time pass, and returns what is used then.</summary>
    public double Drain(long fuelPerSecond, long nowUs)
    {
        Used = Math.Max(0, Used - ((nowUs - _atUs) / 1e6 * fuelPerSecond));
        _atUs = nowUs;
        return Used;
    }
}

// What players may ask for, and what a world may buy from helpers.
public sealed partial class WorkCoordinator
{
    private const long SweepUs = 1_000_000;

    // Each task has a fixed cost. An operator who raises SendFuel to keep tasks on the server does not raise it.
    private const long OverheadFuelMax = 500_000;

    private readonly Dictionary<(PeerId Player, bool IsCosmetic), Allowance> _payers = [];
    private long _sweepAtUs;

    /// <summary>Players' tasks leave half of the budget to the world's own, however many keys ask.</summary>
    private bool IsOverBudget(WorldEntry world, PeerId payer, long nowUs) =>
        world.Budget.Drain(_options.WorldFuelPerSecond, nowUs) >= _options.WorldFuelMax / (payer.IsNone ? 1 : 2);

    /// <summary>Charges a player for the expected fuel: its allowance or, if that is used up, its credits.</summary>
    private bool TryCharge(
        PeerId payer,
        WorldEntry world,
        KernelEntry kernel,
        VerificationClass kind,
        double fuel,
        long nowUs
    )
    {
        if (payer.IsNone)
            return true;
        var key = (payer, IsCosmetic: kind == VerificationClass.Cosmetic);
        if (!_payers.TryGetValue(key, out var allowance) && !HasRoomForPayer(nowUs))
            return false;
        var fuelMax = key.IsCosmetic ? _options.PlayerCosmeticFuelMax : _options.PlayerFuelMax;
        fuel += Math.Min(_options.SendFuel, OverheadFuelMax);
        if (allowance.Drain(RateOf(key.IsCosmetic), nowUs) < fuelMax)
            allowance.Used += fuel;
        // With payments, work credits have been paid into a wallet, and must not be spent a second time.
        else if (AuditsPay || !TryBuy(payer, world, kernel, fuel, nowUs))
            return false;
        _payers[key] = allowance;
        return true;
    }

    private bool TryBuy(PeerId payer, WorldEntry world, KernelEntry kernel, double fuel, long nowUs)
    {
        var price = (long)Math.Max(1, fuel * kernel.Manifest.PricePerMegafuel * world.Terms.PricePermille / 1e9);
        if (
            Ledger.BalanceOf(AccountId.Of(payer)) < price
            || !Ledger.TryTransfer(AccountId.Of(payer), AccountId.Of(world.Id), price, nowUs, out var line)
        )
        {
            return false;
        }

        StandingVersion++;
        Enter();
        _sink.Posted(line);
        Exit(nowUs);
        return true;
    }

    /// <summary>Replaces the expected fuel in the payer's allowance with what the task has used.</summary>
    private void CorrectCharge(TaskEntry task, ulong fuel)
    {
        if (task.Payer.IsNone)
            return;
        var key = (task.Payer, task.Class == VerificationClass.Cosmetic);
        if (!_payers.TryGetValue(key, out var allowance))
            return;
        allowance.Used = Math.Max(0, allowance.Used + fuel - task.FuelExpected);
        _payers[key] = allowance;
    }

    /// <summary>Only full allowances are forgotten, so a flood of new keys renews nobody's.</summary>
    private bool HasRoomForPayer(long nowUs)
    {
        if (_payers.Count >= _options.PayersMax && nowUs >= _sweepAtUs)
        {
            _sweepAtUs = nowUs + SweepUs;
            foreach (var (key, allowance) in _payers)
            {
                if (allowance.Drain(RateOf(key.IsCosmetic), nowUs) == 0)
                    _payers.Remove(key);
            }
        }

        return _payers.Count < _options.PayersMax;
    }

    private long RateOf(bool isCosmetic) =>
        isCosmetic ? _options.PlayerCosmeticFuelPerSecond : _options.PlayerFuelPerSecond;
}
