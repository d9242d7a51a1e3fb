using System.Collections.Concurrent;
using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Wire;
using static Egregore.Npcs.NpcsModule;

namespace Egregore.Npcs;

/// <summary>Which host runs one NPC's mind, and what that host has been asked.</summary>
internal sealed class Lease
{
    /// <summary>Null: the server.</summary>
    public HostLink? Host { get; set; }

    /// <summary>The percept that waits for its decision. There is never more than one.</summary>
    public Percept? Pending { get; set; }

    /// <summary>What the host has cached; null: nothing.</summary>
    public Knowledge? Knowledge { get; set; }

    /// <summary>With a host: when the NPC's reads are recorded anew. Without: when it may get a host.</summary>
    public long RenewMs { get; set; }

    /// <summary>The first thought from this time on is audited. The host cannot know it.</summary>
    public long AuditAtMs { get; set; }
}

/// <summary>
/// Lends one world's minds to hosts, one thought at a time. The server keeps all state, and applies at most one
/// decision for each fencing token, so no NPC can be doubled or lost. See docs/decisions/0088-minds-on-other-hosts.md.
/// </summary>
internal sealed class Leases
{
    // A player's answers share its rate limit for reducer calls.
    private const int FlushMs = 100;
    private const int PlayerBytesPerSecond = 64 << 10;
    private const int PerceptBytesMax = 16 << 10;
    private const int RenewMs = 60_000;

    // An NPC whose host has failed stays on the server for this long, so that a series of bad hosts cannot stall it.
    private const int QuarantineMs = 10_000;
    private const int BannedMax = 1_024;

    private readonly NpcWorld _world;
    private readonly NpcsModule _module;
    private readonly IWorldHost _host;
    private readonly NpcHostPool? _pool;
    private readonly uint _number;
    private readonly DeterministicRandom _secret;
    private readonly ConcurrentQueue<(HostLink Host, Decisions Decisions)> _inbox = new();
    private readonly Dictionary<PeerId, HostLink> _players = [];
    private readonly OrderedDictionary<PeerId, bool> _banned = [];
    private readonly Dictionary<HostLink, (List<Percept> Percepts, int Bytes)> _outboxes = [];
    private ulong _lastToken;
    private long _flushedMs;

    public Leases(NpcWorld world, NpcsModule module, IWorldHost host)
    {
        (_world, _module, _host) = (world, module, host);
        _secret = new DeterministicRandom(0) { Source = ((INpcWorld)host).NextSecret };
        _pool = host.Services.GetService(typeof(NpcHostPool)) as NpcHostPool;
        _number = _pool?.AddWorld(_inbox) ?? 0;
    }

    public int HostCount => _players.Count + (_pool?.Hosts.Length ?? 0);

    private MindHost Auditor => field ??= new MindHost(_host.Transactor.Db);

    /// <summary>A player has changed its offer. 0 withdraws it.</summary>
    public void SetOffer(PeerId player, int capacity)
    {
        if (!_players.TryGetValue(player, out var link))
        {
            if (capacity == 0 || _banned.ContainsKey(player))
                return;
            var bytes = new TokenBucket(PlayerBytesPerSecond, PlayerBytesPerSecond, 0);
            _players[player] = link = new HostLink($"player {player}", false, message => _host.Send(player, message))
            {
                MaySend = (count, nowMs) => bytes.TryTake(count, nowMs),
            };
            link.Closed += _ => Ban(player);
        }

        link.Capacity = capacity;
        if (capacity == 0)
            _players.Remove(player);
    }

    /// <summary>A player's connection has ended, so its answers will not come.</summary>
    public void Disconnect(PeerId player, long nowMs) => _players.GetValueOrDefault(player)?.Rest(nowMs);

    public void Receive(PeerId player, ReadOnlySpan<byte> message)
    {
        if (_players.TryGetValue(player, out var link) && link.Read(message) is { } decisions)
            _inbox.Enqueue((link, decisions));
    }

