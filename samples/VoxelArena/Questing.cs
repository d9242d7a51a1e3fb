using System.Collections.Immutable;
using Egregore;
using Egregore.Content;
using Egregore.Npcs;
using VoxelArena.Minds;
using static VoxelArena.Creations;
using static VoxelArena.Cues;
using static VoxelArena.Fighting;
using static VoxelArena.Progression;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>
/// A player accepts a quest and collects its reward in a dialog. Clients never report progress: the server detects it.
/// </summary>
public sealed partial class Questing(Landscape landscape, Farming farming, Fighting fighting) : GameSystem
{
    private const int VoteWeightMax = 10;

    /// <summary>How far from its site a step can be done, in blocks.</summary>
    public const int SiteBlocks = 5;

    private const int AmbushBlocks = 9;
    private const int AmbushMs = 30_000;
    private const int PilgrimsMax = 32;
    private const int StudioGoldMax = 25;

    // A reducer may read only 256 positions, so large numbers of players are checked in rotation.
    private const int WatchedMax = 64;

    /// <summary>A step of a player's quest.</summary>
    internal readonly record struct ErrandStep(Deed Deed, int Count, Position At);

    /// <summary>A player's current quest. It ends when the player leaves.</summary>
    /// <param name="Player">The player.</param>
    /// <param name="Giver">The NPC that gave it. Any traveller pays for a traveller's quest.</param>
    /// <param name="Thing">The studio's quest; 0 for a traveller's.</param>
    /// <param name="Title">Its name.</param>
    /// <param name="Gold">Its reward.</param>
    /// <param name="Steps">All steps.</param>
    /// <param name="Texts">The instruction for each step.</param>
    /// <param name="Stories">The text shown after each step.</param>
    /// <param name="Counted">The blocks that count for the current step, so that none counts twice.</param>
    /// <param name="Step">The index of the current step.</param>
    /// <param name="Progress">The number of blocks or goblins counted for the current step.</param>
    /// <param name="Pilgrim">The NPC that follows the player, if any.</param>
    /// <param name="AmbushAtMs">When the next ambush may come.</param>
    [Table(Private = true)]
    internal partial record Errand(
        [Key] PeerId Player,
        PeerId Giver,
        ulong Thing,
        string Title,
        int Gold,
        ImmutableArray<ErrandStep> Steps,
        ImmutableArray<string> Texts,
        ImmutableArray<string> Stories,
        ImmutableArray<ulong> Counted,
        int Step = 0,
        int Progress = 0,
        PeerId Pilgrim = default,
        long AmbushAtMs = 0
    )
    {
        /// <summary>Whether a pilgrim follows the player.</summary>
        [Index]
        public bool HasPilgrim => Pilgrim != default;

        public ErrandStep Next() => Steps[Step];

        /// <summary>Whether the next step is in the village, and so can wait while the fields are raided.</summary>
        public bool CanWait() => Next().Deed is Deed.Return or Deed.Fetch or Deed.Fence;

        public int StoneNeeded() => Steps.Where(step => step.Deed == Deed.Fetch).Sum(step => step.Count);
    }

    /// <inheritdoc/>
    protected override void OnLeave(ReducerContext ctx)
    {
        if (Errands.Find(ctx.Sender) is { } errand)
            EndQuest(ctx, errand);
    }

    [Reducer]
    private void AbandonQuest(ReducerContext ctx)
    {
        EndQuest(ctx, Errands.Find(ctx.Sender) ?? throw ctx.Reject("You have no quest."));
        Save(AdventurerOf(ctx.Sender));
    }

    /// <summary>Checks the steps that depend on the position of a player or an NPC.</summary>
    [Reducer(EveryMs = 500)]
    private void WatchQuests(ReducerContext ctx)
    {
        if (Errands.Count == 0)
            return;
        foreach (var errand in RoundRobin(Errands.Rows, Errands.Count, ctx.WorldTimeMs / 500))
        {
            if (errand.Thing != 0 && !Things.Contains(errand.Thing))
            {
                EndQuest(ctx, errand);
                Save(AdventurerOf(errand.Player));
                Notify(ctx, errand.Player, CueKind.Progress, "Your quest has been taken out of the world.");
            }
            else if (ctx.PositionOf(errand.Player) is { } here)
            {
                Watch(ctx, errand, here);
            }
        }
    }

    public static T[] RoundRobin<T>(IEnumerable<T> rows, int count, long round) =>
        [.. rows.Skip((int)(round % (((count - 1) / WatchedMax) + 1)) * WatchedMax).Take(WatchedMax)];

    [YarnFunction]
    private bool IsOnQuest(ReducerContext ctx) => Errands.Contains(ctx.Sender);

    [YarnFunction]
    private bool HasWork(ReducerContext ctx) => WorkOf(ctx, ctx.TalkingTo()) is not null;

    [YarnFunction]
    private string WorkOffer(ReducerContext ctx) =>
        WorkOf(ctx, ctx.TalkingTo()) is { } quest ? $"{quest.Offer} I pay {quest.Gold} gold." : "";

