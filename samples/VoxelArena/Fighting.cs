using System.Collections.Immutable;
using Egregore;
using Egregore.Content;
using Egregore.Npcs;
using VoxelArena.Minds;
using VoxelArena.Terrain;
using static VoxelArena.Checks;
using static VoxelArena.Creations;
using static VoxelArena.Cues;
using static VoxelArena.Pacing;
using static VoxelArena.Progression;
using static VoxelArena.Questing;
using static VoxelArena.VillageLife;

namespace VoxelArena;

/// <summary>Goblins, their bites, and the strikes of players and guards.</summary>
public sealed partial class Fighting(Landscape landscape) : GameSystem
{
    /// <summary>The maximum number of goblins in a world.</summary>
    public const int GoblinsMax = 24;

    /// <summary>How far a strike reaches, in blocks.</summary>
    public const double StrikeBlocks = 3.5;

    /// <summary>How far a goblin's bite reaches, in blocks. A player on a wall of two blocks is out of reach.</summary>
    public const double BiteBlocks = 1.9;

    private const int GoblinHealth = 6;
    private const int SwordDamage = 3;
    private const int GoblinBounty = 2;
    private const int StrikeCostMs = 400;
    private const int RecoveryMs = 5_000;

    // After a bite, a player is safe from the next one for this long, however many goblins there are.
    private const int BiteGraceMs = 1_000;
    private const int NewcomerGraceMs = 2_000;
    private const int NewcomerQuests = 3;

    /// <summary>A goblin.</summary>
    /// <param name="Id">Its id as an NPC.</param>
    /// <param name="Health">1 to 6.</param>
    /// <param name="LeavesAtMs">When an ambusher gives up; 0 for a raider, which stays until dawn.</param>
    /// <param name="Attackers">The players who have struck it. Each gets the credit when it falls.</param>
    [Table]
    public partial record Creature([Key] PeerId Id, int Health, long LeavesAtMs, ImmutableArray<PeerId> Attackers)
    {
        /// <summary>Only raiders steal and have a bounty, because a player can call up ambushes at will.</summary>
        public bool IsRaider() => LeavesAtMs == 0;
    }

    /// <summary>A player or a guard strikes a goblin.</summary>
    [Reducer]
    private void Strike(ReducerContext ctx, PeerId npc)
    {
        var goblin = Creatures.Find(npc) ?? throw ctx.Reject("There is no goblin.");
        var at = RequireReach(ctx, npc, StrikeBlocks);
        var damage = Villages.Find(0)?.HiredGuard == ctx.Sender ? SwordDamage : 1;
        if (!ctx.IsNpc(ctx.Sender))
        {
            var player = AdventurerOf(ctx.Sender);
            // Half of the time may be saved up, because calls do not arrive evenly.
            var nextMs = BusyUntil(ctx, player.StrikesAtMs, StrikeCostMs, StrikeCostMs * 3 / 2);
            Save(player with { StrikesAtMs = nextMs, HasHelped = player.HasHelped || goblin.IsRaider() });
            damage = (player.HasSword ? SwordDamage : 1) + (ItemsOf(ctx.Sender).Attack > 0 ? 1 : 0);
            damage = player.HasBlade ? GoblinHealth : damage;
            goblin = goblin with { Attackers = goblin.Attackers.Remove(ctx.Sender).Add(ctx.Sender) };
        }

        EmitSound(ctx, goblin.Health > damage ? CueKind.Struck : CueKind.Slain, npc);
        if (goblin.Health > damage)
        {
            Creatures.Put(goblin with { Health = goblin.Health - damage });
            ctx.Push(npc, Position.At(4 * (at.X - ctx.Here.X), 4, 4 * (at.Z - ctx.Here.Z)));
            return;
        }

        RemoveGoblin(ctx, goblin);
        foreach (var attacker in goblin.Attackers)
        {
            if (goblin.IsRaider())
                Pay(ctx, AdventurerOf(attacker), GoblinBounty, "a goblin");
            if (Errands.Find(attacker) is { } errand && errand.Next().Deed == Deed.Defend)
                Questing.Advance(ctx, errand with { Progress = errand.Progress + 1 });
        }
    }

    [Reducer]
    private void Bite(ReducerContext ctx, PeerId player)
    {
        RequireNpc(ctx, "goblin");
        var at = RequireReach(ctx, player, BiteBlocks + 0.05);
        if (ctx.IsNpc(player) || (Villages.Count > 0 && VillagePlan.IsSafe(at)))
            throw ctx.Reject("That target cannot be bitten.");
        var victim = AdventurerOf(player);
        if (ctx.WorldTimeMs < victim.InvulnerableUntilMs)
            return;
        var graceMs = victim.QuestsDone < NewcomerQuests ? NewcomerGraceMs : BiteGraceMs;
        victim = victim with { InvulnerableUntilMs = ctx.WorldTimeMs + graceMs };
        if (ctx.Random.Chance((victim.HasArmour ? 3 : 0) + (ItemsOf(player).Defence > 0 ? 1 : 0), 6))
        {
            Save(victim);
            return;
        }

        var health = victim.Health - 1;
        EmitSound(ctx, CueKind.Hurt, player);
        if (health <= 0)
        {
            var lost = victim.Gold / 5;
            Save(victim with { Health = HealthMax, Gold = victim.Gold - lost });
            var text = lost > 0 ? $"You fainted, and the goblins took {lost} gold." : "You fainted.";
            SendToWell(ctx, player, CueKind.Fainted, text + " You are safe at the well.");
            return;
        }

        if (!victim.IsRecovering)
            ctx.Schedule(Calls.Recover(player), ctx.WorldTimeMs + RecoveryMs);
        Save(victim with { Health = health, IsRecovering = true });
    }

