namespace Egregore.Tests;

public sealed class FingerprintTests
{
    [Fact]
    public void Each_setting_of_a_motion_changes_its_fingerprint()
    {
        static IMotion[] All() =>
            [
                new TopDown(),
                new TopDown { Speed = 7 },
                new TopDown { Width = 101 },
                new TopDown { Height = 101 },
                new TopDown { Map = new TileMap("@...#.") },
                new TopDown { Map = new TileMap("@...##") },
                new Platformer { Map = new TileMap("@...#.") },
                new Platformer { Map = new TileMap("@...##") },
                new TopDown { SolidPlayers = true },
                new Platformer(),
                new Platformer { SolidPlayers = true },
                new Platformer { Speed = 9 },
                new Platformer { JumpHeight = 5 },
                new Platformer { Gravity = 45 },
                new Platformer { Width = 101 },
                new Platformer { Height = 21 },
                new Platformer { Platforms = [new(90, 2, 5)] },
                new Platformer { Platforms = [new(90, 2, 6)] },
            ];
        var fingerprints = Array.ConvertAll(All(), motion => motion.Fingerprint);
        Assert.Distinct(fingerprints);
        Assert.Equal(fingerprints, All().Select(motion => motion.Fingerprint));
    }
}
