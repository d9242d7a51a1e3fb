using System.Runtime.InteropServices;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Replication;

namespace Egregore.Server.Tests.Support;

/// <summary>A game with one table, and players who start at the origin and walk on a plane without walls.</summary>
internal sealed class LineGame : Game
{
    public const int IdMax = 1000;

    /// <summary>The longest step of one tick along each axis, in 1/256 unit.</summary>
    public const int StepMax = 256;

    public static readonly MotionClock Clock = new(20);

    public override string Name => "line";

    public override int PlayersMax => 0;

    public Rules Moves { get; init; } = new();

    protected override IMotion Motion => Moves;

    /// <summary>The bytes of a state, with the input that produced it.</summary>
    public static byte[] State(int x, int z, LineInput input = default) =>
        [.. MemoryMarshal.AsBytes([new LineState(x, 0, z, input.Look)]), .. MemoryMarshal.AsBytes([input])];

    /// <summary>The payload of <see cref="Kind.Inputs"/> for one input that is held for 1 to 255 ticks.</summary>
    public static byte[] Inputs(LineInput input, int ticks = 1, uint checksum = 0) =>
        [.. BitConverter.GetBytes(checksum), checked((byte)ticks), .. MemoryMarshal.AsBytes([input])];

    protected override void Register(WorldBuilder world)
    {
        var marks = world.Table<Mark, uint>("marks", mark => mark.Id);
        world.Reducer<SetMark>("set-mark", (context, arguments) =>
        {
            if (arguments.Id > IdMax)
                context.Reject("no such place");
            context.Db.Table(marks).Put(new Mark { Id = arguments.Id, Text = arguments.Text });
        });
        world.Reducer<SetMark>("mark-here", (context, arguments) =>
            context.Db.Table(marks).Put(new Mark { Id = arguments.Id, Text = $"{context.Here.RawX}" })
        );
        world.Reducer<SetMark>("mark-near", (context, arguments) =>
            context
                .Db.Table(marks)
                .Put(new Mark { Id = arguments.Id, Text = $"{context.PeersNear(context.Here, 10).Count}" })
        );
        world.Reducer<Teleport>("teleport", (context, to) =>
            context.Teleport(context.Sender, Position.FromRaw(to.X, 0, to.Z))
        );
        world.Reducer<SetMark>("hit", (context, arguments) => context.ReportHit((int)arguments.Id));
        world.Reducer<SetMark>("dig", (context, arguments) => context.ReportTarget(arguments.Id == 1));
        world.Reducer<SetMark>("fail", (_, _) => throw new InvalidOperationException("a bug of the game"));
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage(
        "Performance",
        "CA1852",
        Justification = "Other tests derive from it."
    )]
    public class Rules : Motion<LineState, LineInput>, IStateCompression
    {
        /// <summary>The y of the plane, in 1/256 unit.</summary>
        public int Height { get; init; }

        public override bool IsFlat => false;

        public int PackedBytes => 6;

        protected override double ReachPerTick => 3 * StepMax / 2 / 256.0;

        public void Pack(ReadOnlySpan<byte> state, Span<byte> look) => state.Slice(12, PackedBytes).CopyTo(look);

        public void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state)
        {
            state.Clear();
            MemoryMarshal.Write(state, new LineState(position.RawX, position.RawY, position.RawZ, 0));
            look.CopyTo(state[12..]);
        }

        protected override LineState Start(PeerId peer) => new(0, Height, 0, 0);

        protected override LineState Step(LineState state, LineInput input) =>
            state with
            {
                X = state.X + Math.Clamp((int)input.X, -StepMax, StepMax),
                Z = state.Z + Math.Clamp((int)input.Z, -StepMax, StepMax),
                Look = input.Look == 0 ? state.Look : input.Look,
            };

        protected override LineState Teleport(LineState state, Position destination) =>
            state with
            {
                X = destination.RawX,
                Z = destination.RawZ,
            };

        protected override Position Position(in LineState state) =>
            Egregore.Position.FromRaw(state.X, state.Y, state.Z);
    }
}

internal readonly record struct LineState(int X, int Y, int Z, int Look);

/// <summary>A step in 1/256 unit, and a new look unless that is 0.</summary>
internal readonly record struct LineInput(short X, short Z = 0, short Look = 0);
