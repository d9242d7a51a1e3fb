using Egregore.Wire;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

// The tables say which NPCs exist, and the agents follow them. That also covers restarts, saves and undone
// transactions.
internal sealed partial class NpcWorld
{
    private const int StoreChangeMs = 1_000;
    private const int StoredBytesAtOnceMax = 8_192;

    private readonly Table<NpcRecord, PeerId> _records;
    private readonly Table<NpcMemory, string> _memories;
    private readonly Table<NpcVolunteer, PeerId> _volunteers;
    private readonly Dictionary<PeerId, Agent> _agents = [];
    private readonly List<PeerId> _changed = [];
    private readonly List<Agent> _unstored = [];
    private long _storedMs;

    public Agent? Find(PeerId id) => _agents.GetValueOrDefault(id);

    public override void Poll(long nowMs)
    {
        FollowRows(nowMs);
        if (_bodies.IsStopping)
            StoreStates(isAll: true, nowMs);
    }

    private void WatchRows()
    {
        _records.Touched = _records.Rows.ToDictionary(row => row.Id, NpcRecord? (_) => null);
        _volunteers.Touched = _volunteers.Rows.ToDictionary(row => row.Player, NpcVolunteer? (_) => null);
        _memories.Touched = [];
    }

    private void FollowRows(long nowMs)
    {
        // OnJoin and OnLeave may spawn and despawn, which the next call sees.
        _changed.AddRange(_records.Touched!.Keys);
        _records.Touched.Clear();
        foreach (var id in _changed)
            Follow(id, nowMs);
        _changed.Clear();
        foreach (var (key, before) in _memories.Touched!)
        {
            if ((before ?? _memories.Find(key)) is { } memory && Find(memory.Npc) is { } agent)
                LoadMemories(agent);
        }

        _memories.Touched.Clear();
        foreach (var player in _volunteers.Touched!.Keys)
            _leases.SetOffer(player, _volunteers.Find(player)?.Capacity ?? 0);
        _volunteers.Touched.Clear();
    }

    private void Follow(PeerId id, long nowMs)
    {
        var (record, agent) = (_records.Find(id), Find(id));
        if (record is not null && (record.IsLeaving || agent is { Body.IsKicked: true }))
        {
            Leave(id, nowMs);
            record = _records.Find(id);
        }
        else if (record is not null && (agent ??= Create(record, nowMs)) is { } created && !record.HasJoined)
        {
            Join(created, nowMs);
            record = _records.Find(id);
        }

        if (agent is null)
            return;
        if (record is null)
        {
            agent.IsRemoved = _agents.Remove(id);
            Leases.Release(agent, nowMs);
            agent.Body.Remove();
            return;
        }

        (agent.Home, agent.PausedUntilMs) = (record.Home ?? agent.Here, record.PausedUntilMs);
        if (nowMs >= record.PausedUntilMs)
            return;
        agent.Walker.Set(default, default, nowMs);
        (agent.Lease.Pending, agent.Lease.Knowledge) = (null, null);
    }

    /// <summary>Null if it cannot live in this version of the game. Its rows stay.</summary>
    private Agent? Create(NpcRecord record, long nowMs)
    {
        var npc = _host.Transactor.Db.Table<Npc, PeerId>().Find(record.Id)!;
        try
        {
            var kind = _module.FindKind(npc.Kind)
                ?? throw new InvalidOperationException(
                    $"The stored NPC {npc.Name} is of the kind {npc.Kind}, which the game no longer has. Add the kind "
                        + "again, or despawn its NPCs."
                );
            var state = record.Layout == StoredPositions.LayoutOf(Motion) ? record.State.Span : default;
            var agent = new Agent(this, kind, npc.Id, _bodies.Add(npc.Id, npc.Name, record.At, state))
            {
                Name = npc.Name,
                SpawnedMs = record.SpawnedMs,
                ThinkAtMs = nowMs + (long)(npc.Id.High % (uint)Math.Min(kind.ThinkMs, 1_000)),
            };
            agent.Body.Driver = new Driver(this, agent);
            LoadMemories(agent);
            if (record.HasJoined)
                _host.Transactor.Rebuild("OnJoin", new ReducerCall(WorldBuilder.ConnectName, default), npc.Id, nowMs);
            return _agents[npc.Id] = agent;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Fail("the start of an NPC", e);
            return null;
        }
    }

    private void Join(Agent agent, long nowMs)
    {
        var outcome = _host.Transactor.Run(Calls.JoinAsNpc(), agent.Id, nowMs);
        if (outcome.Code == RefusalCode.None || Retries(agent.Id, outcome))
            return;
        Fail("OnJoin", new InvalidOperationException($"The NPC {agent.Name} is removed: {outcome.Text}"));
        Leave(agent.Id, nowMs);
    }

    private void Leave(PeerId id, long nowMs)
    {
        var outcome = _host.Transactor.Run(Calls.LeaveAsNpc(runsOnLeave: true), id, nowMs);
        if (outcome.Code == RefusalCode.None || Retries(id, outcome))
            return;
        Fail("OnLeave", new InvalidOperationException($"An NPC is removed without it: {outcome.Text}"));
        _host.Transactor.Run(Calls.LeaveAsNpc(runsOnLeave: false), id, nowMs);
    }

    /// <summary>Whether the call has to change shared rows, which are out of reach for now.</summary>
    private bool Retries(PeerId id, CallOutcome outcome)
    {
        if (outcome.Code == RefusalCode.StorageUnavailable)
            _records.Touched!.TryAdd(id, null);
        return outcome.Code == RefusalCode.StorageUnavailable;
    }

    private void LoadMemories(Agent agent) => agent.Memories = [.. _memories.Where("npc", agent.Id)];

    /// <summary>Stores what reducers have changed at once, and the results of walking only if asked to.</summary>
    private void StoreStates(bool isAll, long nowMs)
    {
        _storedMs = isAll ? nowMs : _storedMs;
        foreach (var agent in _agents.Values)
        {
            var isDue = isAll
                ? agent.Body.WasChanged || _records.Find(agent.Id)?.At?.DistanceTo(agent.Here) > 0.5
                : agent.Body.WasChanged && nowMs >= agent.StoreAtMs;
            if (!isDue)
                continue;
            (agent.Body.WasChanged, agent.StoreAtMs) = (false, isAll ? agent.StoreAtMs : nowMs + StoreChangeMs);
            _unstored.Add(agent);
        }

        if (_unstored.Count == 0)
            return;
        var size = _unstored[0].State.Length;
        foreach (var some in _unstored.Chunk(Math.Max(1, StoredBytesAtOnceMax / (size + 16))))
        {
            var states = new byte[some.Length * size];
            for (var i = 0; i < some.Length; i++)
                some[i].State.CopyTo(states.AsSpan(i * size));
            _host.Transactor.Run(Calls.StoreNpcStates([.. some.Select(one => one.Id)], states), default, nowMs);
        }

        _unstored.Clear();
    }
}
