using Egregore.Internal;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>
/// Keeps one <see cref="Agent"/> for each NPC in the tables, and stores their motion states. Following the rows also
/// covers restarts, saves and undone transactions.
/// </summary>
internal sealed class Population
{
    // A player's device usually stops without warning.
    private const int HostedStoreMs = 500;

    private const int StoreChangeMs = 1_000;
    private const int StoredBytesAtOnceMax = 8_192;

    private readonly NpcWorld _world;
    private readonly NpcsModule _module;
    private readonly IWorldModuleContext _host;
    private readonly Table<NpcRecord, PeerId> _records;
    private readonly Table<NpcMemory, string> _memories;
    private readonly Dictionary<PeerId, Agent> _agents = [];
    private readonly HashSet<PeerId> _changed;
    private readonly HashSet<PeerId> _changedMemories = [];
    private long _storedMs;
    private long _created;

    public Population(NpcWorld world, NpcsModule module, IWorldModuleContext host)
    {
        var db = host.Transactor.Db;
        _world = world;
        _module = module;
        _host = host;
        (_records, _memories) = (db.Table<NpcRecord, PeerId>(), db.Table<NpcMemory, string>());
        _changed = [.. _records.Rows.Select(row => row.Id)];
        db.RowChanged += (_, before, after) =>
        {
            if ((after ?? before) is NpcRecord record)
                _changed.Add(record.Id);
            else if ((after ?? before) is NpcMemory memory)
                _changedMemories.Add(memory.Npc);
        };
    }

    public Dictionary<PeerId, Agent>.ValueCollection Agents => _agents.Values;

    public bool IsEmpty => _agents.Count + _changed.Count == 0;

    public Agent? Find(PeerId id) => _agents.GetValueOrDefault(id);

    /// <summary>Makes the next <see cref="FollowRows"/> check an NPC, although its row has not changed.</summary>
    public void Recheck(PeerId id) => _changed.Add(id);

    public void FollowRows(long nowMs)
    {
        // OnJoin and OnLeave may spawn and despawn, which the next call sees.
        PeerId[] changed = [.. _changed];
        _changed.Clear();
        foreach (var id in changed)
            Follow(id, nowMs);
        foreach (var id in _changedMemories)
            Find(id)?.Memories = [.. _memories.Where("npc", id)];
        _changedMemories.Clear();
    }

    /// <summary>Stores what reducers have changed at once, and the results of walking periodically.</summary>
    public void StoreStates(long nowMs)
    {
        var everyMs = _host.IsHostedByPlayer ? Math.Min(_module.StoreEveryMs, HostedStoreMs) : _module.StoreEveryMs;
        var isAll = _host.IsStopping || nowMs - _storedMs >= everyMs;
        _storedMs = isAll ? nowMs : _storedMs;
        var due = _agents.Values.Where(agent =>
            isAll
                ? agent.Body.WasChanged || _records.Find(agent.Id)?.At?.DistanceTo(agent.Here) > 0.5
                : agent.Body.WasChanged && nowMs >= agent.StoreAtMs
        );
        foreach (var some in due.Chunk(Math.Max(1, StoredBytesAtOnceMax / (_world.Motion.StateSizeBytes + 16))))
        {
            foreach (var agent in some)
                (agent.Body.WasChanged, agent.StoreAtMs) = (false, isAll ? agent.StoreAtMs : nowMs + StoreChangeMs);
            byte[] states = [.. some.SelectMany(agent => agent.State.ToArray())];
            _host.Transactor.Run(Calls.StoreNpcStates([.. some.Select(one => one.Id)], states), default, nowMs);
        }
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
            agent.Pending = null;
            agent.Body.Remove();
            return;
        }

        (agent.Home, agent.PausedUntilMs) = (record.Home ?? agent.Here, record.PausedUntilMs);
        if (nowMs >= record.PausedUntilMs)
            return;
        agent.Walker.Set(default, default, nowMs);
        agent.Pending = null;
    }

    /// <summary>Null if the NPC is not valid in this version of the game. Its rows stay.</summary>
    private Agent? Create(NpcRecord record, long nowMs)
    {
        var npc = _host.Transactor.Db.Table<Npc, PeerId>().Find(record.Id)!;
        try
        {
            var kind = _module.FindKind(npc.Kind)
                ?? throw new InvalidOperationException(
                    $"The stored NPC {npc.Name} has the kind {npc.Kind}, which the game no longer has. Add the kind "
                        + "again, or despawn its NPCs."
                );
            var state = record.Layout == StoredPositions.LayoutOf(_world.Motion) ? record.State.Span : default;
            var agent = new Agent(_world, kind, npc.Id, _host.AddBot(npc.Id, npc.Name, record.At, state))
            {
                Number = _created++,
                Name = npc.Name,
                SpawnedMs = record.SpawnedMs,
                ThinkAtMs = nowMs + (long)(npc.Id.High % (uint)Math.Min(kind.ThinkMs, 1_000)),
                Memories = [.. _memories.Where("npc", npc.Id)],
            };
            if (record.HasJoined)
                agent.Body.Rejoin();
            return _agents[npc.Id] = agent;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _host.LogFailure("the start of an NPC", e);
            return null;
        }
    }

    private void Join(Agent agent, long nowMs)
    {
        var outcome = _host.Transactor.Run(Calls.JoinAsNpc(), agent.Id, nowMs);
        if (outcome.Code == RefusalCode.None || Retries(agent.Id, outcome))
            return;
        _host.LogFailure("OnJoin", new InvalidOperationException($"The NPC {agent.Name} is removed: {outcome.Text}"));
        Leave(agent.Id, nowMs);
    }

    private void Leave(PeerId id, long nowMs)
    {
        var outcome = _host.Transactor.Run(Calls.LeaveAsNpc(runsOnLeave: true), id, nowMs);
        if (outcome.Code == RefusalCode.None || Retries(id, outcome))
            return;
        _host.LogFailure("OnLeave", new InvalidOperationException($"The NPC is removed anyway: {outcome.Text}"));
        _host.Transactor.Run(Calls.LeaveAsNpc(runsOnLeave: false), id, nowMs);
    }

    /// <summary>Whether the call has to change shared rows, which cannot be stored for now.</summary>
    private bool Retries(PeerId id, CallOutcome outcome)
    {
        if (outcome.Code == RefusalCode.StorageUnavailable)
            Recheck(id);
        return outcome.Code == RefusalCode.StorageUnavailable;
    }
}
