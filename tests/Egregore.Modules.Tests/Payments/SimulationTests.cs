using Egregore.Payments.Tests.Support;
using Egregore.Tools.Scenarios.Money;

namespace Egregore.Payments.Tests;

/// <summary>The simulation occupies the thread pool, for which a real server's reads wait only five seconds.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;

[Collection(nameof(Alone))]
public sealed class SimulationTests
{
    [Fact]
    public async Task The_books_stay_balanced_after_a_few_kills()
    {
        var report = await MoneyReport.SimulateAsync(seed: 1, runs: 12, killsMax: 1, months: 2, CancellationToken.None);
        Assert.True(report is { Failure: null, Purchases: > 0, Payouts: > 0, Chargebacks: > 0 }, report.ToString());
    }

    [Theory]
    [Trait("Suite", "Soak")]
    [InlineData(300, 1, 6)]
    [InlineData(600, int.MaxValue, 2)]
    public async Task The_books_stay_balanced_in_long_runs_and_with_kills_at_any_step(
        int runs,
        int killsMax,
        int months
    )
    {
        var report = await MoneyReport.SimulateAsync((ulong)Soak.Seed, runs, killsMax, months, CancellationToken.None);
        Assert.True(report is { Failure: null, Purchases: > 0 }, report.ToString());
    }

    [SchemaFact]
    public async Task Its_requests_pass_Stripes_schema_which_refuses_invalid_ones()
    {
        using var rig = new MoneyRig { Sign = StripeJudge.Sign };
        Assert.Null((await new MoneyRun(rig, seed: 1).RunAsync()).Failure);
        StripeJudge.AssertValid(rig.Stripe);
        var checkout = rig.Stripe.Requests.First(one => one.Path == "/v1/checkout/sessions");
        foreach (var invalid in (string[])["&colour=red", "&line_items[0][colour]=red", "&expires_at=soon"])
            Assert.NotEmpty(StripeJudge.ProblemOf(checkout with { Form = checkout.Form + invalid }));
    }

    private sealed class SchemaFactAttribute : FactAttribute
    {
        public SchemaFactAttribute() =>
            Skip = StripeJudge.HasSchema ? null : "Stripe's schema is missing, so no request is checked against it.";
    }
}
