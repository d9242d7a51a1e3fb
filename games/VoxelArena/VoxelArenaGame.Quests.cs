using System.Collections.Immutable;
using Egregore;
using Egregore.Content;
using Egregore.Voxels;
using VoxelArena.Terrain;

namespace VoxelArena;

// Quests: a character gives them, each step is done at a place around the character, and truth keeps how far one is.
public partial class VoxelArenaGame
{
    private const int GoalBlocksMin = 12;
    private const int GoalBlocksMax = 28;
    private const int GoalTries = 12;

    /// <summary>A player's quest, and what earlier ones have brought.</summary>
    /// <param name="Player">Who.</param>
    /// <param name="Quest">The thing that is the quest; 0: none.</param>
    /// <param name="Step">The step that comes next.</param>
    /// <param name="Items">The quest's own items that the player has, a bit for each.</param>
    /// <param name="Gold">Earned so far.</param>
    /// <param name="Experience">The same.</param>
    [Table]
    public partial record Adventurer(
        [Key] PeerId Player,
        ulong Quest,
        byte Step,
        byte Items,
        uint Gold,
        uint Experience
    );

    // Does the step that comes next, and takes a path from there, by its place among those that are open.
    [Reducer]
    private void GoOn(ReducerContext ctx, byte path)
    {
        if (Adventurers.Find(ctx.Sender) is not { } player || Things.Find(player.Quest) is not { } quest)
            throw ctx.Reject("You have no quest.");
        CheckNear(ctx, GoalOf(player, quest));
        if (PlainContent.IsLast(quest.Creation, player.Step))
        {
            Reward(ctx, player, quest);
            return;
        }

        var (step, items) = PlainContent.GoOn(quest.Creation, player.Step, player.Items, path)
            ?? throw ctx.Reject("That way is closed.");
        Adventurers.Put(player with { Step = step, Items = items });
    }

    /// <summary>
    /// The quest's name, its next step, its character or place, and the player's answers, as in <c>Talk</c>; empty:
    /// no quest.
    /// </summary>
    [Query]
    private ImmutableArray<string> Errand(PeerId player) =>
        Adventurers.Find(player) is { } on && Things.Find(on.Quest) is { } quest
            ? PlainContent.Errand(quest.Creation, on.Step, on.Items, Things.Find(quest.Speaker)?.Name ?? "")
            : [];

    /// <summary>Where the next step of a player's quest is done.</summary>
    [Query]
    private Triple? Goal(PeerId player) =>
        Adventurers.Find(player) is { } on && Things.Find(on.Quest) is { } quest ? GoalOf(on, quest) : null;

    /// <summary>Who is to be met there, as a character; empty: nobody, or the one who gave the quest.</summary>
    [Query]
    private ReadOnlyMemory<byte> GoalPerson(PeerId player) =>
        Adventurers.Find(player) is { } on && Things.Find(on.Quest) is { } quest
            ? PlainContent.Person(quest.Creation, on.Step, quest.Id)
            : default;

    /// <summary>
    /// People, places and items of a quest each have a place around the character who gives it, on dry land where there
    /// is some.
    /// </summary>
    private Triple GoalOf(Adventurer player, Thing quest)
    {
        var target = PlainContent.Target(quest.Creation, player.Step);
        if (target == 0)
            return quest.At;
        var random = new DeterministicRandom((quest.Id << 8) + (ulong)target);
        for (var tries = 1; ; tries++)
        {
            var (angle, blocks) = ((ushort)random.Next(1 << 16), random.Next(GoalBlocksMin, GoalBlocksMax + 1));
            var x = quest.At.X + (IntegerMath.Cos(angle) * blocks * MoveState.BlockUnits / IntegerMath.One);
            var z = quest.At.Z + (IntegerMath.Sin(angle) * blocks * MoveState.BlockUnits / IntegerMath.One);
            var ground = Terrain.Generator.GroundAt(x >> 12, z >> 12);
            if (ground > TerrainGenerator.WaterLevel || tries == GoalTries)
                return new Triple(x, (ground + 1) << 12, z);
        }
    }

    private void Reward(ReducerContext ctx, Adventurer player, Thing quest)
    {
        var (gold, experience, item, name) = PlainContent.Reward(quest.Creation, ctx.Random.NextUInt64());
        Adventurers.Put(
            player with
            {
                Quest = 0,
                Gold = player.Gold + gold,
                Experience = player.Experience + experience,
            }
        );
        // Whose bag is full has to be content with the gold.
        if (BelongingsByOwner(ctx.Sender).Count < BagMax)
            Carry(ctx, new Belonging(ctx.Transaction, ctx.Sender, name, item));
    }
}
