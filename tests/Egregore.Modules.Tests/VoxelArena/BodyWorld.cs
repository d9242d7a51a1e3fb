using Egregore;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Loop;
using Egregore.Voxels;
using Egregore.World;
using Egregore.World.Client;
using static VoxelArena.Landscape;

namespace VoxelArena.Tests;

/// <summary>
/// A server with its journal in memory, and Ann who stands on the plaza. It has no modules, so bodies stand still.
/// </summary>
internal sealed class BodyWorld : ITransactorOutput, IDisposable
{
    public static readonly PeerId Ann = new(1, 1);

    private static readonly WorldOptions Options = new() { Seed = 7 };
    private readonly MemoryJournalStore _journal = new(isFull: () => false, write => write());
    private readonly ulong _session;
    private ClientCache? _cache;

    public BodyWorld()
    {
        Transactor = WorldRecovery
            .Open(WorldDefinition.Of(Game, Options), _journal, this, new TransactorOptions())
            .Transactor;
        _session = Transactor.Sessions.Open(Ann, 0, Now).Session;
        SetState(Feet);
    }

    public VoxelArenaGame Game { get; } = new();

    public Transactor Transactor { get; }

    public ClientCache Cache => _cache!;

    public long Now { get; set; } = 1_000_000;

    /// <summary>Ann's spawn state.</summary>
    public MoveState Feet { get; } = VoxelArenaGame.Spawn(Ann);

    public Table<LooseBodies.Body, ulong> Rows => Transactor.Db.Table<LooseBodies.Body, ulong>();

    public Table<Block, ulong> Blocks => Transactor.Db.Table<Block, ulong>();

    public List<LooseBodies.Body> Bodies => [.. Rows.Rows];

    public LooseBodies.Body? Find(ulong id) => Rows.Find(id);

    public BlockKind KindAt(BlockAt at) => new VoxelWorld(Game.Terrain, Blocks).KindAt(at.X, at.Y, at.Z);

    /// <summary>Sets Ann's state on the server.</summary>
    public void SetState(in MoveState body) => Transactor.Simulation.Avatars.Set(Ann, Bytes(body));

    public string Throw(ushort yaw, sbyte pitch) => Run(LooseBodies.Calls.ThrowCrate(yaw, pitch));

    public string Stack(BlockAt at, int times = 1)
    {
        var text = "";
        for (var i = 0; i < times && text.Length == 0; i++)
        {
            text = Run(LooseBodies.Calls.PlaceCrate(at.X, at.Y, at.Z));
        }

        return text;
    }

    public string Blast(BlockAt at, byte radius) => Run(Blasting.Calls.Blast(at.X, at.Y, at.Z, radius));

    public string Place(BlockAt at) => Run(Digging.Calls.PlaceBlock(at.X, at.Y, at.Z, BlockKind.Bricks));

    public string Dig(BlockAt at) => Run(Digging.Calls.DigBlock(at.X, at.Y, at.Z));

    /// <summary>Answers a query from the server's own rows.</summary>
    public T Query<T>(string query, byte[] arguments)
        where T : class, IFlatTable<T>
    {
        var answer = Transactor.Definition.FindQuery(query)!.Ask(Transactor.Db, arguments);
        Assert.Equal(VerifyError.None, T.TryRead(answer, out var value));
        return value!;
    }

    /// <summary>Advances time, and runs the server's ticks.</summary>
    public void Pass(long ms)
    {
        for (var end = Now + ms; Now < end; )
        {
            Now = Math.Min(end, Now + 500);
            Transactor.Tick(Now);
        }
    }

    public ReplayReport Replay()
    {
        Persist();
        return JournalReplay.Run(WorldDefinition.Of(new VoxelArenaGame(), Options), _journal);
    }

    /// <summary>Gives Ann a cache, and sends it her first rows.</summary>
    public void Follow()
    {
        _cache = new ClientCache(Transactor.Definition, Ann);
        _cache.States.Set(Ann, Bytes(Feet));
        Persist();
        Transactor.Replicator.Flush();
    }

    /// <summary>Sends the server's changes to the cache, with the result of a request.</summary>
    public void Answer(uint request)
    {
        Persist();
        Transactor.Replicator.Flush();
        _cache!.Receive(
            Kind.CallResult,
            new CallResult { Request = request, Transaction = Transactor.Transaction }.ToArray()
        );
    }

    public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
    {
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

    private string Run(ReducerCall call) => Transactor.Run(call, Ann, Now).Text;

    private void Persist()
    {
        if (Transactor.Journal.TakeGroup() is not { } group)
            return;
        _journal.Append(group.Number, group.Bytes.Span);
        Transactor.Journal.Persisted(group);
    }
}
