using System.Collections.Immutable;
using Egregore;
using Egregore.Content;
using Egregore.Voxels;
using static VoxelArena.Checks;
using static VoxelArena.Pacing;

namespace VoxelArena;

/// <summary>
/// Assets that players bring from the studio: characters, their quests and dialogs, and items on the ground.
/// </summary>
public sealed partial class Creations(Landscape landscape, Construction construction) : GameSystem
{
    /// <summary>
    /// The maximum number of assets in the world. At the limit, a new one replaces the oldest whose maker is offline.
    /// </summary>
    public const int ThingsMax = 512;

    /// <summary>The maximum number of assets that one player can place.</summary>
    public const int ThingsPerPlayerMax = 16;

    /// <summary>The maximum number of items that a player can carry.</summary>
    public const int BagMax = 9;

    /// <summary>How far a player may be from an item to take it, or from a character to talk, in blocks.</summary>
    public const int NearBlocks = 4;

    private static readonly (int X, int Z)[] NearbyOffsets =
    [
        (0, 0),
        (0, -2),
        (2, 0),
        (-2, 0),
        (0, 2),
        (2, -2),
        (-2, -2),
        (2, 2),
        (-2, 2),
    ];

    private const long ValidationCostMs = 500;
    private const long ValidationBurstMs = 2_000;

    // Validating an asset costs the server at least a millisecond, even if it is rejected. A rejected call writes no
    // row, so this rate limit is stored outside the tables. That is safe, because a replay runs only accepted calls.
    private readonly Dictionary<PeerId, long> _validationsUntil = [];

    /// <summary>A player-made asset that was placed in the world.</summary>
    /// <param name="Id">The number of the transaction that added it, so ids increase.</param>
    /// <param name="Kind">The kind of asset. A quest or a dialog belongs to a character.</param>
    /// <param name="At">The position of the ground below it.</param>
    /// <param name="Maker">The player who placed it.</param>
    /// <param name="Speaker">The character that it belongs to; 0 if it is independent.</param>
    /// <param name="Name">The display name.</param>
    /// <param name="Creation">The serialized asset, as defined in <c>content.fbs</c>.</param>
    [Table(Range = Landscape.ViewRange)]
    public partial record Thing(
        [Key] ulong Id,
        ThingKind Kind,
        Triple At,
        [Index] PeerId Maker,
        [Index] ulong Speaker,
        string Name,
        ReadOnlyMemory<byte> Creation
    )
    {
        /// <summary>The chunk that it is in.</summary>
        [Cell]
        public Cell Chunk => new(At.X >> 16, At.Z >> 16);
    }

    /// <summary>An item that a player carries.</summary>
    /// <param name="Id">The id that it had on the ground.</param>
    /// <param name="Owner">The player who carries it.</param>
    /// <param name="Name">The display name.</param>
    /// <param name="Creation">The serialized item.</param>
    [Table]
    public partial record Belonging([Key] ulong Id, [Index] PeerId Owner, string Name, ReadOnlyMemory<byte> Creation);

#pragma warning disable EGGAME105 // A rate limit that has to survive rejections.
    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx) => _validationsUntil.Remove(ctx.Sender);
