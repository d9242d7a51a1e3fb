using System.Collections.Immutable;
using Egregore.World;

namespace Egregore.Server.Tests.Support;

/// <summary>Fields of every kind that a game can declare.</summary>
public sealed partial class EveryKindGame : Game
{
    public enum Colour : byte
    {
        Red = 0,
        DarkBlue = 7,
    }

    public readonly record struct Spot(short Left, int Top);

    [Table]
    public partial record Thing(
        [Key] ulong Id,
        bool IsOpen,
        sbyte Small,
        ushort Medium,
        long Large,
        float Speed,
        double Mass,
        string Title,
        Colour Paint,
        PeerId Owner,
        PeerId? Guest,
        Spot At,
        int? Limit,
        ReadOnlyMemory<byte> Data,
        ImmutableArray<Spot> Way,
        ImmutableArray<string> Tags,
        int Lives = 3
    );

    [Query]
    private Spot? PlaceOf(ulong id) => Things.Find(id)?.At;

    [Query]
    private ImmutableArray<string> TitlesOf(Colour paint) =>
        [.. Things.Rows.Where(thing => thing.Paint == paint).Select(thing => thing.Title)];

    [Reducer]
    private void PutThing(
        ReducerContext ctx,
        ulong id,
        bool isOpen,
        sbyte small,
        ushort medium,
        long large,
        float speed,
        double mass,
        string title,
        Colour paint,
        PeerId owner,
        PeerId? guest,
        Spot at,
        int? limit,
        ReadOnlyMemory<byte> data,
        ImmutableArray<Spot> way,
        ImmutableArray<string> tags,
        int lives
    ) =>
        Things.Put(
            new Thing(
                id,
                isOpen,
                small,
                medium,
                large,
                speed,
                mass,
                title,
                paint,
                owner,
                guest,
                at,
                limit,
                data,
                way,
                tags,
                lives
            )
        );
}
