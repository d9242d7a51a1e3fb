using System.Collections.Concurrent;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Sends one world's costly thoughts to helpers, in batches, and applies their decisions.</summary>
/// <remarks>
/// The server keeps all state, and applies at most one decision for each percept, so no NPC can be duplicated or lost.
/// The helpers' coordinator does the rest: leases, failover, audits and pay. There is one instance for each value of
/// <see cref="NpcHosts"/> that allows helpers. See docs/decisions/0129-thoughts-are-tasks.md.
/// </remarks>
internal sealed class HelperMinds(
    NpcWorld world,
    NpcsModule module,
    IWorldModuleContext server,
    IMindHelpers helpers,
    NpcHosts hosts
)
{
    public const int BatchMax = 16;

    private const int PerceptBytesMax = 16 << 10;
    private const int BatchBytesMax = 48 << 10;
    private const int RefreshMs = 500;

    // A step of game code, and a thought without any, take about as long as this much of a kernel's fuel.
    private const int FuelPerStep = 20;
    private const int FuelPerThought = 2_000;

    // Encoding this many percepts, and decoding their decisions, costs about as much as sending a task.
    private const int PerceptsPerSend = 10;

    // One in this many thoughts stays on the server, which keeps a moving average of the cost of each kind.
    private const int MeasureEvery = 50;
    private const int SamplesMax = 32;

    private readonly Dictionary<NpcKind, (double Fuel, int Samples)> _costs = [];
    private readonly ConcurrentQueue<(List<Thought> Batch, MindResult Result)> _results = new();
    private readonly List<Agent> _due = [];
    private long _refreshAtMs;

    /// <summary>The number of helpers that may run these minds.</summary>
    public int HelperCount { get; private set; }

    /// <summary>Notes the cost of a thought on the server.</summary>
    public void Measure(NpcKind kind, long steps)
    {
        if (HelperCount == 0)
            return;
        var (fuel, samples) = _costs.GetValueOrDefault(kind);
        samples = Math.Min(samples + 1, SamplesMax);
        _costs[kind] = (fuel + (((steps * FuelPerStep) - fuel) / samples), samples);
    }

    /// <summary>Applies the decisions that have arrived, and looks for helpers.</summary>
    public void Collect(long nowMs)
    {
        for (var left = _results.Count; left > 0 && _results.TryDequeue(out var next); left--)
            Accept(next.Batch, next.Result, nowMs);
        if (nowMs < _refreshAtMs)
            return;
        _refreshAtMs = nowMs + RefreshMs;
        HelperCount = helpers.Refresh(hosts == NpcHosts.Anyone ? server.Players.Select(server.DeviceOf) : []);
    }

    /// <summary>Keeps a thought for <see cref="Flush"/>. Returns false if the server has to run it.</summary>
    public bool TryDefer(Agent agent)
    {
        var wasOffered = agent.IsOffered;
        agent.IsOffered = HelperCount > 0 && FuelOf(agent) * PerceptsPerSend >= helpers.SendFuel;
        if (wasOffered && !agent.IsOffered)
            agent.Withdraw();
        // The first thought runs on the server, which thereby learns what the mind reads.
        if (!wasOffered || !agent.IsOffered || server.NextRandom() % MeasureEvery == 0)
            return false;
        _due.Add(agent);
        return true;
    }

    /// <summary>Sends this tick's thoughts, or runs them if that is cheaper.</summary>
    public void Flush(long nowMs)
    {
        if (_due.Count == 0)
            return;
        var isWorthSending = _due.Sum(FuelOf) >= helpers.SendFuel;
        List<Thought> batch = [];
        var batchBytes = 0;
        foreach (var agent in _due)
        {
            if (!isWorthSending || Perceive(agent, nowMs) is not { SizeMax: <= PerceptBytesMax and var bytes } percept)
            {
                agent.Host = null;
                world.Think(agent, nowMs);
                continue;
            }

            if (batch.Count == BatchMax || batchBytes + bytes > BatchBytesMax)
            {
                Submit(batch);
                batch = [];
                batchBytes = 0;
            }

            batch.Add(new(agent, agent.Pending = percept));
            batchBytes += bytes;
        }

        _due.Clear();
        if (batch.Count > 0)
            Submit(batch);
    }

    /// <summary>Whether a decision is within bounds. Only the server fails a goal, which stalls the NPC.</summary>
    private static bool IsAcceptable(Decision decision, Percept percept, NpcKind kind, int inputBytes)
    {
        var (plan, nowMs) = (decision.Plan, percept.TimeMs);
        for (var actions = plan.Actions; actions != 0; actions >>= 8)
        {
            if ((byte)actions == 0 || (byte)actions > kind.Actions.Count || plan.Goal == 0)
                return false;
        }

        foreach (var note in decision.Notes)
        {
            if (NpcMemory.Problem(note.Topic, note.Value, note.Text) is not null)
                return false;
        }

        return plan.Goal >= 0
            && plan.Goal <= kind.Goals.Count
            && (plan.Blocked & ~percept.Plan.Blocked) == 0
            && plan.RetryMs <= percept.Plan.RetryMs
            && plan.WaitMs <= nowMs
            && decision.Route is { Gait: >= Gait.Stand and < Gait.Blocked, Within: >= 0 }
            && (decision.Input.IsEmpty || decision.Input.Length == inputBytes)
            && decision.Calls.Length <= Mind.CallsMax
            && decision.Notes.Length <= Mind.NotesMax;
    }

    private double FuelOf(Agent agent) => FuelPerThought + _costs.GetValueOrDefault(agent.Kind).Fuel;

    private Percept? Perceive(Agent agent, long nowMs)
    {
        try
        {
            return agent.Perceive(module.Kinds.IndexOf(agent.Kind), nowMs);
        }
        // A visibility method has failed. The thought on the server logs that.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            agent.Withdraw();
            return null;
        }
    }

    private void Submit(List<Thought> batch)
    {
        var input = new Percepts
        {
            Seed = server.Transactor.Definition.Options.Seed,
            Fuel = (ulong)batch.Sum(thought => FuelOf(thought.Agent)),
            Items = [.. batch.Select(thought => thought.Percept)],
        };
        helpers.Submit(input.ToArray(), input.Fuel, module.HostTimeoutMs, result => _results.Enqueue((batch, result)));
    }

    private void Accept(List<Thought> batch, MindResult result, long nowMs)
    {
        world.Counters.Audits += result is { RanOnServer: true, Helper: not null } ? batch.Count : 0;
        // A helper that has lied may have left a plan that looks legal.
        if (result.IsCorrection)
            batch.ForEach(thought => (thought.Agent.Plan, thought.Agent.Pending) = (default, null));
        if (!batch.Exists(thought => thought.IsPending))
            return;

        var decisions = Decisions.TryRead(result.Output.Span, out var read) == VerifyError.None ? read!.Items : [];
        var host =
            result.Helper is null ? null
            : result.IsCloud ? "cloud worker"
            : $"player {result.Helper}";
        for (var i = 0; i < batch.Count; i++)
        {
            if (batch[i].IsPending)
                Apply(batch[i], decisions.Length == batch.Count ? decisions[i] : null, host, nowMs);
        }
    }

    private void Apply(Thought thought, Decision? decision, string? host, long nowMs)
    {
        var (agent, percept) = thought;
        agent.Pending = null;
        agent.Host = host;
        // The next thought needs this one's notes, which reach the agent in the next tick.
        agent.ThinkAtMs = Math.Max(agent.ThinkAtMs, nowMs + 1);
        if (
            decision is not { IsIncomplete: false }
            || !IsAcceptable(decision, percept, agent.Kind, world.Motion.InputSizeBytes)
        )
        {
            world.Think(agent, nowMs);
            return;
        }

        if (host is null)
            world.Counters.ServerThoughts++;
        else
            world.Counters.HostThoughts++;
        agent.Events.RemoveRange(0, percept.Events.Length);
        world.Apply(agent, decision, nowMs);
    }

    private readonly record struct Thought(Agent Agent, Percept Percept)
    {
        /// <summary>False once it is decided, or its NPC has been paused or removed.</summary>
        public bool IsPending => ReferenceEquals(Agent.Pending, Percept);
    }
}
