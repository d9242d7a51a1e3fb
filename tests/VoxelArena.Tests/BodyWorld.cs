using System.Numerics;
using Egregore;
using Egregore.Authority.Loop;
using Egregore.Physics;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.Wire;
using Egregore.World;
using Egregore.World.Client;
using Egregore.World.Journal;

namespace VoxelArena.Tests;

/// <summary>
/// A truth with its journal in memory, Ann who stands on the plaza, and a stand-in for physics: bodies fall straight
/// down onto blocks.
/// </summary>
internal sealed class BodyWorld : ITruthOutput, IDisposable
{
    public static readonly PeerId Ann = new(1, 1);

    private const float FrameS = 0.1f;
    private const float Gravity = 20;

    private static readonly WorldOptions Options = new() { Seed = 7 };
    private readonly MemoryJournalStore _journal = new(isFull: () => false, write => write());
    private readonly ulong _session;
    private ClientCache? _cache;
    private uint _frame;

    public BodyWorld()
    {
        Truth = WorldRecovery.Open(WorldDefinition.Of(Game, Options), _journal, this, new TruthOptions()).Truth;
        _session = Truth.Open(Ann, 0, 0, Now).Session;
        Stand(Feet);
    }

    public VoxelArenaGame Game { get; } = new();

    public Truth Truth { get; }

    public ClientCache Cache => _cache!;

    /// <summary>Of all Deltas that were sent.</summary>
    public long DeltaBytes { get; private set; }

    public long Now { get; set; } = 1_000_000;

    /// <summary>Where Ann came in.</summary>
    public MoveState Feet { get; } = VoxelArenaGame.Spawn(Ann);

    public Table<Body, ulong> Rows => Truth.Db.Table<Body, ulong>();

    public Table<Block, ulong> Blocks => Truth.Db.Table<Block, ulong>();

    /// <summary>What physics works with.</summary>
    public IBodies Physics => Game.RigidBodies;

    public List<Body> Bodies => [.. Rows.Rows];

    public Body? Find(ulong id) => Rows.Find(id);

    public BlockKind KindAt(BlockAt at) => new VoxelWorld(Game.Terrain, Blocks).KindAt(at.X, at.Y, at.Z);

    /// <summary>Truth has Ann there now.</summary>
    public void Stand(in MoveState body) => Truth.States.Set(Ann, Bytes(body));

    public string Throw(ushort yaw, sbyte pitch) => Run(Calls.ThrowCrate(yaw, pitch));

    public string Stack(BlockAt at, int times = 1)
    {
        var text = "";
        for (var i = 0; i < times && text.Length == 0; i++)
        {
            text = Run(Calls.PlaceCrate(at.X, at.Y, at.Z));
        }

        return text;
    }

    public string Blast(BlockAt at, byte radius) => Run(Calls.Blast(at.X, at.Y, at.Z, radius));

    public string Place(BlockAt at) => Run(Calls.PlaceBlock(at.X, at.Y, at.Z, BlockKind.Bricks));

    public string Dig(BlockAt at) => Run(Calls.DigBlock(at.X, at.Y, at.Z));

    /// <summary>Answers a query from truth's own rows.</summary>
    public T Ask<T>(string query, byte[] arguments)
        where T : class, IFlatTable<T>
    {
        var answer = Truth.Definition.FindQuery(query)!.Ask(Truth.Db, arguments);
        Assert.Equal(VerifyError.None, T.TryRead(answer, out var value));
        return value!;
    }

    /// <summary>Writes one body's place and rotation, as physics would.</summary>
    public void Move(Body body)
    {
        var step = new BodyStep(body.Id, body.Touched, body.At, body.Velocity, body.Spin, body.Rotation, body.Awake);
        Assert.Equal("", Truth.Run(Calls.MoveBodies(++_frame, [step]), default, Now).Text);
    }

    /// <summary>Lets all bodies sleep where they are.</summary>
    public void Sleep()
    {
        var bodies = new List<BodyState>();
        Physics.ReadAwake(Truth.Db, bodies);
        Physics.Commit(Truth, ++_frame, bodies.Select(body => body with { Awake = false }).ToArray(), Now);
    }

    /// <summary>
    /// A frame of a tenth of a second in which every body that is awake flies on, tumbles, and bounces off the ground
    /// at a height; gives the bytes that it took.
    /// </summary>
    public long Fly(float ground)
    {
        var bodies = new List<BodyState>();
        Physics.ReadAwake(Truth.Db, bodies);
        Pass(100);
        Physics.Commit(Truth, ++_frame, bodies.Select(body => Fly(body, ground)).ToArray(), Now);
        var before = DeltaBytes;
        Persist();
        Truth.Flush();
        return DeltaBytes - before;
    }

