using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>What one world's NPCs have done since it opened.</summary>
internal sealed class NpcCounters
{
    public long ServerThoughts { get; set; }

    public long HostThoughts { get; set; }

    /// <summary>Thoughts of hosts that the server has repeated.</summary>
    public long Audits { get; set; }

    public long ServerPaths { get; set; }

    public long HostPaths { get; set; }

    /// <summary>Paths that were found as tasks.</summary>
    public long HelperPaths { get; set; }

    public long Timeouts { get; set; }

    /// <summary>Decisions that were dropped because their tokens were not current.</summary>
    public long Fenced { get; set; }

    /// <summary>Hosts whose decisions were wrong.</summary>
    public long Dismissed { get; set; }

    public long RefusedCalls { get; set; }
}

/// <summary>The NPCs of one world on the server: their thoughts, their calls and their steps.</summary>
internal sealed partial class NpcWorld : WorldModule
{
    private const int ProblemMs = 10_000;
    private const int MinuteMs = 60_000;

    private readonly NpcsModule _module;
    private readonly IWorldHost _host;
    private readonly INpcWorld _bodies;
    private readonly Leases _leases;
    private readonly Navigator _navigator;
    private readonly HelperPaths? _helperPaths;
    private readonly Queue<Agent> _lost = new();
    private readonly Dictionary<(NpcKind Kind, string Reducer), int> _allowed = [];
    private readonly HashSet<(NpcKind Kind, string Event)> _heard = [];

    /// <exception cref="InvalidOperationException">The game has zones, or a kind names what the game lacks.</exception>
    public NpcWorld(NpcsModule module, IWorldHost host)
    {
        var (db, game) = (host.Transactor.Db, host.Transactor.Definition);
        if (game.ZoneCells > 0)
            throw new InvalidOperationException("NpcsModule does not work in a game with zones: set ZoneCells to 0.");
        (_module, _host, _bodies, Motion) = (module, host, (INpcWorld)host, (IMotion)game.Motion!);
        foreach (var kind in module.Kinds)
            Resolve(kind, game);
        Mind = new Mind(db);
        _navigator = new Navigator(Motion, db);
        if (module.Kinds.Any(kind => kind.HelpersFindPaths))
        {
            var helpers =
                host.Services.GetService(typeof(IPathHelpers)) as IPathHelpers
                ?? throw new InvalidOperationException(
                    "A kind of NPC sets HelpersFindPaths: reference the package Egregore.Helpers."
                );
            _helperPaths = new HelperPaths(helpers, _navigator, Counters);
        }

        (_records, _memories) = (db.Table<NpcRecord, PeerId>(), db.Table<NpcMemory, string>());
        _volunteers = db.Table<NpcVolunteer, PeerId>();
        _leases = new Leases(this, module, host);
        WatchRows();
        if (_heard.Count > 0)
            host.Transactor.Replicator.EventsSent += Hear;
    }

    public IMotion Motion { get; }

    public Mind Mind { get; }

    public NpcCounters Counters { get; } = new();

    public StepThrottle RuleThrottle { get; } = new();

    public List<object> ScratchRows { get; } = [];

    public List<(PeerId Id, Position At, bool IsNpc)> ScratchSeen { get; } = [];

    public override bool IsIdle => _agents.Count == 0 && _records.Touched!.Count == 0;

