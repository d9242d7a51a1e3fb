using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>
/// One NPC on the server. Every row that its mind gets, here or on a host, passes through this class.
/// </summary>
internal sealed class Agent : MindView
{
    public const int EventsMax = 16;

    // The area of a player's client, in cells.
    private const int RelevantCells = 6;
    private const int ReadsMax = 32;

    // Looking around is the dearest part of a percept, so it ends when the mind has not used it for this long.
    private const int LooksMs = 5_000;

    private readonly NpcWorld _world;
    private readonly List<Read> _reads = [];
    private NpcMemory[]? _sentMemories;

    public Agent(NpcWorld world, NpcKind kind, PeerId id, INpcBody body)
        : base(kind, id)
    {
        (_world, Body) = (world, body);
        Walker = new Walker(world.Motion, world.Mind, this);
        CallsDueMs = new long[kind.Allowed.Count];
    }

    public INpcBody Body { get; }

    public Walker Walker { get; }

    public Lease Lease { get; } = new();

    public bool IsRemoved { get; set; }

    public bool WaitsForPath { get; set; }

    public long ThinkAtMs { get; set; }

    /// <summary>When a decision was last applied.</summary>
    public long DecidedMs { get; set; }

    /// <summary>When a thought last looked around.</summary>
    public long? LookedMs { get; set; }

    public long PausedUntilMs { get; set; }

    /// <summary>The earliest time at which a reducer's next change of its motion state is stored.</summary>
    public long StoreAtMs { get; set; }

    /// <summary>For each reducer that its kind limits: the time at which its allowance is full again.</summary>
    public long[] CallsDueMs { get; }

    public (string Text, long AtMs) Problem { get; set; } = ("", 0);

    /// <summary>What its status row says.</summary>
    public (long Goal, ulong Actions, HostLink? Host, string? Problem) Reported { get; set; }

    public Position Here => _world.Motion.Position(State);

    public override ReadOnlySpan<byte> State => Body.State;

    public override Route Route => Walker.Route;

    public override void Look(List<(PeerId Id, Position At, bool IsNpc)> seen) =>
        Body.Look(Kind.Sight, NearbyMax, seen);

    public override object? Find(Table table, ReadOnlySpan<byte> key)
    {
        Record(table, isAll: false, key);
        return FindVisible(table, key);
    }

    public override void List(Table table, List<object> rows)
    {
        Record(table, isAll: true, []);
        ListVisible(table, rows);
    }

    /// <summary>Forgets what its mind has read. Its next thought on the server records that again.</summary>
    public void ForgetReads()
    {
        _reads.Clear();
        Lease.Knowledge = null;
    }

    /// <summary>What a host needs for one thought: the answers to all that the mind has read on the server.</summary>
    public Percept Perceive(int kind, ulong token, long nowMs)
    {
        var (rows, seen) = (_world.ScratchRows, _world.ScratchSeen);
        var isKnown = Lease.Knowledge is not null && _sentMemories == Memories;
        foreach (var read in _reads)
        {
            rows.Clear();
            if (read.IsAll)
                ListVisible(read.Table, rows);
            else if (FindVisible(read.Table, read.Key) is { } row)
                rows.Add(row);
            isKnown &= !read.Update(rows);
        }

        if (!isKnown)
        {
            _sentMemories = Memories;
            Lease.Knowledge = new Knowledge
            {
                Name = Name,
                Home = Home.ToPoint(),
                SpawnedMs = SpawnedMs,
                Memories = [.. Memories.Select(memory => new Blob { Bytes = memory.ToArray() })],
                Reads = [.. _reads.Select(read => read.Answer!)],
            };
        }

        seen.Clear();
        var looks = nowMs - LookedMs <= LooksMs + Kind.ThinkMs;
        if (looks)
            Look(seen);
        return new Percept
        {
            Npc = Id.ToActor(),
            Token = token,
            Kind = (ushort)kind,
            TimeMs = nowMs,
            State = State.ToArray(),
            Plan = Plan,
            Route = Route,
            Knowledge = isKnown ? null : Lease.Knowledge,
            HasLooked = looks,
            Nearby =
            [
                .. seen.ConvertAll(static one => new Sighting(one.Id.ToActor(), one.At.ToPoint(), one.IsNpc ? 1 : 0)),
            ],
            Events = [.. Events],
        };
    }

    private object? FindVisible(Table table, ReadOnlySpan<byte> key) =>
        table.FindBytes(key) is { } row
        && (table.CellOf(row) is not { } cell || cell.DistanceTo(Cell.Of(Here, _world.Motion.IsFlat)) <= RelevantCells)
        && table.IsVisibleTo(Id, row, _world.RuleThrottle)
            ? row
            : null;

    private void ListVisible(Table table, List<object> rows)
    {
        foreach (var row in Candidates(table))
        {
            if (table.IsVisibleTo(Id, row, _world.RuleThrottle))
                rows.Add(row);
        }
    }

    private void Record(Table table, bool isAll, ReadOnlySpan<byte> key)
    {
        if (Lease.Host is null)
            return;
        foreach (var read in _reads)
        {
            if (read.Table == table && read.IsAll == isAll && key.SequenceEqual(read.Key))
                return;
        }

        if (_reads.Count == ReadsMax)
            _reads.RemoveAt(0);
        _reads.Add(new Read(table, isAll, key.ToArray()));
    }

    private sealed class Read(Table table, bool isAll, byte[] key)
    {
        private object[] _rows = [];

        public Table Table => table;

        public bool IsAll => isAll;

        public byte[] Key => key;

        public TableRead? Answer { get; private set; }

        /// <summary>Returns whether the answer has changed. Rows are immutable, so references tell.</summary>
        public bool Update(List<object> rows)
        {
            var isSame = Answer is not null && rows.Count == _rows.Length;
            for (var i = 0; isSame && i < _rows.Length; i++)
                isSame = ReferenceEquals(rows[i], _rows[i]);
            if (isSame)
                return false;
            _rows = [.. rows];
            Answer = new TableRead
            {
                TableId = table.Definition.Id,
                IsAll = isAll,
                Key = key,
                Rows = [.. rows.Select(Encode)],
            };
            return true;
        }

        private Blob Encode(object row)
        {
            var bytes = new byte[table.RowSizeMax(row)];
            return new Blob { Bytes = bytes.AsMemory(0, table.WriteRow(row, bytes)) };
        }
    }
}
