using Egregore;
using Egregore.Npcs;
using static VoxelArena.Cues;
using static VoxelArena.Questing;
using static VoxelArena.Trade;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>What a player owns and has achieved, and the goal that it is shown.</summary>
public sealed partial class Progression : GameSystem
{
    /// <summary>The health of a player who is unhurt.</summary>
    public const int HealthMax = 10;

    public const int StoneMax = 99;
    private const int FirstGold = 8;
    private const int BreadHealth = 5;

    /// <summary>What a player owns and has achieved. Only that player receives the row.</summary>
    /// <param name="Player">The player.</param>
    /// <param name="Gold">The currency for tools and bread.</param>
    /// <param name="Health">1 to <see cref="HealthMax"/>.</param>
    /// <param name="Stone">The stone that it carries, for quests or to sell to the smith.</param>
    /// <param name="Bread">The bread that it carries, which restores health.</param>
    /// <param name="HasPickaxe">Whether it has a pickaxe, which is needed to dig stone.</param>
    /// <param name="HasSword">Whether it has a sword, which triples the damage of a strike.</param>
    /// <param name="HasArmour">Whether it has armour, which blocks half of all bites.</param>
    /// <param name="QuestsDone">How many of the travellers' quests it has finished.</param>
    /// <param name="HasHelped">Whether it has fought, built or paid for the fields since the last dawn.</param>
    /// <param name="HasSavedHarvest">Whether it has ever helped in a night that left most crops standing.</param>
    /// <param name="HasSettled">Whether it has ever brought a character from the studio.</param>
    /// <param name="IsRecovering">Whether a call of <c>Recover</c> is scheduled.</param>
    /// <param name="StrikesAtMs">When it can strike again.</param>
    /// <param name="SellsAtMs">When the smith buys its stone again.</param>
    /// <param name="WorksAtMs">When it can take another repeatable quest.</param>
    /// <param name="HasBlade">Whether it has a steel blade, which kills a goblin with one strike.</param>
    /// <param name="InvulnerableUntilMs">When it can be bitten again.</param>
    [Table(Version = 2)]
    public partial record Adventurer(
        [Key, Owner] PeerId Player,
        int Gold,
        int Health,
        int Stone = 0,
        int Bread = 0,
        bool HasPickaxe = false,
        bool HasSword = false,
        bool HasArmour = false,
        int QuestsDone = 0,
        bool HasHelped = false,
        bool HasSavedHarvest = false,
        bool HasSettled = false,
        bool IsRecovering = false,
        long StrikesAtMs = 0,
        long SellsAtMs = 0,
        long WorksAtMs = 0,
        bool HasBlade = false,
        [RenamedFrom("SparedUntilMs")] long InvulnerableUntilMs = 0
    );

