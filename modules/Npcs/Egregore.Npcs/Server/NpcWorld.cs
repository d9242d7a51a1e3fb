using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using Egregore.World;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Counters for one world's NPCs, since the world opened.</summary>
internal sealed class NpcCounters
{
    public long ServerThoughts { get; set; }

    public long HostThoughts { get; set; }

    /// <summary>Thoughts of hosts that the server has repeated.</summary>
    public long Audits { get; set; }

    public long ServerPaths { get; set; }

    /// <summary>Paths that were found as tasks.</summary>
    public long HelperPaths { get; set; }

    public long RefusedCalls { get; set; }
}

/// <summary>The NPCs of one world on the server: their thoughts, their calls and their steps.</summary>
internal sealed class NpcWorld : WorldModule
{
    private const int ProblemMs = 10_000;
    private const int MinuteMs = 60_000;
    private const int AuditMs = 700;
    private const int BatchSpacingMs = 50;

    // The number of squares that pathfinding may visit in one tick, after which other NPCs wait. It takes about 5 ms.
    private const int PathSquaresPerTick = 50_000;

    private readonly NpcsModule _module;
    private readonly IWorldModuleContext _host;
    private readonly Dictionary<NpcHosts, HelperMinds> _helperMinds = [];
    private readonly Navigator _navigator;
    private readonly IPathHelpers? _helpers;
    private readonly HelperPaths? _helperPaths;
    private readonly Queue<Agent> _awaitingPaths = new();
    private readonly Dictionary<(NpcKind Kind, string Reducer), int> _allowed = [];
    private readonly HashSet<(NpcKind Kind, string Event)> _handledEvents = [];

    /// <exception cref="InvalidOperationException">A kind names what the game lacks.</exception>
    public NpcWorld(NpcsModule module, IWorldModuleContext host)
    {
        var (db, game) = (host.Transactor.Db, host.Transactor.Definition);
        (_module, _host, Motion) = (module, host, (IMotion)game.Motion!);
        foreach (var kind in module.Kinds)
            Resolve(kind, game);
        Mind = new Mind(db);
        _navigator = new Navigator(Motion, db);
        var service = host.Services.GetService(typeof(IHelperService)) as IHelperService;
        if (!host.IsHostedByPlayer && module.Kinds.Any(kind => kind.HelpersFindPaths))
        {
            _helpers = service?.OpenPaths(host)
                ?? throw new InvalidOperationException(
                    "A kind of NPC sets HelpersFindPaths: reference the package Egregore.Helpers."
                );
            _helperPaths = new HelperPaths(_helpers, _navigator, Counters);
        }

        foreach (var npc in db.Table<NpcsModule.Npc, PeerId>().Rows)
            host.Transactor.Zone?.Players.Adopt(npc.Id, host.Transactor.HostTimeMs);
        Population = new Population(this, module, host);
        var kernel = new MindKernel(_ => game);
        foreach (var hosts in module.Kinds.Select(kind => kind.Hosts).Except([NpcHosts.Server]))
        {
            if (service?.OpenMinds(host, kernel) is { } helpers)
                _helperMinds[hosts] = new HelperMinds(this, module, host, helpers, hosts);
        }

        if (_handledEvents.Count > 0)
            host.Transactor.Replicator.EventsSent += QueueEvents;
    }

    public IMotion Motion { get; }

    public Mind Mind { get; }

    public NpcCounters Counters { get; } = new();

    public StepThrottle RuleThrottle { get; } = new();

    public Population Population { get; }

    public override bool IsIdle => Population.IsEmpty;

    public override void Poll(long nowMs)
    {
        Population.FollowRows(nowMs);
        if (_host.IsStopping)
            Population.StoreStates(nowMs);
    }

    public override void Tick(long nowMs)
    {
        Poll(nowMs);
        foreach (var minds in _helperMinds.Values)
            minds.Collect(nowMs);
        _helpers?.Poll();
        foreach (var agent in Population.Agents)
        {
            if (agent.Body.IsKicked)
                Population.Recheck(agent.Id);
            else if (!IsWaiting(agent, nowMs) && nowMs >= agent.ThinkAtMs && nowMs >= agent.PausedUntilMs)
                BeginThought(agent, nowMs);
            if (!agent.Walker.NeedsPath || agent.WaitsForPath)
                continue;
            agent.WaitsForPath = true;
            _awaitingPaths.Enqueue(agent);
        }

        foreach (var minds in _helperMinds.Values)
            minds.Flush(nowMs);
        FindPaths(nowMs);
        _helperPaths?.Flush(nowMs);
        Population.StoreStates(nowMs);
    }

    public override object Report(long nowMs) =>
        new
        {
            Npcs = Population.Agents.Count,
            Hosts = _helperMinds.Values.Select(minds => minds.HelperCount).DefaultIfEmpty().Max(),
            Hosted = Population.Agents.Count(agent => agent.Host is not null),
            Counters,
        };

    public override void Stop()
    {
        // The coordinator keeps the kernel, and with it the module.
        _module.World = null;
        _helpers?.Dispose();
    }

