using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Content.Tests;

public enum Element
{
    Fire,
    Ice,
}

public sealed record Rune(Element Element, [Between(0.1, 0.3)] float Chance);

public sealed record Weapon(
    string Name,
    [Between(1, 50)] int Damage,
    [Between(0, 2)] ImmutableArray<Rune> Runes = default,
    [Sprite(2, 2)] string Icon = "..\n.."
);

/// <summary>A game with a custom asset kind.</summary>
public sealed partial class Armoury : Game
{
    public static readonly Content<Weapon> Weapons = new()
    {
        Validate = (weapon, check) => check.Budget("Power", weapon.Damage + (10 * weapon.Runes.Length), 50),
        Generate = random => new Weapon("Club", random.Next(1, 200)),
    };

    public override IReadOnlyList<Module> Modules => [Weapons, new ContentModule(new() { StoredMax = 6 })];

    [Reducer]
    private int Wield(ReducerContext ctx, string id) => ctx.FindAsset<Weapon>(id)?.Damage ?? 0;

    [Reducer]
    private string WhoAmI(ReducerContext ctx) => NameOf(ctx.Sender);

    [Reducer]
    private void Win(ReducerContext ctx) => ctx.Establish(ctx.Sender);
}

/// <summary>The same weapons, with a marketplace.</summary>
public sealed partial class Bazaar : Game
{
    public override IReadOnlyList<Module> Modules => [Armoury.Weapons, new Payments.PaymentsModule()];

    [Reducer]
    private void Win(ReducerContext ctx) => ctx.Establish(ctx.Sender);
}

/// <summary>The requests that a player makes in the studio.</summary>
internal static class StudioRequests
{
    public static StudioResponse AskStudio(this TestPlayer player, Request request) =>
        TrustedBytes.Read<StudioResponse>(
            player.RequestModule("content", new StudioRequest { Request = request }.ToArray())
        );

    public static ImmutableArray<AssetInfo> Browse(this TestPlayer player) =>
        player.AskStudio(Request.Browse(new Browse { Count = 100 })).Assets;

    /// <summary>Returns the asset's id.</summary>
    public static string Share(this TestPlayer player, Weapon weapon)
    {
        var bytes = Armoury.Weapons.Encode(weapon);
        Assert.Equal("", player.AskStudio(Request.Share(new Share { Asset = bytes })).Text);
        return ContentId.Of(bytes).ToString();
    }
}
