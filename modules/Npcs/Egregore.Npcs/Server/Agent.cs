using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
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

    // What its thoughts on the server have read since it was offered. Each percept has the current answers.
    private readonly List<(Table Table, byte[]? Key)> _reads = [];
    private PeerId[] _located = [];
    private ImmutableArray<string> _topics = [];
    private bool _readsNearby;

    public Agent(NpcWorld world, NpcKind kind, PeerId id, IBot body)
        : base(kind, id)
    {
        _world = world;
        Body = body;
        Walker = new Walker(world.Motion, world.Mind, this);
        CallsDueMs = new long[kind.Allowed.Count];
        body.Driver = this;
    }

    public IBot Body { get; }

    public Walker Walker { get; }

    /// <summary>Counts the world's NPCs in the order of their creation.</summary>
    public required long Number { get; init; }

    /// <summary>Whether its thoughts may go to helpers, so that its reads are recorded.</summary>
    public bool IsOffered { get; set; }

    /// <summary>The helper that runs its mind, as its status names it; null for the server.</summary>
    public string? Host { get; set; }

    /// <summary>The percept that waits for its decision. There is never more than one.</summary>
    public Percept? Pending { get; set; }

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
    public (long Goal, ulong Actions, string? Host, string? Problem) Reported { get; set; }

    public Position Here => _world.Motion.Position(State);

    public override ReadOnlySpan<byte> State => Body.State;

    public override Route Route => Walker.Route;

    public void ChooseInput(ReadOnlySpan<byte> state, Span<byte> input, long nowMs)
    {
        try
        {
            Walker.ChooseInput(state, input, nowMs);
        }
        // An exception of the game's motion must not stop the world.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            input.Clear();
            _world.OnException(this, Plan, e, nowMs);
        }
    }

    public override void OnRecall(string topic)
    {
        if (IsOffered && !_topics.Contains(topic))
            _topics = [.. _topics.TakeLast(ReadsMax - 1), topic];
    }

    public override void FindNearby(List<(PeerId Id, Position At, bool IsBot)> seen)
    {
        _readsNearby |= IsOffered;
        Body.FindNearby(Kind.Sight, seen);
    }

    public override void FindClose(int units, List<(PeerId Id, Position At, bool IsBot)> seen) =>
        Body.FindNearby(units, seen);

    public override SeenPlayer? Locate(PeerId player)
    {
        if (IsOffered && !_located.Contains(player))
            _located = [.. _located.TakeLast(ReadsMax - 1), player];
        return Body.Locate(player) is var (at, isBot) ? new SeenPlayer(player, at, isBot) : null;
    }

    public override bool SeesAllOf(Table table) =>
        !IsOffered && table.Definition is { HasSecrets: false, HasCells: false, IsNearPlayer: false };

    public override TRow[] Read<TRow>(Table table, byte[]? key)
    {
        if (SeesAllOf(table))
            return [.. Candidates(table, key, _world.Motion).Cast<TRow>()];
        if (IsOffered)
            Record(table, key);
        return [.. Visible(table, key).Cast<TRow>()];
    }

    /// <summary>Takes its mind back from the helpers.</summary>
    public void Withdraw()
    {
        IsOffered = false;
        Host = null;
        Pending = null;
        _readsNearby = false;
        _topics = [];
        _reads.Clear();
        _located = [];
    }

    /// <summary>All that a host needs for one thought.</summary>
    public Percept Perceive(int kind, long nowMs)
    {
        List<(PeerId Id, Position At, bool IsBot)> seen = [];
        if (_readsNearby)
            FindNearby(seen);
        return new Percept
        {
            Npc = Id.ToActor(),
            Kind = (ushort)kind,
            TimeMs = nowMs,
            State = State.ToArray(),
            Plan = Plan,
            Route = Route,
            Name = Name,
            Home = Home.ToPoint(),
            SpawnedMs = SpawnedMs,
            Topics = _topics,
            Memories =
            [
                .. Memories
                    .Where(memory => Covers(_topics, memory.Topic))
                    .Select(memory => new Blob { Bytes = memory.ToArray() }),
            ],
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