    [YarnFunction]
    private bool IsWorkDone(ReducerContext ctx) =>
        Errands.Find(ctx.Sender) is { } errand
        && errand.Next().Deed == Deed.Return
        && (errand.Thing == 0 ? ctx.FindNpc(ctx.TalkingTo())?.Kind == "traveller" : errand.Giver == ctx.TalkingTo());

    [YarnCommand]
    private void TakeWork(ReducerContext ctx)
    {
        var giver = ctx.TalkingTo();
        var quest = WorkOf(ctx, giver) ?? throw ctx.Reject("There is no work for you now.");
        var home = ctx.PositionOf(giver)!.Value;
        var thing = Settling.StudioQuestOf(giver)?.Id ?? 0;
        var site = fighting.FindSite(ctx, home, 32, 44);
        ImmutableArray<QuestStep> steps =
        [
            .. quest.Steps,
            new(Deed.Return, 0, $"Go back to {NameOf(giver)}.", "", home),
        ];
        // Each step of a story from the studio has a site of its own.
        var sites = steps.Select(step => step.At ?? (thing == 0 ? site : fighting.FindSite(ctx, home, 12, 28)));
        Advance(
            ctx,
            new Errand(
                ctx.Sender,
                giver,
                thing,
                quest.Title,
                quest.Gold,
                [.. steps.Zip(sites, (step, at) => new ErrandStep(step.Deed, step.Count, at))],
                [.. steps.Select(step => step.Text)],
                [.. steps.Select(step => step.Story)],
                Counted: []
            )
        );
    }

    [YarnCommand]
    private void PayForWork(ReducerContext ctx)
    {
        if (!IsWorkDone(ctx))
            throw ctx.Reject("The work is not done.");
        var errand = Errands.Find(ctx.Sender)!;
        var player = AdventurerOf(ctx.Sender);
        var isRepeatable = errand.Thing != 0 || player.QuestsDone >= Quests.Count;
        EndQuest(ctx, errand);
        player = player with
        {
            Stone = player.Stone - errand.StoneNeeded(),
            QuestsDone = player.QuestsDone + (errand.Thing == 0 ? 1 : 0),
            WorksAtMs = isRepeatable ? ctx.WorldTimeMs + VillageLife.DayLengthMs : player.WorksAtMs,
        };
        Pay(ctx, player, errand.Gold, $"\"{errand.Title}\"");
        // Only the village's quests earn a vote in the studio: anybody can write an easy one.
        if (errand.Thing == 0)
            ctx.Establish(ctx.Sender, Math.Min(player.QuestsDone, VoteWeightMax));
        if (errand.Steps[0].Deed == Deed.Fence)
            farming.RaiseFence(ctx, VillagePlan.Fields.MinBy(plot => plot.Middle.DistanceTo(errand.Steps[0].At)));
        // A player with a full bag gets only the gold.
        if (Things.Find(errand.Thing) is { } quest && BelongingsByOwner(ctx.Sender).Count < Creations.BagMax)
        {
            var (_, _, item, name) = PlainContent.Reward(quest.Creation, ctx.Random.NextUInt64());
            Creations.AddToBag(ctx, new Belonging(ctx.Transaction, ctx.Sender, name, item));
        }
    }

    /// <summary>The quest that an NPC offers the sender. A player gets one repeatable quest a day.</summary>
    internal static Quest? WorkOf(ReducerContext ctx, PeerId npc)
    {
        var player = AdventurerOf(ctx.Sender);
        var isRested = ctx.WorldTimeMs >= player.WorksAtMs;
        if (Errands.Contains(ctx.Sender))
            return null;
        if (ctx.FindNpc(npc)?.Kind == "traveller")
            return isRested || player.QuestsDone < Quests.Count ? Quests.After(player.QuestsDone) : null;
        return isRested && Settling.StudioQuestOf(npc) is { } quest ? ToDeeds(quest, NameOf(npc), quest.Id) : null;
    }

    /// <summary>A player writes the reward into such a quest, so the pay depends only on its steps.</summary>
    private static Quest ToDeeds(Thing quest, string giver, ulong seed)
    {
        ImmutableArray<QuestStep> steps =
        [
            .. PlainContent
                .Steps(quest.Creation, seed, giver)
                .Select(step =>
                    step.Kind switch
                    {
                        "find" => new QuestStep(Deed.Dig, 3, "Dig at the light.", step.Text),
                        "use" => new QuestStep(Deed.Build, 4, "Build at the light.", step.Text),
                        "act" => new QuestStep(Deed.Defend, 2, "Defeat the goblins at the light.", step.Text),
                        _ => new QuestStep(Deed.Visit, 0, "Go to the light.", step.Text),
                    }
                ),
        ];
        var gold = Math.Min(steps.Sum(step => step.Deed == Deed.Visit ? 1 : 4), StudioGoldMax);
        return new Quest(quest.Name, PlainContent.Texts(quest.Creation, giver)[1], gold, steps);
    }

