using System.Text.Json;

namespace Egregore.Tools.Scenarios.Money;

/// <summary>The totals of <c>simulate money</c>.</summary>
public sealed record MoneyReport
{
    /// <summary>The shortest scenario in which earnings are paid out and then charged back.</summary>
    public const int MonthsByDefault = 2;

    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
    };

    /// <summary>All runs, with and without a kill.</summary>
    public int Runs { get; internal set; }

    /// <summary>The seeds, each of which has one run without a kill.</summary>
    public int Scenarios { get; private set; }

    /// <summary>Acknowledged orders.</summary>
    public int Purchases { get; internal set; }

    /// <summary>Transfers that the provider has made.</summary>
    public int Payouts { get; internal set; }

    /// <summary>Disputes that were opened.</summary>
    public int Chargebacks { get; internal set; }

    /// <summary>Checks that found less than was paid or acknowledged.</summary>
    public int Lost { get; internal set; }

    /// <summary>Checks that found more than was paid or acknowledged.</summary>
    public int Doubled { get; internal set; }

    /// <summary>Broken invariants, and differences from the provider's statement.</summary>
    public int Unbalanced { get; internal set; }

    /// <summary>The credits of money that the ring has gained, without <see cref="LateChargebackDebt"/>.</summary>
    public decimal Minted { get; internal set; }

    /// <summary>What the ring has gained by chargebacks after the holding period, and visibly owes.</summary>
    public decimal LateChargebackDebt { get; internal set; }

    /// <summary>One failure, with its seed and step; null if there is none.</summary>
    public string? Failure { get; internal set; }

    /// <summary>Runs each scenario once undisturbed, and then once for each of its steps with a kill there.</summary>
    /// <param name="seed">The seed of the first scenario.</param>
    /// <param name="runs">The total number of runs.</param>
    /// <param name="killsMax">
    /// The maximum number of kills per scenario. If it has more steps, the kills are spread evenly.
    /// </param>
    /// <param name="months">The length of a scenario.</param>
    /// <param name="cancel">Cancels the simulation.</param>
    public static async Task<MoneyReport> SimulateAsync(
        ulong seed,
        int runs,
        int killsMax,
        int months,
        CancellationToken cancel
    )
    {
        var sum = new MoneyReport();
        for (; sum.Runs < runs; seed++, sum.Scenarios++)
        {
            var steps = await sum.RunAsync(seed, months, killAt: 0);
            var kills = Math.Min(Math.Min(steps, killsMax), runs - sum.Runs);
            await Parallel.ForAsync(0, kills, cancel, async (i, _) =>
                await sum.RunAsync(seed, months, 1 + (((2 * i) + 1) * steps / (2 * kills)))
            );
        }
        return sum;
    }

    /// <summary>One line of JSON.</summary>
    public string ToJsonLine() => JsonSerializer.Serialize(this, Json);

    /// <inheritdoc/>
    public override string ToString() =>
        $"{Runs} runs of {Scenarios} scenarios: {Purchases} purchases, {Payouts} payouts, {Chargebacks} chargebacks\n"
        + $"lost {Lost}, doubled {Doubled}, unbalanced {Unbalanced}, minted {Minted}\n"
        + $"the ring's debt from chargebacks after the holding period: {LateChargebackDebt}\n{Failure ?? "passed"}";

    /// <summary>Adds one run, and returns its steps.</summary>
    private async Task<int> RunAsync(ulong seed, int months, int killAt)
    {
        using var rig = new MoneyRig { KillAt = killAt };
        var run = await new MoneyRun(rig, seed, months).RunAsync();
        lock (Json)
        {
            Runs += run.Runs;
            Purchases += run.Purchases;
            Payouts += run.Payouts;
            Chargebacks += run.Chargebacks;
            Lost += run.Lost;
            Doubled += run.Doubled;
            Unbalanced += run.Unbalanced;
            Minted += run.Minted;
            LateChargebackDebt += run.LateChargebackDebt;
            Failure ??= run.Failure is null ? null : $"--seed {seed}, killed at step {killAt}: {run.Failure}";
        }
        return rig.Steps;
    }
}
