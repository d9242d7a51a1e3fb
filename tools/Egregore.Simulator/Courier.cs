using Egregore.Simulator.Checkers;

namespace Egregore.Simulator;

/// <summary>The outside service that effects call.</summary>
/// <remarks>An attempt runs on the thread pool, but the simulator waits for it.</remarks>
internal sealed class Courier(ulong seed, Ledger ledger, RunLog log) : IServiceProvider
{
    private readonly DeterministicRandom _random = new(seed);
    private readonly Dictionary<long, string> _keys = [];

    /// <summary>The percentage of attempts that fail.</summary>
    public int FailuresPercent { get; set; } = 30;

    public static Courier Of(EffectContext ctx) => (Courier)ctx.Services.GetService(typeof(Courier))!;

    public object? GetService(Type serviceType) => serviceType == typeof(Courier) ? this : null;

    public Task<long> Carry(EffectContext ctx, long token)
    {
        log.Count("attempts of effects");
        // An effect starts only when its transaction is durable.
        ledger.Observe(token);
        var hasOtherKey = !_keys.TryAdd(token, ctx.IdempotencyKey) && _keys[token] != ctx.IdempotencyKey;
        if (hasOtherKey && !ledger.IsForgotten(token))
            log.Fail(new(Property.Durability, "an effect has two idempotency keys", $"#{token}"));
        if (!_random.Chance(FailuresPercent, 100))
            return Task.FromResult(token);
        ctx.Log.Warning("The courier is late.");
        throw _random.Chance(1, 3) ? ctx.Fail("The courier has refused.") : new PlantedException();
    }
}
