using System.Collections.Immutable;
using Egregore.Npcs;
using Egregore.Physics;

namespace Egregore.Server.Core.Tests.Support;

/// <summary>
/// Has every kind of stored table and index, and writes awkward values into them. The reducers make these values from
/// numbers, because encoding them as arguments would normalize them.
/// </summary>
internal sealed partial class Attic : Game
{
    public const int Operations = 16;

    public enum Shade : byte
    {
        Dark,
        Light,
    }

    public readonly record struct Spot(float X, Shade Shade);

    [Table]
    public partial record Junk(
        [Key] int Id,
        [Index] string Label,
        double Weight,
        float? Height,
        long Count,
        Shade Shade,
        Spot? Spot,
        ImmutableArray<string> Tags,
        ImmutableArray<double> Sizes,
        ReadOnlyMemory<byte> Bytes,
        string Note = "none"
    );

    [Table]
    public partial record Word([Key] string Text, [Index] PeerId Author);

    [Table]
    public partial record Receipt([Key(Auto = true)] long Id, string Text);

    [Table]
    public partial record Tile([Key] long Id, [Cell] Cell Place, string Text);

    [Table]
    public partial record Diary([Key, Owner] PeerId Player, string Text);

    [Table(Private = true)]
    public partial record Gauge([Key] int Id, int Level)
    {
        public int Level { get; init; } = Math.Clamp(Level, 0, 100);
    }

    [Table]
    public partial record Crate([Key] int Id, RigidBody Body);

    [Table(Scope = Scope.Account)]
    public partial record Keepsake([Key(Auto = true)] long Id, [Owner] PeerId Player, string Text);

    [Table(Scope = Scope.Account)]
    public partial record Career([Key] PeerId Player, [Ranked] int Wins);

    [Table(Scope = Scope.Game)]
    public partial record Lap(
        [Key] int Id,
        string Track,
        [Ranked(Per = "Track", Ascending = true)] double Seconds,
        [Ranked] int Stars
    );

    [Table(Durable = false)]
    public partial record Weather([Key] int Id, PeerId Creator);

    [Table(Durable = false)]
    public partial record Visitor([Key] PeerId Player, string Name);

    public override IReadOnlyList<Module> Modules => [new PhysicsModule { Gravity = 20 }, new NpcsModule(new Ghost())];

    protected override IMotion Motion => new TopDown { Width = 40, Height = 20 };

    protected override IReadOnlyList<Area> Areas => [new Area("corner", Position.At(0, 0), Position.At(5, 5))];

    public static string Text(int n) =>
        (n % 9) switch
        {
            0 => "",
            1 => "a\uD800",
            2 => "a\uDC00",
            3 => "a\uFFFD",
            4 => "\0a\0",
            5 => "\uFEFFe\u0301",
            6 => "\U0001F600",
            7 => "none",
            _ => new string('ß', 1_000),
        };

    protected override void OnCreate(ReducerContext ctx)
    {
        Weathers.Insert(new(0, ctx.Sender));
        Receipts.Insert(new(0, "created"));
    }

    protected override void OnJoin(ReducerContext ctx)
    {
        Visitors.Insert(new(ctx.Sender, NameOf(ctx.Sender)));
        Receipts.Insert(new(0, "joined"));
        Keepsakes.Insert(new(0, ctx.Sender, "bonus"));
    }

    protected override void OnEnter(ReducerContext ctx, Area area) => Receipts.Insert(new(0, "entered"));

    private static double Real(int n) =>
        (n % 8) switch
        {
            0 => 0.0,
            1 => -0.0,
            2 => double.NaN,
            3 => BitConverter.Int64BitsToDouble(0x7FF8_0000_0000_0123),
            4 => double.PositiveInfinity,
            5 => double.NegativeInfinity,
            6 => double.Epsilon,
            _ => double.MaxValue,
        };

    private static long IntegerOf(int n) =>
        (n % 4) switch
        {
            0 => 0,
            1 => -1,
            2 => long.MinValue,
            _ => long.MaxValue,
        };

    [Reducer]
    private void Do(ReducerContext ctx, int operation, int key, int value, bool isRejected)
    {
        var (text, other) = (Text(value), value / 9);
        switch (operation)
        {
            case 0 or 1:
                var bytes = new byte[other % 3];
                Junks.Put(
                    new(
                        key,
                        text,
                        Real(other),
                        other % 5 == 0 ? null : (float)Real(value),
                        IntegerOf(other),
                        (Shade)(byte)(other & 255),
                        other % 3 == 0 ? null : new Spot((float)Real(other), (Shade)255),
                        other % 2 == 0 ? default : [text, Text(other)],
                        other % 3 == 1 ? default : [Real(value)],
                        bytes,
                        Text(other)
                    )
                );
                for (var i = 0; i < bytes.Length; i++)
                    bytes[i] = 1;
                break;
            case 2:
                Words.Put(new(text, other % 2 == 0 ? ctx.Sender : default));
                break;
            case 3:
                Receipts.Insert(new(other % 4 == 0 ? key : 0, text));
                break;
            case 4:
                Tiles.Put(new(IntegerOf(key), new Cell((other % 3) - 1, 0), text));
                break;
            case 5:
                Diaries.Put(new(ctx.Sender, text));
                Gauges.Put(new Gauge(key, 0) with { Level = value });
                break;
            case 6:
                Keepsakes.Insert(new(0, ctx.Sender, text));
                break;
            case 7:
                Careers.Put(new(ctx.Sender, value % 2));
                break;
            case 8 or 9:
                Laps.Put(new(key, Text(value % 3), Real(other % 4), value % 2));
                break;
            case 10:
                Junks.Delete(key);
                Words.Delete(text);
                Receipts.Delete(Receipts.Rows.LastOrDefault()?.Id ?? 0);
                Laps.Delete(key);
                Careers.Delete(ctx.Sender);
                Crates.Delete(key);
                break;
            case 11:
                ctx.Schedule(Calls.Write(text), other % 2 == 0 ? long.MaxValue : ctx.WorldTimeMs - value);
                break;
            case 12:
                ctx.Start(Calls.Echo(text));
                break;
            case 13:
                Crates.Put(new(key, RigidBody.Box(Position.At(35.5, 19.5 - key), 0.9, 0.9)));
                break;
            case 14:
                ctx.Spawn<Ghost>(text, Position.At(10 + key, 10));
                break;
            default:
                ctx.Teleport(ctx.Sender, Position.At(2 + (key * 2), 2));
                break;
        }

        if (isRejected)
            throw ctx.Reject("Not after all.");
    }

    /// <summary>Rejects the call, and reports the keys that the next rows would get.</summary>
    [Reducer]
    private void Peek(ReducerContext ctx) =>
        ctx.Reject($"{Receipts.Insert(new(0, "")).Id} {Keepsakes.Insert(new(0, ctx.Sender, "")).Id}");

    [Reducer(Internal = true)]
    private void Write(ReducerContext ctx, string text) => Receipts.Insert(new(0, text));

    [Effect(OnSuccess = nameof(Echoed))]
    private static Task<string> Echo(EffectContext ctx, string text) => Task.FromResult(text);

    private void Echoed(ReducerContext ctx, string text, string answer) => Write(ctx, answer);

    public sealed class Ghost : NpcKind
    {
        public Ghost() => Goal("stand", npc => npc.Wait(60));
    }
}
