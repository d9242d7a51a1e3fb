using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Npcs;

/// <summary>
/// One NPC on the server. Every row that its mind gets, here or on a host, passes through this class.
/// </summary>
internal sealed class Agent : MindView, IBotDriver
{
    public const int EventsMax = 16;

    private const int ReadsMax = 32;

    private readonly NpcWorld _world;

    // What its thoughts on the server have read since it was assigned to its host. Each percept has the current
    // answers.
    private readonly List<(Table Table, byte[]? Key)> _reads = [];
    private PeerId[] _located = [];
    private bool _readsNearby;

    public Agent(NpcWorld world, NpcKind kind, PeerId id, IBot body)
        : base(kind, id)
    {
        (_world, Body) = (world, body);
        Walker = new Walker(world.Motion, world.Mind, this);
        CallsDueMs = new long[kind.Allowed.Count];
        body.Driver = this;
    }

    public IBot Body { get; }

    public Walker Walker { get; }

    public Lease Lease { get; } = new();

    public bool IsRemoved { get; set; }

    public bool WaitsForPath { get; set; }

    public long ThinkAtMs { get; set; }

    /// <summary>When a decision was last applied.</summary>
    public long DecidedMs { get; set; }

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

    public void Steer(ReadOnlySpan<byte> state, Span<byte> input, long nowMs)
    {
        try
        {
            Walker.Steer(state, input, nowMs);
        }
        // An exception of the game's motion must not stop the world.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            input.Clear();
            _world.OnException(this, Plan, e, nowMs);
        }
    }

    public override void FindNearby(List<(PeerId Id, Position At, bool IsBot)> seen)
    {
        _readsNearby |= Lease.Host is not null;
        Body.FindNearby(Kind.Sight, seen);
    }

    public override void FindClose(int units, List<(PeerId Id, Position At, bool IsBot)> seen) =>
        Body.FindNearby(units, seen);

    public override SeenPlayer? Locate(PeerId player)
    {
        if (Lease.Host is not null && !_located.Contains(player))
            _located = [.. _located.TakeLast(ReadsMax - 1), player];
        return Body.Locate(player) is var (at, isBot) ? new SeenPlayer(player, at, isBot) : null;
    }

    public override bool SeesAllOf(Table table) =>
        Lease.Host is null && table.Definition is { HasSecrets: false, HasCells: false, IsNearPlayer: false };

    public override TRow[] Read<TRow>(Table table, byte[]? key)
    {
        if (SeesAllOf(table))
            return [.. Candidates(table, key, _world.Motion).Cast<TRow>()];
        if (Lease.Host is not null)
            Record(table, key);
        return [.. Visible(table, key).Cast<TRow>()];
    }

    /// <summary>Takes its mind back from its host. If a thought was under way, the server runs it at once.</summary>
    public void EndLease(long nowMs)
    {
        Lease.Host?.AddLeases(-1);
        if (Lease.Pending is not null)
            ThinkAtMs = nowMs;
        (Lease.Host, Lease.Pending, Lease.EndedMs, _readsNearby) = (null, null, nowMs, false);
        _reads.Clear();
        _located = [];
    }

    /// <summary>All that a host needs for one thought.</summary>
    public Percept Perceive(int kind, ulong token, long nowMs)
    {
        List<(PeerId Id, Position At, bool IsBot)> seen = [];
        if (_readsNearby)
            FindNearby(seen);
        return new Percept
        {
            Npc = Id.ToActor(),
            Token = token,
            Kind = (ushort)kind,
            TimeMs = nowMs,
            State = State.ToArray(),
            Plan = Plan,
            Route = Route,
            Name = Name,
            Home = Home.ToPoint(),
            SpawnedMs = SpawnedMs,
            Memories = [.. Memories.Select(memory => new Blob { Bytes = memory.ToArray() })],
            Reads = [.. _reads.Select(read => Answer(read.Table, read.Key))],
            ReadsNearby = _readsNearby,
            Nearby = [.. seen.Select(one => new Sighting(one.Id.ToActor(), one.At.ToPoint(), one.IsBot ? 1 : 0))],
            Events = [.. Events],
            Located =
            [
                .. _located.Select(id =>
                    Body.Locate(id) is var (at, isBot)
                        ? new Sighting(id.ToActor(), at.ToPoint(), isBot ? 1 : 0)
                        : new Sighting(id.ToActor(), default, -1)
                ),
            ],
        };
    }

    private List<object> Visible(Table table, byte[]? key) =>
        table.VisibleAmong(
            Candidates(table, key, _world.Motion).Where(row => IsInRange(table, row)),
            Id,
            _world.RuleThrottle
        );

    private bool IsInRange(Table table, object row) =>
        table.NearPlayerOf(row) is { } player
            ? player == Id || Body.Locate(player) is not null
            : !(
                table.CellOf(row)?.DistanceTo(Cell.Of(Here, _world.Motion.IsFlat)) > (table.Definition.Range + 15) / 16
            );

    private void Record(Table table, byte[]? key)
    {
        if (
            _reads.Exists(read =>
                read.Table == table && (read.Key is null) == (key is null) && read.Key.AsSpan().SequenceEqual(key)
            )
        )
        {
            return;
        }
        if (_reads.Count == ReadsMax)
            _reads.RemoveAt(0);
        _reads.Add((table, key));
    }

    private TableRead Answer(Table table, byte[]? key)
    {
        return new TableRead
        {
            TableName = table.Definition.Name,
            IsAll = key is null,
            Key = key,
            Rows = [.. Visible(table, key).Select(Encode)],
        };

        Blob Encode(object row)
        {
            var bytes = new byte[table.RowSizeMax(row)];
            return new Blob { Bytes = bytes.AsMemory(0, table.WriteRow(row, bytes)) };
        }
    }
}