    /// <summary>Applies the decisions that have arrived.</summary>
    public void Collect(long nowMs)
    {
        for (var left = _inbox.Count; left > 0 && _inbox.TryDequeue(out var answer); left--)
        {
            if (answer.Decisions.IsOtherGame)
                answer.Host.Rest(nowMs);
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
        if (nowMs - lease.Pending?.TimeMs >= _module.HostTimeoutMs)
        {
            if (host.IsTrusted && host.IsUsable(nowMs))
                _world.Fail("a host", new TimeoutException(LateText(host)));
            host.Rest(nowMs);
            _world.Counters.Timeouts++;
        }

        if (!host.IsUsable(nowMs) || host.Free < 0)
        {
            // A host that has lied may have left a plan that looks legal.
            if (host is { IsTrusted: false, ClosedBecause: not null })
                agent.Plan = default;
            Release(agent, nowMs);
        }

        return lease.Pending is not null;
    }

    /// <summary>Sends a thought to the NPC's host. Returns false if the server has to run it.</summary>
    public bool TrySend(Agent agent, long nowMs)
    {
        var lease = agent.Lease;
        if (nowMs >= lease.RenewMs)
        {
            if (lease.Host is null && !TryLease(agent, nowMs))
                return false;
            lease.RenewMs = nowMs + RenewMs;
            agent.ForgetReads();
            return false;
        }

        if (lease.Host is not { } host)
            return false;
        var percept = agent.Perceive(_module.Kinds.IndexOf(agent.Kind), ++_lastToken, nowMs);
        var size = Math.Max(percept.SizeMax, HostLink.IncompleteBytes);
        if (size > PerceptBytesMax || host.MaySend?.Invoke(size, nowMs) == false)
        {
            Release(agent, nowMs);
            return false;
        }

        // Half of the answer is left for paths and calls.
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

    /// <summary>Takes a mind back. If a thought was under way, the server runs it at once.</summary>
    public static void Release(Agent agent, long nowMs)
    {
        var lease = agent.Lease;
        lease.Host?.ReturnLease();
        if (lease.Pending is not null)
            agent.ThinkAtMs = nowMs;
        (lease.Host, lease.Pending, lease.RenewMs) = (null, null, nowMs + QuarantineMs);
        agent.ForgetReads();
    }

    public void Stop() => _pool?.RemoveWorld(_number);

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
            && decision.Steps.Length <= Navigator.StepsMax
            && decision.Calls.Length <= Mind.CallsMax
            && decision.Notes.Length <= Mind.NotesMax;
    }

    private void Accept(HostLink host, Decision decision, long nowMs)
    {
        if (
            _world.Find(decision.Npc.ToPeer()) is not { Lease: { Pending: { } percept } lease } agent
            || lease.Host != host
            || percept.Token != decision.Token
            || !host.IsUsable(nowMs)
        )
        {
            _world.Counters.Fenced++;
            return;
        }

        if (!decision.IsIncomplete && !IsWellFormed(decision, percept, agent.Kind, _world.Motion.InputSizeBytes))
        {
            Dismiss(host, "it sent a decision that is out of bounds");
            return;
        }

        // A goal that fails is left alone for a while, so a rare lie of that sort would stall the NPC.
        var hasFailed =
            (decision.Plan.Blocked & ~percept.Plan.Blocked) != 0 || decision.Plan.RetryMs > percept.Plan.RetryMs;
        if (!host.IsTrusted && !decision.IsIncomplete && (nowMs >= lease.AuditAtMs || hasFailed))
        {
            lease.AuditAtMs = NextAudit(nowMs);
            _world.Counters.Audits++;
            var honest = Auditor.Decide(percept, lease.Knowledge!);
            if (honest is not null && !honest.ToArray().AsSpan().SequenceEqual(decision.ToArray()))
            {
                Dismiss(host, $"its decision for an NPC of the kind {agent.Kind.Name} differs from the server's");
                return;
            }

            decision = honest ?? MindHost.Incomplete(percept);
        }

        lease.Pending = null;
        if (decision.IsIncomplete)
        {
            lease.Knowledge = null;
            _world.Think(agent, nowMs);
            return;
        }

        _world.Counters.HostThoughts++;
        agent.Events.RemoveRange(0, percept.Events.Length);
        _world.Apply(agent, decision, nowMs);
        if (decision.HasPath && agent.Walker.NeedsPath)
        {
            agent.Walker.Follow(decision.Steps, _world.Motion.Position(percept.State.Span));
            _world.Counters.HostPaths++;
        }
    }

    private string LateText(HostLink host) =>
        $"The {host.Name} has not answered in {_module.HostTimeoutMs} ms (HostTimeoutMs). It gets no NPCs for "
        + $"{HostLink.RestMs / 1_000} seconds.";

    private void Dismiss(HostLink host, string reason)
    {
        _world.Counters.Dismissed++;
        _world.Fail("a host", new InvalidOperationException($"The {host.Name} hosts no more NPCs: {reason}."));
        host.Close(reason);
    }

    private void Ban(PeerId player)
    {
        _players.Remove(player);
        _banned[player] = true;
        if (_banned.Count > BannedMax)
            _banned.RemoveAt(0);
    }

    private long NextAudit(long nowMs) => nowMs + _secret.Next(2 * _module.AuditEveryMs);

    private bool TryLease(Agent agent, long nowMs)
    {
        var (hosts, best) = (agent.Kind.Hosts, (HostLink?)null);
        if (hosts == NpcHosts.Server)
            return false;
        foreach (var machine in _pool?.Hosts ?? [])
            Consider(machine);
        foreach (var player in _players.Values)
            Consider(player);

        best?.TakeLease();
        (agent.Lease.Host, agent.Lease.AuditAtMs) = (best, best is null ? 0 : NextAudit(nowMs));
        return best is not null;

        void Consider(HostLink host)
        {
            if ((host.IsTrusted || hosts == NpcHosts.Anyone) && host.Free > (best?.Free ?? 0) && host.IsUsable(nowMs))
                best = host;
        }
    }

    private void Send(HostLink host, List<Percept> percepts, long nowMs) =>
        host.Send(
            new Percepts
            {
                World = _number,
                Seed = _host.Transactor.Definition.Options.Seed,
                Signature = Auditor.Signature,
                Items = [.. percepts],
            },
            nowMs
        );
}
