using Egregore;
using Egregore.Content;
using Egregore.Npcs;
using static VoxelArena.Creations;
using static VoxelArena.Law;
using static VoxelArena.Progression;
using static VoxelArena.Questing;

namespace VoxelArena;

/// <summary>Characters from the studio live in the world as NPCs.</summary>
public sealed partial class Settling : GameSystem
{
    /// <summary>
    /// The maximum number of characters in a world. At the limit, a new one replaces the oldest whose maker is offline.
    /// </summary>
    public const int InhabitantsMax = 64;

    /// <summary>The maximum number of characters that one player can add.</summary>
    public const int InhabitantsPerPlayerMax = 4;

    /// <summary>The NPC of a character from the studio.</summary>
    /// <param name="Npc">The NPC.</param>
    /// <param name="Thing">The character. Its position is the NPC's home.</param>
    [Table]
    public partial record Inhabitant([Key] PeerId Npc, [Index] ulong Thing);

    public static void AddInhabitant(ReducerContext ctx, Thing character)
    {
        if (ThingsByMaker(ctx.Sender).Count(thing => thing.Kind == ThingKind.Character) > InhabitantsPerPlayerMax)
            throw ctx.Reject($"You have brought {InhabitantsPerPlayerMax} characters. Send one of them away first.");
        if (Inhabitants.Count >= InhabitantsMax)
        {
            var oldest = Things.Rows.FirstOrDefault(thing =>
                thing.Kind == ThingKind.Character && Attendance.IsAway(thing.Maker)
            );
            Creations.Remove(ctx, oldest ?? throw ctx.Reject("The world has no room for another character."));
        }

        Settle(ctx, character);
        Save(AdventurerOf(ctx.Sender) with { HasSettled = true });
    }

    /// <summary>Warriors and rangers guard the place where they are put, and all others live there.</summary>
    private static void Settle(ReducerContext ctx, Thing character)
    {
        var kind = PlainContent.Class(character.Creation) is "warrior" or "ranger" ? "guard" : "settler";
        var home = Position.FromRaw(character.At.X >> 4, character.At.Y >> 4, character.At.Z >> 4);
        Inhabitants.Insert(new Inhabitant(ctx.Spawn(kind, character.Name, home), character.Id));
    }

    public static void RemoveInhabitant(ReducerContext ctx, Thing character)
    {
        foreach (var inhabitant in InhabitantsByThing(character.Id).ToArray())
        {
            Inhabitants.Delete(inhabitant.Npc);
            ctx.Despawn(inhabitant.Npc);
        }
    }

    /// <summary>The character whose NPC is nearest to the sender, within talking distance.</summary>
    public static Thing? NearestCharacter(ReducerContext ctx) =>
        ctx.PeersNear(ctx.Here, Creations.NearBlocks)
            .Where(Inhabitants.Contains)
            .OrderBy(npc => ctx.PositionOf(npc)!.Value.DistanceTo(ctx.Here))
            .Select(npc => Things.Find(Inhabitants.Find(npc)!.Thing))
            .FirstOrDefault();

    internal static Thing? StudioQuestOf(PeerId npc) => NewestOf(npc, ThingKind.Quest);

    private static Thing? NewestOf(PeerId npc, ThingKind kind) =>
        Inhabitants.Find(npc) is { } inhabitant
            ? ThingsBySpeaker(inhabitant.Thing).Where(thing => thing.Kind == kind).MaxBy(thing => thing.Id)
            : null;

    /// <summary>
    /// A character speaks the newest dialog that it was given, or else its own. Such a script cannot run commands, so
    /// the game's script takes over while there is a quest to give or to pay for.
    /// </summary>
    public static string? ScriptOf(ReducerContext ctx, PeerId npc)
    {
        if (Things.Find(Inhabitants.Find(npc)?.Thing ?? 0) is not { } character)
            return null;
        var hasBusiness = Errands.Find(ctx.Sender)?.Giver == npc || Questing.WorkOf(ctx, npc) is not null;
        return hasBusiness || Outlaws.Contains(ctx.Sender)
            ? null
            : PlainContent.Script((NewestOf(npc, ThingKind.Dialog) ?? character).Creation, character.Name);
    }
}
