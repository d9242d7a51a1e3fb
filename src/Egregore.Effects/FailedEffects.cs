using System.Collections.Immutable;
using Egregore.Effects;
using Egregore.World;

namespace Egregore;

/// <summary>
/// The operator's reducers for effects that have failed without an <c>OnFailure</c> method, as in
/// <c>egregore call retry_effects</c>. Every game with an effect has them; do not list this module.
/// </summary>
internal sealed partial class FailedEffects : Module
{
    // Keeps the list small enough for a return value.
    private const int ListedMax = 6;
    private const int ErrorLengthMax = 160;

    // Keeps a transaction within its limit of changes.
    private const int ChangedMax = 1_000;

    internal FailedEffects() { }

    /// <summary>Describes the newest failed effects: the name, the key and the error of each.</summary>
    [Reducer(Internal = true)]
    private ImmutableArray<string> ListFailedEffects(ReducerContext ctx)
    {
        var failed = Find(ctx, "");
        var lines = failed
            .TakeLast(ListedMax)
            .Select(one => $"{one.Effect.Effect} {one.Effect.Key}: {Cut(one.Effect.Error)}");
        return [.. failed.Length > ListedMax ? lines.Prepend($"{failed.Length - ListedMax} older ones, and:") : lines];

        static string Cut(string error) => error[..Math.Min(error.Length, ErrorLengthMax)];
    }

    /// <summary>Starts up to 1,000 failed effects again, with their idempotency keys. Returns their number.</summary>
    [Reducer(Internal = true)]
    private int RetryEffects(ReducerContext ctx, string key = "")
    {
        var failed = Remove(ctx, key);
        foreach (var effect in failed)
            Outbox.Put(ctx, effect with { Attempts = 0, Error = "" }, EffectState.Running);
        return failed.Length;
    }

    /// <summary>Deletes up to 1,000 failed effects, and returns their number.</summary>
    [Reducer(Internal = true)]
    private int DiscardEffects(ReducerContext ctx, string key = "")
    {
        var failed = Remove(ctx, key);
        foreach (var effect in failed)
            EffectData.Delete(ctx.Db, effect.Key);
        return failed.Length;
    }

    private static PendingEffect[] Remove(ReducerContext ctx, string key)
    {
        var failed = Find(ctx, key).Take(ChangedMax).ToArray();
        if (key.Length > 0 && failed.Length == 0)
            throw ctx.Reject("No failed effect has this key.");
        foreach (var (id, _) in failed)
            ctx.Cancel(id);
        return [.. failed.Select(one => one.Effect)];
    }

    private static (ScheduledId Id, PendingEffect Effect)[] Find(ReducerContext ctx, string key) =>
        [
            .. from call in Outbox.Calls(ctx.Db).Rows
            let effect = EffectCalls.Read(call)
            where effect is { State: (byte)EffectState.Failed } && (key.Length == 0 || effect.Key == key)
            select (new ScheduledId(call.At, call.Id), effect!),
        ];
}