    /// <summary>
    /// What a player should do next. In a world with a village, each online player has one; in others, only a player on
    /// a quest.
    /// </summary>
    /// <param name="Player">The player, which alone receives the row.</param>
    /// <param name="Title">The name of the goal or quest.</param>
    /// <param name="Text">What to do.</param>
    /// <param name="At">Where to go, if anywhere.</param>
    /// <param name="Npc">The NPC to go to, if any. It is usually near <paramref name="At"/>.</param>
    /// <param name="Progress">How much of <paramref name="Count"/> is done.</param>
    /// <param name="Count">0 if there is nothing to count.</param>
    /// <param name="IsQuest">Whether the player can give it up.</param>
    /// <param name="IsSite">
    /// Whether quest actions count within <see cref="Questing.SiteBlocks"/> of <paramref name="At"/>.
    /// </param>
    /// <param name="IsGap">Whether the position is the foot of a fence that needs a block on top.</param>
    [Table]
    public partial record Objective(
        [Key, Owner] PeerId Player,
        string Title,
        string Text,
        Position? At = null,
        PeerId Npc = default,
        int Progress = 0,
        int Count = 0,
        bool IsQuest = false,
        bool IsSite = false,
        bool IsGap = false
    );

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx) => Objectives.Delete(ctx.Sender);

    [Reducer]
    private void Eat(ReducerContext ctx)
    {
        var eater = AdventurerOf(ctx.Sender);
        if (eater.Bread == 0)
            throw ctx.Reject("You have no bread. The baker sells it.");
        if (eater.Health == HealthMax)
            throw ctx.Reject("You are not hurt.");
        Save(eater with { Bread = eater.Bread - 1, Health = Math.Min(HealthMax, eater.Health + BreadHealth) });
        EmitSound(ctx, CueKind.Ate, ctx.Sender);
    }

    [YarnFunction]
    private int Gold(ReducerContext ctx) => AdventurerOf(ctx.Sender).Gold;

    public static Adventurer AdventurerOf(PeerId player) =>
        Adventurers.Find(player) ?? new(player, FirstGold, HealthMax);

    public static void Pay(ReducerContext ctx, Adventurer player, int gold, string reason)
    {
        Save(player with { Gold = player.Gold + gold });
        if (gold > 0)
            Notify(ctx, player.Player, CueKind.Paid, $"{gold} gold for {reason}.");
    }

    /// <summary>Stores a player's row, and the objective that follows from it.</summary>
    public static void Save(Adventurer player)
    {
        if (Adventurers.Find(player.Player) != player)
            Adventurers.Put(player);
        var next = GoalOf(player);
        if (next is null)
            Objectives.Delete(player.Player);
        else if (next != Objectives.Find(player.Player))
            Objectives.Put(next);
    }

    /// <summary>A raid comes before a quest that can wait, and a quest before the village's next goal.</summary>
    private static Objective? GoalOf(Adventurer player)
    {
        var errand = Errands.Find(player.Player);
        var village = Villages.Find(0);
        var isPresent = !Attendance.IsAway(player.Player) || Objectives.Contains(player.Player);
        var isNeeded = isPresent && player.HasPickaxe && errand?.CanWait() != false;
        if (isNeeded && village is { IsNight: true, Target: not Nights.NoField })
            return NightGoal(village, player, errand is not null);
        if (errand is not null)
            return Questing.ObjectiveOf(errand, player);
        return isPresent && village is not null ? NextGoal(village, player) : null;
    }

    private static Objective NightGoal(Village village, Adventurer player, bool isOnQuest) =>
        new(
            player.Player,
            "Defend the field",
            "Jump its fence and strike the goblins. Each crop pays 1 gold at dawn.",
            VillagePlan.Fields[village.Target].Middle,
            IsQuest: isOnQuest
        );

    private static Objective NextGoal(Village village, Adventurer player)
    {
        var id = player.Player;
        var (ware, name, reason) = player switch
        {
            { HasSword: false } => (Ware.Sword, "a sword", "Goblins come at night"),
            { HasArmour: false } => (Ware.Armour, "armour", "Goblins bite"),
            _ => (Ware.Blade, "a steel blade", "One blow for each goblin"),
        };
        return player switch
        {
            { HasPickaxe: false } => AtSmith("Welcome to the village", "Buy a pickaxe from Mira, the smith."),
            { HasBlade: false } when player.Gold >= Trade.PriceOf(ware) => AtSmith(reason, $"Buy {name} from Mira."),
            _ when player.QuestsDone < Quests.Count => Earn("Ask Odo, the traveller, for work."),
            { HasSavedHarvest: false } => new(
                id,
                "Save the harvest",
                $"{Farming.CropsToSave} crops must last a night. Raise the fences, or hire a guard from Mira.",
                VillagePlan.At(0.5, 14.5)
            ),
            { HasSettled: false } => new(id, "A new neighbour", "Bring a character from the library to live here."),
            _ => Earn("Travellers have new work every day."),
        };

        Objective AtSmith(string title, string text) => new(id, title, text, VillagePlan.Smithy.Porch, village.Smith);

        Objective Earn(string text) =>
            player.HasBlade
                ? new(id, "Hero of the village", text, VillagePlan.At(6.5, 3.5), village.Traveller)
                : new(
                    id,
                    $"Gold for {name}",
                    text,
                    VillagePlan.At(6.5, 3.5),
                    village.Traveller,
                    player.Gold,
                    Trade.PriceOf(ware)
                );
    }
}
