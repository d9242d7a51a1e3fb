using System.Collections.Concurrent;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Which host runs one NPC's mind, and what that host has been asked.</summary>
internal sealed class Lease
{
    /// <summary>The host; null for the server.</summary>
    public HostLink? Host { get; set; }

    /// <summary>The percept that waits for its decision. There is never more than one.</summary>
    public Percept? Pending { get; set; }

    /// <summary>When its last lease ended; null if it has had none.</summary>
    public long? EndedMs { get; set; }

    /// <summary>The first thought from this time on is audited. The host cannot know it.</summary>
    public long AuditAtMs { get; set; }
}

/// <summary>Leases one world's minds to hosts, one thought at a time.</summary>
/// <remarks>
/// The server keeps all state. Each percept carries a fencing token (Kleppmann, 2016), and the server applies at most
/// one decision for it, so no NPC can be duplicated or lost. A thought is a pure function of its percept, so the server
/// audits an untrusted host by running one again. See docs/decisions/0088-minds-on-other-hosts.md.
/// </remarks>
internal sealed class Leases(NpcWorld world, NpcsModule module, IWorldHost server)
{
    // A player's answers share its rate limit for reducer calls.
    private const int FlushMs = 100;
    private const int PlayerBytesPerSecond = 64 << 10;
    private const int PerceptBytesMax = 16 << 10;

    // An NPC whose host has failed stays on the server for this long, so that a series of bad hosts cannot stall it.
    private const int QuarantineMs = 10_000;
    private const int BannedMax = 1_024;

    private readonly NpcHostPool? _pool = server.Services.GetService(typeof(NpcHostPool)) as NpcHostPool;
    private readonly ConcurrentQueue<(HostLink Host, Decisions Decisions)> _inbox = new();
    private readonly Dictionary<PeerId, HostLink> _players = [];
    private readonly OrderedDictionary<PeerId, bool> _banned = [];
    private readonly Dictionary<HostLink, (List<Percept> Percepts, int Bytes)> _outboxes = [];
    private ulong _lastToken;
    private long _flushedMs;

    public IEnumerable<HostLink> Hosts => (_pool?.Hosts ?? []).Concat(_players.Values);

    private MindHost Auditor => field ??= new MindHost(server.Transactor.Db);

    /// <summary>A player has changed its offer. 0 withdraws it.</summary>
    public void SetOffer(PeerId player, int capacity)
    {
        if (!_players.TryGetValue(player, out var link))
        {
            if (capacity == 0 || _banned.ContainsKey(player))
                return;
            var bytes = new TokenBucket(PlayerBytesPerSecond, PlayerBytesPerSecond, 0);
            _players[player] = link = new HostLink($"player {player}", false, message => server.Send(player, message))
            {
                MaySend = (count, nowMs) => bytes.TryTake(count, nowMs),
            };
            link.Closed += () => Ban(player);
        }

        link.Capacity = capacity;
        if (capacity == 0)
            _players.Remove(player);
    }

    /// <summary>A player's connection has ended, so its answers will not come.</summary>
    public void Disconnect(PeerId player, long nowMs) => _players.GetValueOrDefault(player)?.BackOff(nowMs);

    public void Receive(PeerId player, ReadOnlySpan<byte> message) =>
        _players.GetValueOrDefault(player)?.Receive(message);

    /// <summary>Applies the decisions that have arrived.</summary>
    public void Collect(long nowMs)
    {
        for (var left = _inbox.Count; left > 0 && _inbox.TryDequeue(out var answer); left--)
        {
            if (answer.Decisions.IsOtherGame)
                answer.Host.BackOff(nowMs);
            foreach (var decision in answer.Decisions.Items)
                Accept(answer.Host, decision, nowMs);
        }
    }

    /// <summary>Ends the lease of a host that is gone or late. Returns whether a decision is still awaited.</summary>
    public bool IsWaiting(Agent agent, long nowMs)
    {
        var lease = agent.Lease;
        if (lease.Host is not { } host)
            return false;
        if (nowMs - lease.Pending?.TimeMs >= module.HostTimeoutMs)
        {
            if (host.IsTrusted && host.IsUsable(nowMs))
                server.LogFailure("a host", new TimeoutException(LateText(host)));
            host.BackOff(nowMs);
            world.Counters.Timeouts++;
        }

        if (!host.IsUsable(nowMs) || host.Free < 0)
        {
            // A host that has lied may have left a plan that looks legal.
            if (host is { IsTrusted: false, IsClosed: true })
                agent.Plan = default;
            agent.EndLease(nowMs);
        }

        return lease.Pending is not null;
    }

