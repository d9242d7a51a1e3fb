using System.Collections.Immutable;
using System.Net.Http.Json;

namespace Egregore.Server.Tests.Support;

/// <summary>A game with a server side. Each text that begins with <c>hush-</c> must stay on the server.</summary>
public sealed partial class Vault : Game
{
    private const string Signature = "hush-constant";

    public enum Metal
    {
        Gold,
        Silver,
    }

    [Table]
    public partial record Purse([Key] string Name, long Coins);

    protected override void OnJoin(ReducerContext ctx) => ctx.Log.Info("hush-join");

    [Reducer(Predicted = true)]
    private void Dig(ReducerContext ctx, string name)
    {
        Add(ctx, name, "shown-predicted".Length);
        ctx.Start(Calls.Notify(name));
        if (!ctx.IsPrediction)
            Audit();
    }

    [Reducer]
    private long Add(ReducerContext ctx, string name, long coins = 1)
    {
        var purse = new Purse(name, (Purses.Find(name)?.Coins ?? 0) + coins);
        Purses.Put(purse.Coins < 0 ? throw ctx.Reject("Not enough coins.") : purse);
        return purse.Coins;
    }

    [Reducer]
    private bool Guess(ReducerContext ctx, string word) =>
        word == Solution() || Words.All.Any(one => one + "hush-lambda" == word) || "hush-bytes"u8.Length == word.Length;

    [Reducer(Internal = true)]
    private string Echo(
        ReducerContext ctx,
        PeerId player,
        Position at,
        Metal metal,
        ImmutableArray<string> tags,
        double? x
    ) => FormattableString.Invariant($"{player} {at.X} {at.Y} {metal} {string.Join('+', tags)} {x}");

    [Reducer(Internal = true)]
    private void Break(ReducerContext ctx) => throw new InvalidOperationException("hush-internal");

    [Reducer(Internal = true)]
    private void End(ReducerContext ctx)
    {
        ctx.Start(Calls.Notify("all"));
        ctx.CloseRoom("The game is over.");
    }

    [Reducer(Webhook = true)]
    private int Paid(ReducerContext ctx, string customerId, int cents, string body)
    {
        Add(ctx, customerId, cents);
        return body.Length;
    }

    [Effect(OnSuccess = nameof(Notified))]
    private async Task Notify(EffectContext ctx, string name) =>
        await ctx.Http.PostAsJsonAsync(ctx.Config["Hooks:Url"] + "hush-effect", new { name, Signature });

    private void Notified(ReducerContext ctx, string name) => Add(ctx, name, 100 + Solution().Count(char.IsDigit));

    private static string Solution() => "hush-helper";

    [ServerOnly]
    private static void Audit(string why = "") => Assert.NotEqual("hush-method", why);

    [ServerOnly]
    private static class Words
    {
        public static readonly string[] All = ["hush-initializer"];
    }
}