    public override void Tick(long nowMs)
    {
        FollowRows(nowMs);
        _leases.Collect(nowMs);
        _helperPaths?.Collect();
        foreach (var agent in _agents.Values)
        {
            if (agent.Body.IsKicked)
                _changed.Add(agent.Id);
            else if (!_leases.IsWaiting(agent, nowMs) && nowMs >= agent.ThinkAtMs && nowMs >= agent.PausedUntilMs)
                BeginThought(agent, nowMs);
            else if (agent.Reported.Host is not null && agent.Lease.Host is null)
                ReportStatus(agent, nowMs);
            if (!agent.Walker.NeedsPath || agent.WaitsForPath)
                continue;
            agent.WaitsForPath = true;
            _lost.Enqueue(agent);
        }

        _leases.Flush(nowMs);
        FindPaths(nowMs);
        _helperPaths?.Flush(nowMs);
        StoreStates(isAll: nowMs - _storedMs >= _module.StoreEveryMs, nowMs);
    }

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs) =>
        _leases.Receive(player, message);

    public override void PlayerLeft(PeerId player) => _leases.Disconnect(player, _host.Transactor.WorldTimeMs);

    public override object Report(long nowMs) =>
        new
        {
            Npcs = _agents.Count,
            Hosts = _leases.HostCount,
            Hosted = _agents.Values.Count(agent => agent.Lease.Host is not null),
            Counters,
        };

    public override void Stop()
    {
        foreach (var agent in _agents.Values)
            Leases.Release(agent, 0);
        _leases.Stop();
    }

    public void Fail(string what, Exception exception) => _bodies.Fail(what, exception);

    /// <summary>Runs a thought on the server.</summary>
    public void Think(Agent agent, long nowMs)
    {
        Counters.ServerThoughts++;
        Decision decision;
        try
        {
            decision = Mind.Think(agent, nowMs);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            OnException(agent, Mind.LastPlan, e, nowMs);
            return;
        }
        finally
        {
            agent.Events.Clear();
        }

        Apply(agent, decision, nowMs);
    }

    public void Apply(Agent agent, Decision decision, long nowMs)
    {
        var (calls, refusal) = (0, (string?)null);
        agent.DecidedMs = nowMs;
        if (decision.HasLooked)
            agent.LookedMs = nowMs;
        while (calls < decision.Calls.Length && (refusal = Call(agent, decision.Calls[calls], nowMs)) is null)
            calls++;
        foreach (var note in decision.Notes)
        {
            if (note.After > calls)
                continue;
            var call = Calls.NoteAsNpc(note.Topic, note.About.ToPeer(), note.Value, note.Text, note.UntilMs);
            _host.Transactor.Run(call, agent.Id, nowMs);
        }

        if (refusal is not null)
        {
            Counters.RefusedCalls++;
            GiveUp(agent, decision.Plan, $"{decision.Calls[calls].Reducer}: {refusal}", nowMs);
            return;
        }

        agent.Plan = decision.Plan;
        agent.Walker.Set(decision.Route, decision.Input, nowMs);
        if (decision.Problem.Length > 0)
            agent.Problem = (Mind.Shorten(decision.Problem), nowMs);
        ReportStatus(agent, nowMs);
    }

    private void Resolve(NpcKind kind, WorldDefinition game)
    {
        foreach (var (index, (name, _)) in kind.Allowed.Index())
        {
            var reducer = game.Reducers.FirstOrDefault(known => !known.IsInternal && Plain(known.Name) == Plain(name))
                ?? throw new InvalidOperationException(
                    $"The kind of NPC {kind.Name} allows {name}, which is not a reducer that players can call."
                );
            _allowed[(kind, reducer.Name)] = index;
        }

        foreach (var rule in kind.Events)
        {
            var known = rule.Find(game)
                ?? throw new InvalidOperationException(
                    $"The kind of NPC {kind.Name} handles {rule.Type.Name}, which is not an [Event] of the game."
                );
            _heard.Add((kind, known.Name));
        }

        static string Plain(string name) => name.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant();
    }

    private void BeginThought(Agent agent, long nowMs)
    {
        // It keeps its phase, so that the thoughts of many NPCs stay spread over the ticks.
        var periodMs = agent.Kind.ThinkMs;
        agent.ThinkAtMs = nowMs + periodMs - ((nowMs + (long)(agent.Id.High % MinuteMs)) % periodMs);
        try
        {
            if (_leases.TrySend(agent, nowMs))
                return;
        }
        // A visibility method has failed, and is about to fail in the thought.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Leases.Release(agent, nowMs);
        }

        Think(agent, nowMs);
    }

    /// <summary>Returns why the call was refused; null if it ran.</summary>
    private string? Call(Agent agent, Request call, long nowMs)
    {
        if (_allowed.TryGetValue((agent.Kind, call.Reducer), out var index))
        {
            var perMinute = agent.Kind.Allowed[index].PerMinute;
            var dueMs = Math.Max(agent.CallsDueMs[index], nowMs) + (MinuteMs / perMinute);
            if (dueMs - nowMs > MinuteMs)
                return $"Its kind allows {perMinute} calls a minute.";
            agent.CallsDueMs[index] = dueMs;
        }
        else if (agent.Kind.Hosts == NpcHosts.Anyone)
        {
            return "Its kind may run on untrusted hosts, so it has to list the reducer with Allow.";
        }

        var outcome = agent.Body.Call(new ReducerCall(call.Reducer, call.Arguments));
        return outcome.Code switch
        {
            RefusalCode.None => null,
            RefusalCode.UnknownReducer => "An NPC can call only the reducers that a player can, and no internal one.",
            _ => outcome.Text,
        };
    }

    private void FindPaths(long nowMs)
    {
        var limit = _navigator.Work + _module.PathSquaresPerTick;
        while (_navigator.Work < limit && _lost.TryDequeue(out var agent))
        {
            agent.WaitsForPath = false;
            if (agent.IsRemoved || !agent.Walker.NeedsPath)
                continue;
            try
            {
                if (_helperPaths?.TryFind(agent, nowMs) ?? agent.Walker.TryFindPath(_navigator, nowMs))
                    Counters.ServerPaths++;
                else
                    agent.WaitsForPath = true;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                OnException(agent, agent.Plan, e, nowMs);
            }
        }
    }

    private void Hear(List<EmittedEvent> events)
    {
        foreach (var emitted in events)
        {
            ModuleMessageView.TryRead(emitted.Message, out var message);
            var (name, blob) = (message.Name, new Blob { Bytes = emitted.Message });
            foreach (var kind in _module.Kinds)
            {
                if (!_heard.Contains((kind, name)))
                    continue;
                foreach (var agent in _agents.Values)
                {
                    if (
                        agent.Kind == kind
                        && agent.Events.Count < Agent.EventsMax
                        && emitted.Reaches(agent.Id, agent.Here)
                    )
                    {
                        agent.Events.Add(blob);
                    }
                }
            }
        }
    }

    private void OnException(Agent agent, PlanState plan, Exception exception, long nowMs)
    {
        Fail($"the mind of the kind {agent.Kind.Name}", exception);
        GiveUp(agent, plan, exception.Message, nowMs);
    }

    private void GiveUp(Agent agent, PlanState plan, string problem, long nowMs)
    {
        (agent.Plan, agent.Problem) = (Mind.Failed(plan, nowMs), (Mind.Shorten(problem), nowMs));
        agent.Walker.Set(default, default, nowMs);
        ReportStatus(agent, nowMs);
    }

    private void ReportStatus(Agent agent, long nowMs)
    {
        var (kind, plan) = (agent.Kind, agent.Plan);
        var problem = nowMs - agent.Problem.AtMs < ProblemMs ? agent.Problem.Text : "";
        var status = (plan.Goal, plan.Actions, agent.Lease.Host, problem);
        // Between two plans, the last one stays on show.
        if (plan is { Goal: not 0, Actions: 0 } && agent.Reported.Goal == plan.Goal)
            status.Actions = agent.Reported.Actions;
        if (status == agent.Reported)
            return;
        agent.Reported = status;
        var names = ImmutableArray.CreateBuilder<string>();
        for (var actions = status.Actions; actions != 0; actions >>= 8)
            names.Add(kind.Actions[(byte)actions - 1].Name);
        var goal = plan.Goal == 0 ? "" : kind.Goals[(int)plan.Goal - 1].Name;
        var call = Calls.ReportNpc(agent.Id, goal, names.DrainToImmutable(), status.Host?.Name ?? "server", problem);
        _host.Transactor.Run(call, default, nowMs);
    }

    /// <summary>Keeps an exception of the game's motion from stopping the world.</summary>
    private sealed class Driver(NpcWorld world, Agent agent) : INpcDriver
    {
        public void Steer(ReadOnlySpan<byte> state, Span<byte> input, long nowMs)
        {
            try
            {
                agent.Walker.Steer(state, input, nowMs);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                input.Clear();
                world.OnException(agent, agent.Plan, e, nowMs);
            }
        }
    }
}