#pragma warning restore EGGAME105

    // The engine's studio calls the reducer with this name (docs/guides/content.md).
    [Reducer]
    private void PutThing(ReducerContext ctx, ReadOnlyMemory<byte> creation)
    {
        var body = BodyOf(ctx);
        CheckInWorld(ctx, body.X >> 12, 1, body.Z >> 12);
#pragma warning disable EGGAME105 // A rate limit that has to survive rejections.
        _validationsUntil[ctx.Sender] = BusyUntil(
            ctx,
            _validationsUntil.GetValueOrDefault(ctx.Sender),
            ValidationCostMs,
            ValidationBurstMs
        );
#pragma warning restore EGGAME105
        if (PlainContent.Check(creation.Span, out var type, out var name) is { } problem)
            throw ctx.Reject(problem);

        var kind = (ThingKind)type;
        if (kind == ThingKind.Map)
        {
            construction.Build(ctx, body, creation);
            return;
        }

        var at = FreePositionNear(body);
        var speaker = 0ul;
        if (kind is ThingKind.Quest or ThingKind.Dialog)
        {
            var character = Settling.NearestCharacter(ctx)
                ?? throw ctx.Reject("Stand next to the character you want to give this to.");
            (speaker, at) = (character.Id, character.At);
            name = PlainContent.Texts(creation, character.Name)[0];
        }

        var thing = new Thing(ctx.Transaction, kind, at, ctx.Sender, speaker, name, creation.ToArray());
        AddToWorld(ctx, thing);
        if (kind == ThingKind.Character)
            Settling.AddInhabitant(ctx, thing);
    }

    [Reducer(Predicted = true)]
    private void TakeThing(ReducerContext ctx, ulong id)
    {
        var thing = Things.Find(id) ?? throw ctx.Reject("Somebody was faster.");
        CheckNear(ctx, thing.At);
        if (thing.Kind != ThingKind.Item)
            throw ctx.Reject("Only items can be taken.");
        if (BelongingsByOwner(ctx.Sender).Count >= BagMax)
            throw ctx.Reject("Your bag is full.");
        Things.Delete(id);
        AddToBag(ctx, new Belonging(id, ctx.Sender, thing.Name, thing.Creation));
    }

    [Reducer(Predicted = true)]
    private void DropThing(ReducerContext ctx, ulong id)
    {
        if (Belongings.Find(id) is not { } item || item.Owner != ctx.Sender)
            throw ctx.Reject("You do not have that.");
        Belongings.Delete(id);
        var at = FreePositionNear(BodyOf(ctx));
        AddToWorld(ctx, new Thing(id, ThingKind.Item, at, ctx.Sender, Speaker: 0, item.Name, item.Creation));
    }

    [Reducer(Predicted = true)]
    private void RemoveThing(ReducerContext ctx, ulong id)
    {
        var thing = Things.Find(id) ?? throw ctx.Reject("It has already been removed.");
        if (thing.Maker != ctx.Sender)
            throw ctx.Reject("Only the player who placed it can remove it.");
        Remove(ctx, thing);
    }

    /// <summary>Returns all texts of a nearby or carried asset, starting with its name.</summary>
    [Query]
    private ImmutableArray<string> Texts(ulong id) =>
        Things.Find(id) is { } thing
            ? PlainContent.Texts(thing.Creation, Things.Find(thing.Speaker)?.Name ?? "")
            : PlainContent.Texts(Belongings.Find(id)?.Creation ?? default);

    private static void AddToWorld(ReducerContext ctx, Thing thing)
    {
        if (ThingsByMaker(ctx.Sender).Count >= ThingsPerPlayerMax)
            throw ctx.Reject($"You have already placed {ThingsPerPlayerMax} assets. Remove one first.");
        if (Things.Count >= ThingsMax)
        {
            var oldest = Things.Rows.FirstOrDefault(other => Attendance.IsAway(other.Maker));
            Remove(ctx, oldest ?? throw ctx.Reject("The world is full."));
        }

        Things.Insert(thing);
    }

    public static void AddToBag(ReducerContext ctx, Belonging item)
    {
        if (Belongings.Count >= ThingsMax)
        {
            var oldest = Belongings.Rows.FirstOrDefault(other => Attendance.IsAway(other.Owner));
            Belongings.Delete((oldest ?? throw ctx.Reject("The world has reached its limit of carried items.")).Id);
        }

        Belongings.Insert(item);
    }

    public static void Remove(ReducerContext ctx, Thing thing)
    {
        foreach (var spoken in ThingsBySpeaker(thing.Id).ToArray())
            Things.Delete(spoken.Id);
        Things.Delete(thing.Id);
        if (!ctx.IsPrediction)
            Settling.RemoveInhabitant(ctx, thing);
    }

    private static IEnumerable<Thing> Near(Triple at, int blocks)
    {
        var reach = blocks * MoveState.BlockUnits;
        var cells = new CellRange(BodyBox.Around(at, reach, reach, reach));
        return Enumerable
            .Range(0, cells.Count)
            .SelectMany(i => Things.InCell(cells[i]))
            .Where(thing => IsNear(thing.At, at, blocks));
    }

    private static void CheckNear(ReducerContext ctx, Triple at)
    {
        var body = BodyOf(ctx);
        if (!IsNear(at, new Triple(body.X, body.Y, body.Z)))
            throw ctx.Reject("That is too far away.");
    }

    // Assets drop when the ground below them is dug away, so only the horizontal distance counts.
    private static bool IsNear(Triple at, Triple other, int blocks = NearBlocks) =>
        (at with { Y = 0 }).SquareTo(other with { Y = 0 }) <= (long)blocks * blocks << 24;

    // Finds a free position at the player's feet, or next to them if that one is taken.
    private Triple FreePositionNear(in MoveState body)
    {
        foreach (var (dx, dz) in NearbyOffsets)
        {
            var (x, y, z) = (body.X + (dx << 12), body.Y >> 12, body.Z + (dz << 12));
            if (landscape.IsSolid(new BlockAt(x >> 12, y, z >> 12)))
                continue;
            while (y > 1 && !landscape.IsSolid(new BlockAt(x >> 12, y - 1, z >> 12)))
                y--;
            var at = new Triple(x, y << 12, z);
            if (!Near(at, 1).Any())
                return at;
        }

        return new Triple(body.X, body.Y, body.Z);
    }
}
