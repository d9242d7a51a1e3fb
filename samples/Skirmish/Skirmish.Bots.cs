using Egregore;
using Egregore.Npcs;

// Bots are NPCs whose minds run on the server. They move and attack with the same inputs as players.
public sealed partial class Skirmish
{
    private const int ThinkEveryMs = 100;
    private const int NpcSight = 8;

    /// <summary>Fights the nearest enemy in sight, and otherwise walks from pickup to pickup.</summary>
    private sealed class Bot : NpcKind
    {
        private readonly TileMap _level;

        public Bot(TileMap level)
        {
            (_level, ThinkMs, Sight) = (level, ThinkEveryMs, NpcSight);
            var isAlive = Fact("alive", npc => Self(npc) is not null);
            var seesEnemy = Fact("sees an enemy", npc => ToEnemy(npc) is not null);

            Goal("fight", npc => Fight(npc, Self(npc)!, ToEnemy(npc)!.Value), considers: [seesEnemy]);
            Goal("roam", Roam, weight: 0.5, considers: [isAlive]);
            // Bots are slower than players.
            Steer<TopDownInput>(
                (_, input) => input with { X = (sbyte)(input.X * 3 / 4), Y = (sbyte)(input.Y * 3 / 4) }
            );
        }

        private static bool Roam(Mind npc) =>
            npc.WalkTo(npc.Random.Pick(npc.Rows<Pickup>()).At.ToPosition(), within: 0.6);

        /// <summary>Keeps its distance and strafes. After a pause, it presses a button for one thought.</summary>
        private static bool Fight(Mind npc, Fighter self, Vec toEnemy)
        {
            var (toward, side) = (toEnemy.Unit(), ((npc.TimeMs / 900) + self.Seat) % 2 == 0 ? 2 : -2);
            var run = ((toward * (toEnemy.Length() - 4.5f)) + (toward.Sideways() * side)).ToInput();
            // It misses the enemy's centre by up to one unit.
            var aim = (toEnemy + (toward.Sideways() * (npc.Random.Next(-100, 101) / 100f))).ToAim();
            var button = self.Ammo > 0 && npc.Random.Chance(1, 8) ? TopDownButtons.Secondary : TopDownButtons.Primary;
            return npc.Hold(run) && npc.Wait(0.45) && npc.Hold(run with { Aim = aim, Buttons = button });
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
