using System.Collections.Immutable;
using Egregore;
using Egregore.Content;
using Egregore.Voxels;

namespace VoxelArena;

// What players bring from their studio: characters, their quests and dialogs, and items that lie on the ground.
public partial class VoxelArenaGame
{
    /// <summary>Things in the world. Where one more comes, the oldest of those whose makers are away goes.</summary>
    public const int ThingsMax = 512;

    /// <summary>Things in the world that one player has put there.</summary>
    public const int ThingsPerPlayerMax = 16;

    /// <summary>Items that a player carries.</summary>
    public const int BagMax = 9;

    /// <summary>How far a player may be from an item to take it, or from a character to talk, in blocks.</summary>
    public const int NearBlocks = 4;

    private static readonly (int X, int Z)[] Beside =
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

    private const long LookTakesMs = 500;
    private const long LookBurstMs = 2_000;

    // Looking at a thing costs the server a millisecond or more, also if it is then refused. What is refused leaves no
    // row, so this stands beside the tables: a replay runs only what was not refused.
    private readonly Dictionary<PeerId, long> _looksUntil = [];

    /// <summary>Something that players made and put into the world.</summary>
    /// <param name="Id">Rises: the transaction that brought it.</param>
    /// <param name="Kind">What it is. A quest or a dialog belongs to a character.</param>
    /// <param name="At">The ground under it.</param>
    /// <param name="Maker">Who put it there.</param>
    /// <param name="Speaker">The character that it belongs to; 0: it stands for itself.</param>
    /// <param name="Name">What others read.</param>
    /// <param name="Creation">The thing itself, as <c>content.fbs</c> has it.</param>
    [Table]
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
    /// <param name="Id">As it was on the ground.</param>
    /// <param name="Owner">Who carries it.</param>
    /// <param name="Name">What others read.</param>
    /// <param name="Creation">The item itself.</param>
    [Table]
    public partial record Belonging([Key] ulong Id, [Index] PeerId Owner, string Name, ReadOnlyMemory<byte> Creation);

    // The studio of the engine offers it under this name (docs/guides/content.md).
    [Reducer]
    private void PutThing(ReducerContext ctx, ReadOnlyMemory<byte> creation)
    {
        var body = BodyOf(ctx);
        CheckInWorld(ctx, body.X >> 12, 1, body.Z >> 12);
#pragma warning disable EGGAME105 // A rate limit that has to survive rejections.
        _looksUntil[ctx.Sender] = BusyUntil(ctx, _looksUntil.GetValueOrDefault(ctx.Sender), LookTakesMs, LookBurstMs);
#pragma warning restore EGGAME105
        if (PlainContent.Check(creation.Span, out var type, out var name) is { } wrong)
            throw ctx.Reject(wrong);

        var kind = (ThingKind)type;
        if (kind == ThingKind.Map)
        {
            Build(ctx, body, creation);
            return;
        }

        var at = RoomNear(body);
        var speaker = 0ul;
        if (kind is ThingKind.Quest or ThingKind.Dialog)
        {
            var character = NearestCharacter(ctx) ?? throw ctx.Reject("Stand beside a character who is to tell it.");
            (speaker, at) = (character.Id, character.At);
            name = PlainContent.Texts(creation, character.Name)[0];
        }

        var thing = new Thing(ctx.Transaction, kind, at, ctx.Sender, speaker, name, creation.ToArray());
        Lay(ctx, thing);
        if (kind == ThingKind.Character)
            Welcome(ctx, thing);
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
        Carry(ctx, new Belonging(id, ctx.Sender, thing.Name, thing.Creation));
    }

    [Reducer(Predicted = true)]
    private void DropThing(ReducerContext ctx, ulong id)
    {
        if (Belongings.Find(id) is not { } item || item.Owner != ctx.Sender)
            throw ctx.Reject("You do not have that.");
        Belongings.Delete(id);
        var at = RoomNear(BodyOf(ctx));
        Lay(ctx, new Thing(id, ThingKind.Item, at, ctx.Sender, Speaker: 0, item.Name, item.Creation));
    }

    [Reducer(Predicted = true)]
    private void RemoveThing(ReducerContext ctx, ulong id)
    {
        var thing = Things.Find(id) ?? throw ctx.Reject("It is gone already.");
        if (thing.Maker != ctx.Sender)
            throw ctx.Reject("Only the player who put it there can send it away.");
        Remove(ctx, thing);
    }

    /// <summary>All texts of a thing that lies or stands near, or that somebody carries; the name first.</summary>
    [Query]
    private ImmutableArray<string> Texts(ulong id) =>
        Things.Find(id) is { } thing
            ? PlainContent.Texts(thing.Creation, Things.Find(thing.Speaker)?.Name ?? "")
            : PlainContent.Texts(Belongings.Find(id)?.Creation ?? default);

    private void Lay(ReducerContext ctx, Thing thing)
    {
        if (ThingsByMaker(ctx.Sender).Count >= ThingsPerPlayerMax)
            throw ctx.Reject($"You have put {ThingsPerPlayerMax} things into the world. Take one of them back first.");
        if (Things.Count >= ThingsMax)
        {
            var oldest = Things.Rows.FirstOrDefault(other => IsAway(other.Maker));
            Remove(ctx, oldest ?? throw ctx.Reject("The world is full."));
        }

        Things.Insert(thing);
    }

    private void Carry(ReducerContext ctx, Belonging item)
    {
        if (Belongings.Count >= ThingsMax)
        {
            var oldest = Belongings.Rows.FirstOrDefault(other => IsAway(other.Owner));
            Belongings.Delete((oldest ?? throw ctx.Reject("All bags are full.")).Id);
        }

        Belongings.Insert(item);
    }

    private void Remove(ReducerContext ctx, Thing thing)
    {
        foreach (var told in ThingsBySpeaker(thing.Id).ToArray())
            Things.Delete(told.Id);
        Things.Delete(thing.Id);
        if (!ctx.IsPrediction)
            SendAway(ctx, thing);
    }

    private bool IsAway(PeerId player) => Players.Find(player) is not { Online: true };

    private IEnumerable<Thing> Near(Triple at, int blocks)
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

    // Things fall with the ground under them, so only the way over land counts.
    private static bool IsNear(Triple at, Triple other, int blocks = NearBlocks) =>
        (at with { Y = 0 }).SquareTo(other with { Y = 0 }) <= (long)blocks * blocks << 24;

    // Under the player, or beside it where something stands already.
    private Triple RoomNear(in MoveState body)
    {
        foreach (var (dx, dz) in Beside)
        {
            var (x, y, z) = (body.X + (dx << 12), body.Y >> 12, body.Z + (dz << 12));
            if (VoxelWorld.Class(KindAt(new BlockAt(x >> 12, y, z >> 12))) == VoxelClass.Solid)
                continue;
            while (y > 1 && VoxelWorld.Class(KindAt(new BlockAt(x >> 12, y - 1, z >> 12))) != VoxelClass.Solid)
                y--;
            var at = new Triple(x, y << 12, z);
            if (!Near(at, 1).Any())
                return at;
        }

        return new Triple(body.X, body.Y, body.Z);
    }
}
