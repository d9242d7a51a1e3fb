using System.Collections.Immutable;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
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

    public long Timeouts { get; set; }

    /// <summary>Decisions that were dropped because their tokens were not current.</summary>
    public long Fenced { get; set; }

    /// <summary>Hosts whose decisions were wrong.</summary>
    public long Dismissed { get; set; }

    public long RefusedCalls { get; set; }
}

/// <summary>The NPCs of one world on the server: their thoughts, their calls and their steps.</summary>
internal sealed class NpcWorld : WorldModule
{
    private const int ProblemMs = 10_000;
    private const int MinuteMs = 60_000;

    // The number of squares that pathfinding may visit in one tick, after which other NPCs wait. It takes about 5 ms.
    private const int PathSquaresPerTick = 50_000;

    private readonly NpcsModule _module;
    private readonly IWorldHost _host;
    private readonly Leases _leases;
    private readonly Navigator _navigator;
    private readonly IPathHelpers? _helpers;
    private readonly HelperPaths? _helperPaths;
    private readonly HashSet<PeerId> _changedOffers;
    private readonly Queue<Agent> _awaitingPaths = new();
    private readonly Dictionary<(NpcKind Kind, string Reducer), int> _allowed = [];
    private readonly HashSet<(NpcKind Kind, string Event)> _handledEvents = [];

    /// <exception cref="InvalidOperationException">Zones split, or a kind names what the game lacks.</exception>
    public NpcWorld(NpcsModule module, IWorldHost host)
    {
        var (db, game) = (host.Transactor.Db, host.Transactor.Definition);
        if (host.Transactor.Zone is { Regions.Splits: true })
        {
            throw new InvalidOperationException(
                "NpcsModule does not work with zones that split: set ZoneCellsMin to 0."
            );
        }
        (_module, _host, Motion) = (module, host, (IMotion)game.Motion!);
        foreach (var kind in module.Kinds)
            Resolve(kind, game);
        Mind = new Mind(db);
        _navigator = new Navigator(Motion, db);
        if (module.Kinds.Any(kind => kind.HelpersFindPaths))
        {
            _helpers = (host.Services.GetService(typeof(IPathService)) as IPathService)?.Open(host)
                ?? throw new InvalidOperationException(
                    "A kind of NPC sets HelpersFindPaths: reference the package Egregore.Helpers."
                );
            _helperPaths = new HelperPaths(_helpers, _navigator, Counters);
        }

        Population = new Population(this, module, host);
        _leases = new Leases(this, module, host);
        _changedOffers = [.. db.Rows<NpcVolunteer>().Select(offer => offer.Player)];
        db.RowChanged += (_, before, after) =>
        {
            if ((after ?? before) is NpcVolunteer offer)
                _changedOffers.Add(offer.Player);
        };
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
        foreach (var player in _changedOffers)
            _leases.SetOffer(player, _host.Transactor.Db.Table<NpcVolunteer, PeerId>().Find(player)?.Capacity ?? 0);
        _changedOffers.Clear();
        if (_host.IsStopping)
            Population.StoreStates(nowMs);
    }

    public override void Tick(long nowMs)
    {
        Poll(nowMs);
        _leases.Collect(nowMs);
        _helpers?.Poll();
        foreach (var agent in Population.Agents)
        {
            if (agent.Body.IsKicked)
                Population.Recheck(agent.Id);
            else if (!_leases.IsWaiting(agent, nowMs) && nowMs >= agent.ThinkAtMs && nowMs >= agent.PausedUntilMs)
                BeginThought(agent, nowMs);
            else if (agent.Reported.Host is not null && agent.Lease.Host is null)
                ReportStatus(agent, nowMs);
            if (!agent.Walker.NeedsPath || agent.WaitsForPath)
                continue;
            agent.WaitsForPath = true;
            _awaitingPaths.Enqueue(agent);
        }

        _leases.Flush(nowMs);
        FindPaths(nowMs);
        _helperPaths?.Flush(nowMs);
        Population.StoreStates(nowMs);
    }

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs) =>
        _leases.Receive(player, message);

    public override void PlayerLeft(PeerId player) => _leases.Disconnect(player, _host.Transactor.WorldTimeMs);

    public override object Report(long nowMs) =>
        new
        {
            Npcs = Population.Agents.Count,
            Hosts = _leases.Hosts.Count(),
            Hosted = Population.Agents.Count(agent => agent.Lease.Host is not null),
            Counters,
        };

    public override void Stop()
    {
        foreach (var agent in Population.Agents)
            agent.EndLease(0);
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
            agent.EndLease(nowMs);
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
        var status = (plan.Goal, plan.Actions, agent.Lease.Host, problem);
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
        var call = Calls.ReportNpc(agent.Id, goal, names.DrainToImmutable(), status.Host?.Name ?? "server", problem);
        _host.Transactor.Run(call, default, nowMs);
    }
}
