using System.Collections.Immutable;
using Egregore.World;

namespace Egregore.Tests;

public enum Metal : byte
{
    Gold = 3,
    None = 0,
    Silver = 1,
}

public readonly record struct Spot(int X, short Y, bool IsHigh);

public readonly record struct Leg(Spot From, Spot To, Metal Of);

/// <summary>A game with every type that rows and arguments can have, and with names that generated code uses.</summary>
public sealed partial class Everything : Game
{
    [Table]
    public partial record Thing(
        [Key] int Id,
        bool Flag,
        sbyte Small,
        byte Tiny,
        short Short,
        ushort Port,
        uint Colour,
        long Time,
        ulong Big,
        float Real,
        double Exact,
        string Name,
        Metal Metal,
        PeerId Owner,
        Spot At,
        Leg Way,
        ReadOnlyMemory<byte> Bytes,
        ImmutableArray<int> Numbers,
        ImmutableArray<bool> Flags,
        ImmutableArray<string> Texts,
        ImmutableArray<Metal> Metals,
        ImmutableArray<Spot> Spots,
        ImmutableArray<PeerId> Friends,
        int? Maybe = null,
        Metal? Perhaps = null,
        Spot? There = null,
        int Lives = 3,
        double Speed = -1.5e300,
        Metal Coat = Metal.Silver,
        string Note = ""
    );

    /// <summary>Its fields have the same names as locals and members of the generated code.</summary>
    [Table]
    public partial record Box(
        [Key] uint id,
        int size,
        int value,
        int slots,
        int table,
        int writer,
        int buffer,
        int error,
        int root,
        int Write,
        int From,
        int TryRead,
        int SizeMax,
        ImmutableArray<int> item,
        ImmutableArray<Spot> bytes,
        int other,
        int hash
    );

    [Table]
    public partial record City([Key] string Name, [Index] PeerId Mayor, [Index] Metal Metal, [Index] short Zone);

    [Table]
    public partial record Tile([Key] Cell At, Metal Metal);

    [Table(Name = "Prices", Private = true)]
    public partial record Price([Key] PeerId Of, long Value);

    [Reducer]
    private void PutThing(
        ReducerContext ctx,
        int id,
        PeerId owner,
        string from,
        ReadOnlyMemory<byte> bytes,
        ImmutableArray<Spot> spots,
        Spot clone,
        int? maybe,
        Metal metal = Metal.Silver,
        float real = 0.1f,
        string toString = "",
        int? none = null,
        Spot at = default
    )
    {
        var thing = Blank(id) with
        {
            Owner = owner,
            Name = from,
            Bytes = bytes,
            Spots = spots,
            There = clone,
            Maybe = maybe,
            Metal = metal,
            Real = real,
            Note = toString,
            Numbers = none is null ? [] : [none.Value],
            At = at,
        };
        Things.Put(thing);
    }

    [Reducer(Predicted = true)]
    private void Found(ReducerContext ctx, string name, short zone)
    {
        if (Cities.Contains(name))
            throw ctx.Reject($"There is {name} already.");
        Cities.Insert(new City(name, ctx.Sender, Metal.Gold, zone));
        Prices.Put(new Price(ctx.Sender, CitiesByMayor(ctx.Sender).Count));
        ctx.Schedule(Calls.Fall(name), ctx.WorldTimeMs + 1000);
    }

    [Reducer(Internal = true)]
    private void Fall(ReducerContext ctx, string name) => Cities.Delete(name);

    [Reducer]
    private void Count(ReducerContext ctx) =>
        ctx.Reject($"{CitiesByMetal(Metal.Gold).Count} {CitiesByMetal(Metal.None).Count} {CitiesByZone(-7).Count}");

    public static Thing Blank(int id) =>
        new(
            id,
            false,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            "",
            Metal.None,
            default,
            default,
            default,
            default,
            [],
            [],
            [],
            [],
            [],
            []
        );
}