    /// <summary>Sends a thought to the NPC's host. Returns false if the server has to run it.</summary>
    public bool TrySend(Agent agent, long nowMs)
    {
        var lease = agent.Lease;
        // The first thought of a lease runs on the server, which thereby learns what the mind reads.
        if (lease.Host is not { } host)
        {
            TryLease(agent, nowMs);
            return false;
        }

        var percept = agent.Perceive(module.Kinds.IndexOf(agent.Kind), ++_lastToken, nowMs);
        var size = Math.Max(percept.SizeMax, MindHost.IncompleteBytes);
        if (size > PerceptBytesMax || host.MaySend?.Invoke(size, nowMs) == false)
        {
            agent.EndLease(nowMs);
            return false;
        }

        // Half of the answer is left for calls and notes.
        if (_outboxes.TryGetValue(host, out var outbox) && outbox.Bytes + size > HostLink.MessageBytesMax / 2)
        {
            Send(host, outbox.Percepts, nowMs);
            outbox = default;
        }

        (outbox.Percepts ??= []).Add(percept);
        (_outboxes[host], lease.Pending) = ((outbox.Percepts, outbox.Bytes + size), percept);
        return true;
    }

    public void Flush(long nowMs)
    {
        // A tick may come slightly early.
        if (_outboxes.Count == 0 || nowMs - _flushedMs < FlushMs - 10)
            return;
        _flushedMs = nowMs;
        foreach (var (host, outbox) in _outboxes)
            Send(host, outbox.Percepts, nowMs);
        _outboxes.Clear();
    }

    /// <summary>Whether a decision is within the bounds that an honest host keeps.</summary>
    private static bool IsWellFormed(Decision decision, Percept percept, NpcKind kind, int inputBytes)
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
            && plan.RetryMs <= nowMs + Mind.RetryMs
            && plan.WaitMs <= nowMs
            && decision.Route is { Gait: >= Gait.Stand and < Gait.Blocked, Within: >= 0 }
            && (decision.Input.IsEmpty || decision.Input.Length == inputBytes)
            && decision.Calls.Length <= Mind.CallsMax
            && decision.Notes.Length <= Mind.NotesMax;
    }

    private void Accept(HostLink host, Decision decision, long nowMs)
    {
        if (
            world.Population.Find(decision.Npc.ToPeer()) is not { Lease: { Pending: { } percept } lease } agent
            || lease.Host != host
            || percept.Token != decision.Token
            || !host.IsUsable(nowMs)
        )
        {
            world.Counters.Fenced++;
            return;
        }

        if (!decision.IsIncomplete && !IsWellFormed(decision, percept, agent.Kind, world.Motion.InputSizeBytes))
        {
            Dismiss(host, "it sent a decision that is out of bounds");
            return;
        }

        // A goal that fails is skipped for a while, so a rare lie of that sort would stall the NPC.
        var hasFailed =
            (decision.Plan.Blocked & ~percept.Plan.Blocked) != 0 || decision.Plan.RetryMs > percept.Plan.RetryMs;
        if (!host.IsTrusted && !decision.IsIncomplete && (nowMs >= lease.AuditAtMs || hasFailed))
        {
            lease.AuditAtMs = NextAudit(nowMs);
            world.Counters.Audits++;
            var honest = Auditor.Decide(percept);
            if (!honest.IsIncomplete && !honest.ToArray().AsSpan().SequenceEqual(decision.ToArray()))
            {
                Dismiss(host, $"its decision for an NPC of kind {agent.Kind.Name} differs from the server's");
                return;
            }

            decision = honest;
        }

        lease.Pending = null;
        if (decision.IsIncomplete)
        {
            world.Think(agent, nowMs);
            return;
        }

        world.Counters.HostThoughts++;
        agent.Events.RemoveRange(0, percept.Events.Length);
        world.Apply(agent, decision, nowMs);
    }

    private string LateText(HostLink host) =>
        $"The {host.Name} has not answered in {module.HostTimeoutMs} ms (HostTimeoutMs). It gets no NPCs for "
        + $"{HostLink.BackoffMs / 1_000} seconds.";

    private void Dismiss(HostLink host, string reason)
    {
        world.Counters.Dismissed++;
        server.LogFailure("a host", new InvalidOperationException($"The {host.Name} no longer hosts NPCs: {reason}."));
        host.Close();
    }

    private void Ban(PeerId player)
    {
        _players.Remove(player);
        _banned[player] = true;
        if (_banned.Count > BannedMax)
            _banned.RemoveAt(0);
    }

    private long NextAudit(long nowMs) => nowMs + (long)(server.NextRandom() % (ulong)(2 * module.AuditEveryMs));

    private void TryLease(Agent agent, long nowMs)
    {
        var allowed = agent.Kind.Hosts;
        if (allowed == NpcHosts.Server || nowMs - agent.Lease.EndedMs < QuarantineMs)
            return;
        var usable = Hosts.Where(host => (host.IsTrusted || allowed == NpcHosts.Anyone) && host.IsUsable(nowMs));
        if (usable.MaxBy(host => host.Free) is not { Free: > 0 } best)
            return;
        best.AddLeases(1);
        (agent.Lease.Host, agent.Lease.AuditAtMs) = (best, NextAudit(nowMs));
    }

    private void Send(HostLink host, List<Percept> percepts, long nowMs)
    {
        var seed = server.Transactor.Definition.Options.Seed;
        host.Send(
            new Percepts
            {
                Seed = seed,
                Signature = Auditor.Signature,
                Items = [.. percepts],
            }.ToArray(),
            _inbox,
            nowMs
        );
    }
}