    /// <summary>Runs a thought on the server.</summary>
    public void Think(Agent agent, long nowMs)
    {
        Counters.ServerThoughts++;
        Decision decision;
        try
        {
            decision = Mind.Think(agent, nowMs);
            _helperMinds.GetValueOrDefault(agent.Kind.Hosts)?.Measure(agent.Kind, _host.Transactor.Db.Meter.LastSteps);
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
            AbandonPlan(agent, decision.Plan, $"{decision.Calls[calls].Reducer}: {refusal}", nowMs);
            return;
        }

        if (decision.Route.Gait != Gait.Stand && !IsLocal(decision.Route.Target.ToPosition()))
        {
            AbandonPlan(agent, decision.Plan, "The target lies in another zone, and NPCs stay in theirs.", nowMs);
            return;
        }

        agent.Plan = decision.Plan;
        agent.Walker.Set(decision.Route, decision.Input, nowMs);
        if (decision.Problem.Length > 0)
            agent.Problem = (Mind.Shorten(decision.Problem), nowMs);
        ReportStatus(agent, nowMs);
    }

    private bool IsLocal(Position at) =>
        _host.Transactor.Zone?.Map is not { } map || map.Of(Cell.Of(at, Motion.IsFlat)) == map.Here;

    private void Resolve(NpcKind kind, WorldDefinition game)
    {
        foreach (var (index, (name, _)) in kind.Allowed.Index())
        {
            var reducer = game.Reducers.FirstOrDefault(known =>
                !known.IsInternal && NormalizeName(known.Name) == NormalizeName(name)
            )
                ?? throw new InvalidOperationException(
                    $"The NPC kind {kind.Name} allows {name}, which is not a reducer that players can call."
                );
            _allowed[(kind, reducer.Name)] = index;
        }

        foreach (var rule in kind.Events)
        {
            var known = rule.Find(game)
                ?? throw new InvalidOperationException(
                    $"The NPC kind {kind.Name} handles {rule.Type.Name}, which is not an [Event] of the game."
                );
            _handledEvents.Add((kind, known.Name));
        }

        static string NormalizeName(string name) => name.Replace("_", "", StringComparison.Ordinal).ToUpperInvariant();
    }

    /// <summary>A task has no deadline while it is queued on a busy server, so the NPC has its own.</summary>
    private bool IsWaiting(Agent agent, long nowMs) => nowMs - agent.Pending?.TimeMs < _module.HostTimeoutMs + AuditMs;

    private void BeginThought(Agent agent, long nowMs)
    {
        if (agent.Pending is not null)
            agent.Withdraw();
        var isDeferred = _helperMinds.GetValueOrDefault(agent.Kind.Hosts)?.TryDefer(agent) ?? false;
        // Phases spread the thoughts of many NPCs over the ticks. The NPCs of one batch share a phase.
        var phaseMs = agent.IsOffered
            ? agent.Number / HelperMinds.BatchMax * BatchSpacingMs
            : (long)(agent.Id.High % MinuteMs);
        agent.ThinkAtMs = nowMs + agent.Kind.ThinkMs - ((nowMs + phaseMs) % agent.Kind.ThinkMs);
        if (!isDeferred)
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
        var limit = _navigator.Work + PathSquaresPerTick;
        while (_navigator.Work < limit && _awaitingPaths.TryDequeue(out var agent))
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

    private void QueueEvents(IReadOnlyList<EmittedEvent> events)
    {
        foreach (var emitted in events)
        {
            ModuleMessageView.TryRead(emitted.Message, out var message);
            var (name, blob) = (message.Name, new Blob { Bytes = emitted.Message });
            foreach (var kind in _module.Kinds)
            {
                if (!_handledEvents.Contains((kind, name)))
                    continue;
                foreach (var agent in Population.Agents)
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

    public void OnException(Agent agent, PlanState plan, Exception exception, long nowMs)
    {
        _host.LogFailure($"the mind of the kind {agent.Kind.Name}", exception);
        AbandonPlan(agent, plan, exception.Message, nowMs);
    }

    private void AbandonPlan(Agent agent, PlanState plan, string problem, long nowMs)
    {
        (agent.Plan, agent.Problem) = (Mind.Failed(plan, nowMs), (Mind.Shorten(problem), nowMs));
        agent.Walker.Set(default, default, nowMs);
        ReportStatus(agent, nowMs);
    }

    private void ReportStatus(Agent agent, long nowMs)
    {
        var (kind, plan) = (agent.Kind, agent.Plan);
        var problem = nowMs - agent.Problem.AtMs < ProblemMs ? agent.Problem.Text : "";
        var status = (plan.Goal, plan.Actions, agent.Host, problem);
        // Between two plans, the status keeps showing the previous one.
        if (plan is { Goal: not 0, Actions: 0 } && agent.Reported.Goal == plan.Goal)
            status.Actions = agent.Reported.Actions;
        if (status == agent.Reported)
            return;
        agent.Reported = status;
        var names = ImmutableArray.CreateBuilder<string>();
        for (var actions = status.Actions; actions != 0; actions >>= 8)
            names.Add(kind.Actions[(byte)actions - 1].Name);
        var goal = plan.Goal == 0 ? "" : kind.Goals[(int)plan.Goal - 1].Name;
        var call = Calls.ReportNpc(agent.Id, goal, names.DrainToImmutable(), status.Host ?? "server", problem);
        _host.Transactor.Run(call, default, nowMs);
    }
}