    private void Watch(ReducerContext ctx, Errand errand, Position here)
    {
        var step = errand.Next();
        var distance = VillagePlan.Across(here, step.At);
        switch (step.Deed)
        {
            case Deed.Visit when distance <= SiteBlocks:
            case Deed.Escort
                when ctx.PositionOf(errand.Pilgrim) is { } at && VillagePlan.Across(at, step.At) <= SiteBlocks:
                Advance(ctx, errand, hasArrived: true);
                break;
            case Deed.Escort when !errand.HasPilgrim && ErrandsByHasPilgrim(true).Count < PilgrimsMax:
                var pilgrim = ctx.Spawn<Pilgrim>("Pilgrim", errand.Steps[^1].At);
                ctx.Remember(pilgrim, Pilgrim.Leader, about: errand.Player);
                Errands.Put(errand with { Pilgrim = pilgrim });
                break;
            case Deed.Fence:
                var gaps = farming.Gaps().Select(gap => VillagePlan.At(gap.X + 0.5, gap.Z + 0.5)).ToArray();
                if (gaps.Length == 0)
                    Advance(ctx, errand, hasArrived: true);
                else if (gaps.MinBy(gap => VillagePlan.Across(here, gap)) is var nearest && nearest != step.At)
                    Advance(ctx, errand with { Steps = errand.Steps.SetItem(errand.Step, step with { At = nearest }) });
                break;
            case Deed.Defend when distance <= AmbushBlocks && ctx.WorldTimeMs >= errand.AmbushAtMs:
                var before = Creatures.Count;
                var untilMs = ctx.WorldTimeMs + AmbushMs;
                fighting.SpawnGoblins(ctx, step.At, AmbushBlocks, step.Count - errand.Progress, untilMs);
                if (Creatures.Count > before)
                    Errands.Put(errand with { AmbushAtMs = untilMs });
                break;
        }
    }

    /// <summary>Called before a player's change of a block is stored.</summary>
    public void CountWork(ReducerContext ctx, BlockAt at, BlockKind kind)
    {
        var isDug = kind == BlockKind.Air;
        var middle = Position.At(at.X + 0.5, at.Y, at.Z + 0.5);
        if (isDug && landscape.YieldsStone(at) && AdventurerOf(ctx.Sender) is { Stone: < StoneMax } miner)
            Save(miner with { Stone = miner.Stone + 1 });
        if (!isDug && Villages.Count > 0 && VillagePlan.PlotAt(at, margin: 1)?.Kind == PlotKind.Field)
            Save(AdventurerOf(ctx.Sender) with { HasHelped = true });
        if (Errands.Find(ctx.Sender) is not { } errand)
            return;
        var step = errand.Next();
        var isAtSite = step.Deed is Deed.Dig or Deed.Build && VillagePlan.Across(middle, step.At) <= SiteBlocks;
        if (isAtSite || (step.Deed == Deed.Fence && VillagePlan.Fields.Any(plot => plot.FenceTops.Contains(at))))
        {
            // Undoing the work also undoes the progress.
            var counted = errand.Counted.Remove(at.Packed);
            counted = isDug == (step.Deed == Deed.Dig) ? counted.Add(at.Packed) : counted;
            Advance(ctx, errand with { Counted = counted, Progress = counted.Length });
        }
        else if (step.Deed == Deed.Fetch)
        {
            Advance(ctx, errand);
        }
    }

    /// <summary>Stores a quest, at its next step if the current one is done.</summary>
    internal static void Advance(ReducerContext ctx, Errand errand, bool hasArrived = false)
    {
        var player = AdventurerOf(errand.Player);
        var step = errand.Next();
        if (hasArrived || (step.Count > 0 && ProgressOf(errand, player) >= step.Count))
        {
            Notify(ctx, errand.Player, CueKind.Progress, errand.Stories[errand.Step]);
            errand = errand with { Step = errand.Step + 1, Progress = 0, Counted = [], AmbushAtMs = 0 };
            if (errand.HasPilgrim && errand.Next().Deed == Deed.Return)
            {
                ctx.Despawn(errand.Pilgrim);
                errand = errand with { Pilgrim = default };
            }
        }

        Errands.Put(errand);
        Save(player);
    }

    private static void EndQuest(ReducerContext ctx, Errand errand)
    {
        Errands.Delete(errand.Player);
        ctx.Despawn(errand.Pilgrim);
    }

    private static int ProgressOf(Errand errand, Adventurer player) =>
        errand.Next().Deed == Deed.Fetch ? player.Stone : errand.Progress;

    internal static Objective ObjectiveOf(Errand errand, Adventurer player)
    {
        var step = errand.Next();
        var text = errand.Texts[errand.Step];
        var npc = step.Deed == Deed.Return ? errand.Giver : default;
        return new(
            player.Player,
            errand.Title,
            text,
            step.At,
            npc,
            ProgressOf(errand, player),
            step.Count,
            IsQuest: true,
            IsSite: step.Deed is not (Deed.Return or Deed.Fence),
            IsGap: step.Deed == Deed.Fence
        );
    }
}
