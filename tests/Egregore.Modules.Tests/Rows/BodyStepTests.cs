using System.Runtime.InteropServices;
using Egregore.Internal;
using Egregore.Physics;
using Egregore.Testing;

namespace Egregore.Rows.Tests;

/// <summary>A motion moves a row's body as it moves a player.</summary>
public sealed partial class BodyStepTests
{
    private const int RateHz = 40;

    private static readonly TileMap Map = new(
        """
        ############
        #   #      #
        #   # --   #
        # @ +      #
        ############
        """
    )
    {
        IsOpen = static (in step, _, _) => step.Table<Props.Crate, int>().Find(1) is not null,
    };

    private static readonly Level Level = new([
        RigidBody.Box(Position.At(0, -1), 200, 2, 200),
        RigidBody.Box(Position.At(3, 0), 2, 0.5, 20),
    ]);

    public enum Gait
    {
        TopDown,
        Platformer,
        ClickToMove,
        Character,
    }

    [Theory]
    [InlineData(Gait.TopDown, Netcode.Replicated)]
    [InlineData(Gait.TopDown, Netcode.Rollback)]
    [InlineData(Gait.Platformer, Netcode.Replicated)]
    [InlineData(Gait.ClickToMove, Netcode.Replicated)]
    [InlineData(Gait.Character, Netcode.Replicated)]
    [InlineData(Gait.Character, Netcode.Rollback)]
    public void A_body_takes_the_path_of_a_player_at_the_games_rate_and_the_steps_speed(Gait gait, Netcode netcode)
    {
        var world = new TestWorld(() => new Maze(gait, netcode));
        var (ada, random, motion) = (world.Join("Ada"), new DeterministicRandom(1), MotionOf(gait));
        var (server, state) = (world.World(null).Transactor.Simulation, new byte[motion.StateSizeBytes]);
        world.Advance(seconds: 2);
        motion.Start(default, state);
        for (var i = 0; i < RateHz; i++)
            StepPlayer(default);
        var (corrections, farthest) = (ada.Corrections, 0.0);

        for (var i = 0; i < 400; i++)
        {
            var order = ClickToMoveInput.To(Position.At(random.Next(3, 12), random.Next(5)));
            var pad = new Pad(Stick.Of(random.Next(-1, 2), random.Next(-1, 2)), (byte)random.Next(2), order);
            if (i % 12 == 0)
                ada.Move(i < 60 ? new Pad(Stick.Of(1, 0), 0, order) : pad);
            var tick = server.Tick;
            world.AdvanceUntil(() => server.Tick > tick);
            StepPlayer(MemoryMarshal.Read<Pad>(server.Avatars.Find(ada.Id)[^Marshal.SizeOf<Pad>()..]));
            Assert.Equal(motion.Position(state), world.PositionOf(ada.Id));
            Assert.InRange(((ICollidingMotion)motion).WishOf(state).DistanceTo(0, 0), 0, 12.2);
            farthest = Math.Max(farthest, motion.Position(state).X);
        }

        Assert.True(farthest > 6);
        Assert.Equal(corrections, ada.Corrections);

        void StepPlayer(Pad pad)
        {
            var input = new byte[motion.InputSizeBytes];
            var jump = (CharacterButtons)pad.Jump;
            if (gait == Gait.TopDown)
                MemoryMarshal.Write(input, new TopDownInput(pad.Move));
            else if (gait == Gait.Platformer)
                MemoryMarshal.Write(input, new PlatformerInput(pad.Move.X, pad.Jump));
            else if (gait == Gait.ClickToMove)
                MemoryMarshal.Write(input, pad.Order);
            else
                MemoryMarshal.Write(input, new CharacterInput(pad.Move.X, pad.Move.Y, 0, 0, jump));
            motion.Step(state, input, new StepContext(server.Db, ada.Id, world.NowMs), state);
        }
    }

    [Fact]
    public void In_fog_a_viewer_does_not_learn_a_destination()
    {
        var world = new TestWorld(() => new Maze(Gait.ClickToMove, Netcode.Replicated));
        var (ada, bob) = (world.Join("Ada"), world.Join("Bob"));
        ada.Move(new Pad(default, 0, ClickToMoveInput.To(Position.At(8, 1.5))));
        world.AdvanceUntil(() => bob.Sees<Maze.Pawn>(ada.Id)?.Body.At.X > 3);

        Assert.NotEqual(default, ada.Sees<Maze.Pawn>(ada.Id)!.Body.Memory);
        Assert.Equal(default, bob.Sees<Maze.Pawn>(ada.Id)!.Body.Memory);
        Assert.Equal(new byte[8], bob.ClientCore.FindNeighbour(ada.Id)!.Track.Newest[^8..].ToArray());
    }

    public readonly record struct Pad(Stick Move, byte Jump, ClickToMoveInput Order);

    private static IMotion MotionOf(Gait gait) =>
        gait switch
        {
            Gait.TopDown => new TopDown
            {
                Map = Map,
                Speed = 12,
                TickRateHz = RateHz,
            },
            Gait.Platformer => new Platformer
            {
                Map = Map,
                Speed = 12,
                TickRateHz = RateHz,
            },
            Gait.ClickToMove => new ClickToMove((TopDown)MotionOf(Gait.TopDown)),
            _ => new Character
            {
                Level = Level,
                Speed = 12,
                TickRateHz = RateHz,
            },
        };

    /// <summary>An obstacle, which also opens the door.</summary>
    internal sealed partial class Props : GameSystem
    {
        [Table]
        public partial record Crate([Key] int Id, RigidBody Rigid);

        protected override void OnJoin(ReducerContext ctx) =>
            Crates.Put(new(1, RigidBody.Box(Position.At(9.5, 2), 1, 4, 4) with { IsKinematic = true }));
    }

    internal sealed partial class Maze(Gait gait, Netcode netcode) : Game
    {
        private static readonly TopDown Walking = new() { Map = Map };
        private static readonly Platformer Running = new() { Map = Map };
        private static readonly ClickToMove Clicking = new(Walking);
        private static readonly Character Climbing = new() { Level = Level };

        public Maze()
            : this(default, default) { }

        protected override VisibilityRule? Visibility => gait == Gait.ClickToMove ? (_, _, _, _) => true : null;

        [Table]
        public partial record Pawn([Key, Controlled] PeerId Player, [Cell, Smooth, Precision(0.125)] Body Body);

        public override IReadOnlyList<Module> Modules => [new PhysicsModule()];

        protected override IReadOnlyList<GameSystem> Systems => [new Props()];

        protected override Netcode Netcode => netcode;

        protected override IMotion Motion => new Controls<Pad> { TickRateHz = RateHz, Terrain = MotionOf(gait) };

        protected override void OnJoin(ReducerContext ctx) => Pawns.Put(new(ctx.Sender, new(ctx.Here)));

        [Step]
        private Pawn Move(Pawn pawn, Pad pad)
        {
            var keys = new CharacterInput(pad.Move.X, pad.Move.Y, Buttons: (CharacterButtons)pad.Jump);
            var body = gait switch
            {
                Gait.TopDown => Walking.Step(pawn.Body, pad.Move, speed: 12),
                Gait.Platformer => Running.Step(pawn.Body, pad.Move, pad.Jump != 0, speed: 12),
                Gait.ClickToMove => Clicking.Step(pawn.Body, pad.Order, speed: 12),
                _ => Climbing.Step(pawn.Body, keys, speed: 12),
            };
            return pawn with { Body = body };
        }
    }
}
