using System.Collections.Immutable;

namespace Egregore.Simulator;

/// <summary>Tables with every kind of field, as the game's first release has them.</summary>
/// <remarks>Each row is a function of its key, so the checker knows what it must be after a migration.</remarks>
internal sealed partial class FirstArchive : GameSystem
{
    public enum Mood : byte
    {
        Calm,
        Angry,
    }

    public readonly record struct Spot(short X, short Y);

    public abstract record Item;

    public sealed record Note(string Text) : Item;

    public sealed record Stamp(int Value) : Item;

    public sealed record Cover(string Title, float Weight);

    [Table(Name = "Albums")]
    public partial record FirstAlbum(
        [Key] PeerId Player,
        [Key] long Token,
        int Gold,
        bool IsOld,
        Mood Mood,
        Spot Spot,
        Cover Cover,
        ImmutableArray<Item> Items,
        ImmutableSortedSet<string> Tags,
        ImmutableSortedDictionary<int, short> Counts,
        ImmutableArray<short> Pages,
        ushort Shelf
    );

    [Table(Name = "Bills")]
    public partial record FirstBill([Key] long Token, PeerId Payer, int Gold, Mood Mood, ImmutableList<Spot> Route);

    [Table]
    public partial record Label([Key] string Name, long Token);

    [Table]
    public partial record Scrap([Key] long Token);

    public static FirstAlbum AlbumOf(PeerId player, long token) =>
        new(
            player,
            token,
            (int)token,
            IsOld: true,
            (Mood)(token % 2),
            new Spot((short)token, -1),
            new Cover("Cover", 0.5f),
            [new Note("Note"), new Stamp((int)token)],
            ["a", "b"],
            ImmutableSortedDictionary<int, short>.Empty.Add(1, (short)token),
            [1, 2, 3],
            Shelf: 7
        );

    public static FirstBill BillOf(PeerId payer, long token) =>
        new(token, payer, (int)token, (Mood)(token % 2), [new Spot(1, 2), new Spot(3, 4)]);

    [Reducer]
    private static void Archive(ReducerContext ctx, long token, int delayMs)
    {
        Economy.Record(ctx, token);
        Albums.Insert(AlbumOf(ctx.Sender, token));
        Bills.Insert(BillOf(ctx.Sender, token));
        Labels.Insert(new Label(FormattableString.Invariant($"#{token}"), token));
        Scraps.Insert(new Scrap(token));
        Timers.Open(ctx, token, coins: 1, Calls.Refund(ctx.Sender, (int)token), delayMs);
    }

    [Reducer(Internal = true)]
    private static void Refund(ReducerContext ctx, PeerId player, int token) =>
        Economy.Pay(player, Timers.Close(token, player));
}

/// <summary>The same tables after a deploy: widened, converted, renamed and removed.</summary>
[RemovedTable("Scraps")]
internal sealed partial class SecondArchive : GameSystem
{
    public enum Temper : ushort
    {
        Calm,

        [RenamedFrom("Angry")]
        Furious,
        Bored,
    }

    public readonly record struct Point(int X, int Y, float Z);

    public abstract record Exhibit;

    public sealed record Coin(double Value) : Exhibit;

    [RenamedFrom("Note")]
    public sealed record Memo(string Text, bool IsRead = false) : Exhibit;

    [RenamedFrom("Stamp")]
    public sealed record Seal(long Value) : Exhibit;

    public sealed record Jacket(string Title, double Weight);

    public sealed record Binding(int Rings, string Colour);

    [Table(Name = "Albums")]
    [Gone(3)]
    public partial record SecondAlbum(
        [Key] PeerId Player,
        [Key] long Token,
        [RenamedFrom("Gold")] long Coins,
        Temper Mood,
        Point Spot,
        Jacket? Cover,
        ImmutableList<Exhibit> Items,
        ImmutableArray<string> Tags,
        ImmutableSortedDictionary<int, long> Counts,
        ImmutableArray<int?> Pages,
        int Shelf,
        Binding Binding,
        Exhibit? Favourite = null,
        string Title = "Album"
    );

    [Table(Name = "Bills", Version = 2)]
    public partial record SecondBill([Key] long Token, PeerId Payer, long Cents, bool IsAngry, int Stops);

    [Table]
    [RenamedFrom("Labels")]
    public partial record Sticker([Key] string Name, long Token);

    public static SecondAlbum AlbumOf(PeerId player, long token) =>
        new(
            player,
            token,
            token,
            (Temper)(token % 2),
            new Point((short)token, -1, 0),
            new Jacket("Cover", 0.5),
            [new Memo("Note"), new Seal(token)],
            ["a", "b"],
            ImmutableSortedDictionary<int, long>.Empty.Add(1, (short)token),
            [1, 2, 3],
            Shelf: 7,
            new Binding(0, "")
        );

    public static SecondBill BillOf(PeerId payer, long token) => new(token, payer, 100 * token, token % 2 == 1, 2);

    [Migration(From = 1)]
    private static SecondBill? ToCents(long token, PeerId payer, int gold, int mood, ImmutableList<Point> route) =>
        new(token, payer, 100L * gold, mood == 1, route.Count);

    [Reducer]
    private static void Archive(ReducerContext ctx, long token, int delayMs)
    {
        Economy.Record(ctx, token);
        Albums.Insert(AlbumOf(ctx.Sender, token));
        Bills.Insert(BillOf(ctx.Sender, token));
        Stickers.Insert(new Sticker(FormattableString.Invariant($"#{token}"), token));
        Timers.Open(ctx, token, coins: 1, Calls.Refund(ctx.Sender, token), delayMs);
    }

    [Reducer(Internal = true)]
    private static void Refund(ReducerContext ctx, PeerId player, long token) =>
        Economy.Pay(player, Timers.Close(token, player));
}
