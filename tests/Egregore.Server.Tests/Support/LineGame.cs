using System.Buffers.Binary;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Interest;

namespace Egregore.Server.Tests.Support;

/// <summary>
/// A game with one table, one reducer and walkers whose state is 20 bytes: x, y, z (1/256 block), then eight bytes of
/// looks.
/// </summary>
internal sealed class LineGame : Game
{
    public const int IdMax = 1000;
    public const int StateBytes = 20;

    /// <summary>Furthest step of one tick, in 1/256 block.</summary>
    public const int StepMax = 256;

    /// <summary>A step along z that is forbidden in every world.</summary>
    public const int ProvableLeap = 100_000;

    public override string Name => "line";

    public override int PlayersMax => 0;

    protected override IMotion Motion => new Rules();

    public static byte[] State(int x, int z, byte look = 0)
    {
        var state = new byte[StateBytes];
        BinaryPrimitives.WriteInt32LittleEndian(state, x);
        BinaryPrimitives.WriteInt32LittleEndian(state.AsSpan(8), z);
        state[12] = look;
        return state;
    }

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
            context.Db.Table(marks).Put(new Mark { Id = arguments.Id, Text = $"{context.Here.X}" })
        );
        world.Reducer<SetMark>("mark-near", (context, arguments) =>
            context
                .Db.Table(marks)
                .Put(new Mark { Id = arguments.Id, Text = $"{context.PeersNear(context.Here, 2560).Count}" })
        );
        world.Reducer<SetMark>("hit", (context, arguments) => context.NoteHit((int)arguments.Id));
        world.Reducer<SetMark>("dig", (context, arguments) => context.NoteKnowledge(arguments.Id == 1));
        world.Reducer<SetMark>("fail", (_, _) => throw new InvalidOperationException("a bug of the game"));
    }

    /// <summary>Tests send states of their own: there is no input, and the server believes the first state.</summary>
    public sealed class Rules : IMotion, IStateCompression
    {
        public int StateSizeBytes => StateBytes;

        public int TickRateHz => 20;

        public int LookBytes => 6;

        public int InputSizeBytes => 0;

        public IReadOnlyList<MotionField> InputFields => [];

        public IReadOnlyList<MotionField> StateFields => [];

        public void Start(PeerId peer, Span<byte> state) => state.Clear();

        public void Step(ReadOnlySpan<byte> state, ReadOnlySpan<byte> input, Database world, Span<byte> next) =>
            state.CopyTo(next);

        public bool TryStart(PeerId peer, Database world, Span<byte> state) => false;

        public void Keep(Truth truth, PeerId peer, ReadOnlySpan<byte> state, long nowMs) { }

        public Position Position(ReadOnlySpan<byte> state) =>
            new(
                BinaryPrimitives.ReadInt32LittleEndian(state),
                BinaryPrimitives.ReadInt32LittleEndian(state[4..]),
                BinaryPrimitives.ReadInt32LittleEndian(state[8..])
            );

        public Verdict Check(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks, Database world)
        {
            var (from, to) = (Position(previous), Position(next));
            return
                Math.Abs((long)to.X - from.X) > (long)StepMax * ticks
                || Math.Abs((long)to.Z - from.Z) > (long)StepMax * ticks
                ? Verdict.Reject("too fast")
                : Verdict.Accept;
        }

        public Verdict CheckAnywhere(ReadOnlySpan<byte> previous, ReadOnlySpan<byte> next, int ticks) =>
            Math.Abs((long)Position(next).Z - Position(previous).Z) >= (long)ProvableLeap * ticks
                ? Verdict.Reject("a leap")
                : Verdict.Ignore;

        public void Pack(ReadOnlySpan<byte> state, Span<byte> look) => state.Slice(12, 6).CopyTo(look);

        public void Unpack(Position position, ReadOnlySpan<byte> look, Span<byte> state)
        {
            BinaryPrimitives.WriteInt32LittleEndian(state, position.X);
            BinaryPrimitives.WriteInt32LittleEndian(state[4..], position.Y);
            BinaryPrimitives.WriteInt32LittleEndian(state[8..], position.Z);
            look.CopyTo(state[12..]);
        }
    }
}