    [Reducer(Internal = true)]
    private void Recover(ReducerContext ctx, PeerId player)
    {
        var patient = AdventurerOf(player);
        var health = Math.Min(HealthMax, patient.Health + (ItemsOf(player).Healing > 0 ? 2 : 1));
        Save(patient with { Health = health, IsRecovering = health < HealthMax });
        if (health < HealthMax)
            ctx.Schedule(Calls.Recover(player), ctx.WorldTimeMs + RecoveryMs);
    }

    public void SpawnGoblins(ReducerContext ctx, Position around, int blocks, int count, long leavesAtMs)
    {
        // Ambushes leave room for a raid.
        var room = GoblinsMax - (leavesAtMs == 0 ? 0 : 2 * Nights.RaidersMax) - Creatures.Count;
        for (var i = 0; i < Math.Min(count, room); i++)
        {
            var id = ctx.Spawn<Goblin>("Goblin", FindSite(ctx, around, blocks, blocks + 2));
            Creatures.Insert(new Creature(id, GoblinHealth, leavesAtMs, []));
        }
    }

    public static void RemoveGoblin(ReducerContext ctx, Creature goblin)
    {
        Creatures.Delete(goblin.Id);
        ctx.Despawn(goblin.Id);
    }

    /// <summary>A random point on open ground outside of the village, and on dry land if there is some.</summary>
    public Position FindSite(ReducerContext ctx, Position around, int blocksMin, int blocksMax)
    {
        const int Tries = 16;
        for (var tries = 1; ; tries++)
        {
            // Around a point in the village, the circle widens until it reaches beyond it.
            var blocks = ctx.Random.Next(blocksMin, blocksMax + 1) + Math.Max(0, tries - Tries);
            var angle = (ushort)ctx.Random.Next(1 << 16);
            var x = (int)around.X + (IntegerMath.Cos(angle) * blocks / IntegerMath.One);
            var z = (int)around.Z + (IntegerMath.Sin(angle) * blocks / IntegerMath.One);
            var top = new BlockAt(x, TerrainGenerator.Height - 1, z);
            while (landscape.KindAt(top) == BlockKind.Air)
                top = top with { Y = top.Y - 1 };
            var site = Position.At(x + 0.5, top.Y + 1, z + 0.5);
            var isOpen = landscape.KindAt(top) is not (BlockKind.Leaves or BlockKind.Water) || tries >= Tries;
            if (isOpen && VillagePlan.Across(site, VillagePlan.Well) > Law.AlarmBlocks)
                return site;
        }
    }

    /// <summary>Returns the target's position, if it is near the sender and no block is between their heads.</summary>
    public Position RequireReach(ReducerContext ctx, PeerId target, double blocks)
    {
        const int Samples = 16;
        var from = ctx.Here;
        if (ctx.PositionOf(target) is not { } to || to.DistanceTo(from) > blocks)
            throw ctx.Reject("That is too far away.");
        for (var i = 1; i < Samples; i++)
        {
            var head = new BlockAt(
                Mix(from.RawX, to.RawX),
                Mix(from.RawY + 384, to.RawY + 384),
                Mix(from.RawZ, to.RawZ)
            );
            if (landscape.IsSolid(head))
                throw ctx.Reject("A wall is in the way.");

            int Mix(int start, int end) => (start + ((end - start) * i / Samples)) >> 8;
        }

        return to;
    }

    /// <summary>
    /// Anybody can make any item in the studio, so a stat counts only as present or absent, whatever its value.
    /// </summary>
    private static (int Attack, int Defence, int Healing) ItemsOf(PeerId player)
    {
        var (attack, defence, healing) = (0, 0, 0);
        foreach (var item in BelongingsByOwner(player))
        {
            var stats = PlainContent.Stats(item.Creation);
            (attack, defence, healing) = (attack + stats.Attack, defence + stats.Defence, healing + stats.Healing);
        }

        return (attack, defence, healing);
    }

    public static void SendToWell(ReducerContext ctx, PeerId player, CueKind kind, string text)
    {
        var spawn = VoxelArenaGame.Spawn(player);
        ctx.Teleport(player, Position.FromRaw(spawn.X >> 4, spawn.Y >> 4, spawn.Z >> 4));
        Notify(ctx, player, kind, text);
    }
}