    /// <summary>Frames of a tenth of a second until every body sleeps.</summary>
    public void Settle()
    {
        var bodies = new List<BodyState>();
        for (var frames = 0; frames < 200; frames++)
        {
            bodies.Clear();
            Physics.ReadAwake(Truth.Db, bodies);
            if (bodies.Count == 0)
                return;
            var voxels = Physics.Voxels(Truth.Db);
            Pass(100);
            Physics.Commit(Truth, ++_frame, bodies.Select(body => Fall(body, voxels)).ToArray(), Now);
        }
        Assert.Fail("bodies do not come to rest");
    }

    /// <summary>Truth's own ticks.</summary>
    public void Pass(long ms)
    {
        for (var end = Now + ms; Now < end; )
        {
            Now = Math.Min(end, Now + 500);
            Truth.Tick(Now);
        }
    }

    public ReplayReport Replay()
    {
        Persist();
        return JournalReplay.Run(WorldDefinition.Of(new VoxelArenaGame(), Options), _journal);
    }

    /// <summary>A cache of Ann's that has subscribed to the bodies.</summary>
    public void Follow()
    {
        _cache = new ClientCache(Truth.Definition, Ann);
        _cache.States.Set(Ann, Bytes(Feet));
        var subscribe = _cache.Subscribed(
            new Subscribe
            {
                Id = 1,
                TableName = "bodies",
                Area = true,
                CellX = 0,
                CellZ = 0,
                Radius = 4,
            }
        );
        _cache.Connected(sameSession: false, resumed: false);
        Truth.Subscribe(_session, subscribe.ToArray());
        Persist();
        Truth.Flush();
    }

    /// <summary>What truth did goes to the cache, with its answer to a request.</summary>
    public void Answer(uint request)
    {
        Persist();
        Truth.Flush();
        _cache!.Receive(
            Kind.ActionResult,
            new ActionResult { Request = request, Transaction = Truth.Transaction }.ToArray()
        );
    }

    public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
    {
        DeltaBytes += kind == Kind.Delta ? payload.Length : 0;
        if (_cache is not null && kind == Kind.Delta)
            Assert.Equal(RefusalCode.None, _cache.Receive(kind, payload));
    }

    public void ReducerFailed(string reducer, Exception exception) => Assert.Fail($"{reducer}: {exception}");

    public void Dispose() => _journal.Dispose();

    private static byte[] Bytes(in MoveState body)
    {
        var state = new byte[MoveState.SizeBytes];
        body.Write(state);
        return state;
    }

    private static BodyState Fly(in BodyState body, float ground)
    {
        var velocity = (body.Velocity - new Vector3(0, Gravity * FrameS, 0)) * 0.98f;
        var spin = body.Spin * 0.92f;
        if (body.Y / (float)BodyState.BlockUnits + (velocity.Y * FrameS) < ground)
        {
            // What bounces spins the other way.
            velocity.Y = MathF.Abs(velocity.Y) * 0.7f;
            spin = new Vector3(velocity.Z, 1, -velocity.X);
        }
        var way = velocity * (FrameS * BodyState.BlockUnits);
        var turn = new Quaternion(spin * (FrameS / 2), 0) * body.Rotation;
        return body with
        {
            X = body.X + (int)way.X,
            Y = body.Y + (int)way.Y,
            Z = body.Z + (int)way.Z,
            Velocity = velocity,
            Spin = spin,
            Rotation = Quaternion.Normalize(body.Rotation + turn),
        };
    }

    private static BodyState Fall(in BodyState body, IVoxelSource voxels)
    {
        var speed = body.Velocity.Y - (Gravity * FrameS);
        var half = (int)(body.Half.Y * BodyState.BlockUnits);
        var y = body.Y + (int)(speed * FrameS * BodyState.BlockUnits);
        var under = (y - half) >> 12;
        if (y - half < 0 || (speed < 0 && voxels.At(body.X >> 12, under, body.Z >> 12) == VoxelClass.Solid))
        {
            return body with
            {
                Y = ((under + 1) << 12) + half,
                Velocity = Vector3.Zero,
                Spin = Vector3.Zero,
                Awake = false,
            };
        }

        return body with
        {
            Y = y,
            Velocity = new Vector3(0, speed, 0),
            Rotation = Quaternion.Normalize(body.Rotation + new Quaternion(0.1f, 0, 0, 0)),
        };
    }

    private string Run(ReducerCall call) => Truth.Run(call, Ann, Now).Text;

    private void Persist()
    {
        if (Truth.TakeGroup() is not { } group)
            return;
        _journal.Append(group.Number, group.Bytes.Span);
        Truth.Persisted(group);
    }
}
