using Egregore;
using Egregore.Npcs;

// Bots and monsters are NPCs: they move by the players' motion, and attack by calling reducers.
public sealed partial class Skirmish
{
    /// <summary>Walks from pickup to pickup. In a fight, it keeps its distance and strafes.</summary>
    private sealed class Bot(TileMap level) : Combatant(level, speedPercent: 75)
    {
        protected override bool Roam(Mind npc) =>
            npc.WalkTo(npc.Random.Pick(npc.Rows<Pickup>()).At.ToPosition(), within: 0.6);

        protected override bool Fight(Mind npc, Fighter self, Vec toEnemy)
        {
            var (toward, side) = (toEnemy.Unit(), ((npc.TimeMs / 900) + self.Seat) % 2 == 0 ? 2 : -2);
            Run(npc, (toward * (toEnemy.Length() - 4.5f)) + (toward.Sideways() * side));
            // It misses the enemy's centre by up to one unit.
            var angle = (toEnemy + (toward.Sideways() * (npc.Random.Next(-100, 101) / 100f))).ToAngle();
            return npc.Wait(0.45)
                && npc.Call(self.Ammo > 0 && npc.Random.Chance(1, 8) ? Calls.Launch(angle) : Calls.Shoot(angle));
        }
    }

    /// <summary>Prowls, and charges at what it sees.</summary>
    private sealed class Monster(TileMap level) : Combatant(level, speedPercent: 63)
    {
        protected override bool Roam(Mind npc) => npc.Wander(npc.Home, radius: 10);

        protected override bool Fight(Mind npc, Fighter self, Vec toEnemy)
        {
            Run(npc, toEnemy.Length() > 0.8f ? toEnemy : default);
            return npc.Wait(BiteReloadMs / 1000.0) && toEnemy.Length() < BiteRange && npc.Call(Calls.Bite());
        }
    }

    /// <summary>Fights the nearest enemy in sight, and otherwise roams.</summary>
    private abstract class Combatant : NpcKind
    {
        private readonly TileMap _level;

        protected Combatant(TileMap level, int speedPercent)
        {
            (_level, ThinkMs, Sight) = (level, 100, 8);
            var isAlive = Fact("alive", npc => Self(npc) is not null);
            var seesEnemy = Fact("sees an enemy", npc => ToEnemy(npc) is not null);

            Goal("fight", npc => Fight(npc, Self(npc)!, ToEnemy(npc)!.Value), considers: [seesEnemy]);
            Goal("roam", Roam, weight: 0.5, considers: [isAlive]);
            Steer<TopDownInput>(
                (_, input) => new((sbyte)(input.X * speedPercent / 100), (sbyte)(input.Y * speedPercent / 100))
            );
        }

        protected abstract bool Roam(Mind npc);

        protected abstract bool Fight(Mind npc, Fighter self, Vec toEnemy);

        protected static void Run(Mind npc, Vec direction)
        {
            var (x, y) = direction.Unit() * sbyte.MaxValue;
            npc.Hold(new TopDownInput((sbyte)DeterministicMath.ToInt(x), (sbyte)DeterministicMath.ToInt(y)));
        }

        /// <summary>Null while it is dead, and between rounds.</summary>
        private static Fighter? Self(Mind npc) => npc.Find<Round>(0) is { Winner: null } ? Living(npc, npc.Id) : null;

        private static Fighter? Living(Mind npc, PeerId player) =>
            npc.Rows<Fighter>().FirstOrDefault(fighter => fighter.Player == player && fighter.Health > 0);

        /// <summary>The offset to the nearest enemy that is not in cover; null if there is none.</summary>
        private Vec? ToEnemy(Mind npc)
        {
            if (Self(npc) is not { } self)
                return null;
            var enemy = npc.Nearby.FirstOrDefault(other =>
                Living(npc, other.Id) is { } fighter
                && fighter.Team != self.Team
                && _level
                    .With(TilesOf(npc.Find<Loadout>(0)))
                    .IsClear(npc.Here, other.At, (x, y) => npc.Find<Door>(TileId(x, y))?.OpenUntilMs > npc.TimeMs)
                && npc.Rows<Crate>().All(crate => crate.Body.Raycast(npc.Here, other.At) is null)
            );
            return enemy is null ? null : Vec.Of(enemy.At) - Vec.Of(npc.Here);
        }
    }
}
