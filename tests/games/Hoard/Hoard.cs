using System.Collections.Immutable;
using System.Numerics;

namespace Egregore.Games;

/// <summary>A game that keeps every supported type in its chests.</summary>
public sealed partial class Hoard : Game
{
    public enum Rank : short
    {
        Two = 2,
        Ace = 14,
    }

    public interface IMark;

    public abstract record Spell;

    public sealed record Heal(double Amount) : Spell, IMark;

    public sealed record Sleep : Spell;

    public sealed record Combo(ImmutableArray<Spell> Steps, Spell? Last) : Spell;

    public record struct Spot(int X, sbyte Y) : IMark;

    public readonly record struct Label(string Text, long Serial);

    public sealed record Chain(Rank Rank, Chain? Next);

    public sealed record Pair<T>(T Left, T Right);

    public record Item(string Name, int Count = 1)
    {
        public ImmutableList<string> Tags { get; init; } = [];

        public Item Doubled => this with { Count = 2 * Count };
    }

    public sealed record Numbers(
        bool Flag,
        sbyte Tiny,
        byte Small,
        short Half,
        ushort Port,
        uint Count,
        ulong Huge,
        float Narrow,
        double Wide
    );

    public sealed record Geometry(
        Vector2 Flat,
        Vector3 Solid,
        Vector4 Colour,
        Quaternion Turn,
        Position At,
        (int X, float Y) Tile
    );

    public sealed record Maybes(
        int? Count,
        Rank? Rank,
        string? Text,
        Vector2? At,
        Label? Label,
        Item? Item,
        ImmutableArray<int>? Rolls,
        ImmutableHashSet<Rank>? Ranks,
        ReadOnlyMemory<byte>? Photo
    );

    public sealed record Lists(
        ImmutableArray<byte> Bytes,
        ImmutableList<byte> MoreBytes,
        ImmutableArray<bool> Flags,
        ImmutableList<Vector3> Path,
        ImmutableArray<ImmutableArray<long>> Grid,
        ImmutableArray<Item?> Slots,
        ImmutableArray<double?> Times,
        ImmutableList<string?> Names,
        ImmutableArray<(string Name, Rank Rank)> Cards,
        ImmutableArray<IMark> Marks
    );

    public sealed record Maps(
        ImmutableDictionary<string, Item> ByName,
        ImmutableSortedDictionary<Rank, ImmutableArray<Label>> ByRank,
        ImmutableDictionary<Spot, Spell?> BySpot,
        ImmutableSortedDictionary<PeerId, ImmutableDictionary<long, bool>> ByPlayer,
        ImmutableSortedSet<string> Words,
        ImmutableHashSet<(string Shelf, byte Slot)> Places
    );

    public sealed record Loot(
        Numbers Numbers,
        Geometry Geometry,
        Maybes Maybes,
        Lists Lists,
        Maps Maps,
        Spell Spell,
        Chain Chain,
        Pair<string?> Pair
    );

    /// <summary>The build also names the table of the result of <c>Put</c> like this.</summary>
    public sealed record PutResult(Chest Chest);

    public abstract record Thing(Vector2 At);

    public readonly record struct Pad(bool Swap);

    [Table]
    public partial record Chest([Key] string Shelf, [Key] int Slot, Loot Loot, ImmutableList<Item> Items, string? Note)
    {
        [Index]
        public (string Shelf, Rank Rank) Class => (Shelf, Loot.Chain.Rank);
    }

    [Table(Durable = false)]
    public partial record Wisp([Key] Spot Home, [Smooth] Vector2 At, [Smooth] Quaternion Turn, Chain? Chain)
        : Thing(At);

    [Event]
    public partial record Found(Loot Loot);

    [Data("spells.json")]
    public static partial ImmutableSortedDictionary<string, Spell> Spells { get; }

    public bool RollsBack { get; init; }

    protected override Netcode Netcode => RollsBack ? Netcode.Rollback : Netcode.Replicated;

    protected override IMotion Motion => new Controls<Pad>();

    /// <summary>While a button is held, the first two chests swap their loot in each tick.</summary>
    protected override void OnTick(ReducerContext ctx)
    {
        foreach (var (_, pad) in ctx.Inputs<Pad>())
        {
            if (!pad.Swap || Chests.Rows.ToArray() is not [var first, var second, ..])
                continue;
            Chests.Put(first with { Loot = second.Loot });
            Chests.Put(second with { Loot = first.Loot });
        }
    }

    [Reducer(Predicted = true, BytesMax = 16_000)]
    private PutResult Put(ReducerContext ctx, Chest chest)
    {
        Chests.Put(chest);
        ctx.Emit(new Found(chest.Loot));
        return new(chest);
    }

    [Reducer]
    private bool Take(ReducerContext ctx, string shelf, int slot) => Chests.Delete((shelf, slot));

    [Reducer]
    private int Count(ReducerContext ctx, string shelf, Rank rank) => ChestsByClass((shelf, rank)).Count;

    [Reducer]
    private void Summon(ReducerContext ctx, int links)
    {
        Chain? chain = null;
        for (var i = 0; i < links; i++)
            chain = new(Rank.Two, chain);
        Wisps.Put(new(default, Vector2.One, Quaternion.Identity, chain));
    }

    [Reducer(BytesMax = 400_000)]
    private int Weigh(ReducerContext ctx, ImmutableArray<Item> items) => items.Sum(item => item.Count);

    [Query]
    private Chest? Peek(string shelf, int slot) => Chests.Find((shelf, slot));

    [Query]
    private Spell Lookup(string name) => Spells[name];
}
