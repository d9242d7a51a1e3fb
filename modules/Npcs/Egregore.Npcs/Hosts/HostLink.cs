using System.Collections.Concurrent;
using System.Collections.Immutable;
using Egregore.Npcs.Protocol;
using Egregore.Wire;

namespace Egregore.Npcs;

/// <summary>
/// The server's end of a connection to a host that runs NPC minds. Thread-safe: a machine serves all worlds.
/// </summary>
/// <param name="name">The name shown in the NPCs' status.</param>
/// <param name="isTrusted">Whether it may run any mind, without audits.</param>
/// <param name="send">Queues a message for ordered delivery; false if it cannot.</param>
public sealed class HostLink(string name, bool isTrusted, Func<byte[], bool> send)
{
    /// <summary>The limit of a module's message, less the fields of the batch itself.</summary>
    internal const int MessageBytesMax = ProtocolLimits.ModuleBytesMax - 256;

    /// <summary>A host that is late, or has another version of the game, gets no NPC for this long.</summary>
    internal const int BackoffMs = 30_000;

    private const int UnansweredMax = 16_384;

    // For each unanswered batch, the inbox of the world that sent it. A host answers in order.
    private readonly Queue<ConcurrentQueue<(HostLink, Decisions)>> _unanswered = new();
    private int _leases;
    private long _backoffUntilMs;
    private int _isClosed;

    /// <summary>Raised once, when it is closed.</summary>
    public event Action? Closed;

    /// <summary>The maximum number of minds that it runs.</summary>
    public int Capacity { get; set; }

    internal string Name => name;

    internal bool IsTrusted => isTrusted;

    internal bool IsClosed => Volatile.Read(ref _isClosed) != 0;

    /// <summary>Limits the bytes that a player is sent. Null for a machine.</summary>
    internal Func<int, long, bool>? MaySend { get; init; }

    internal int Free => Capacity - Volatile.Read(ref _leases);

    /// <summary>Passes a message from the host to its world. A malformed one closes the link.</summary>
    public void Receive(ReadOnlySpan<byte> message)
    {
        ConcurrentQueue<(HostLink, Decisions)>? inbox;
        lock (_unanswered)
            _unanswered.TryDequeue(out inbox);
        if (IsClosed || inbox is null)
            return;
        if (Decisions.TryRead(message, out var decisions) == VerifyError.None)
            inbox.Enqueue((this, decisions!));
        else
            Close();
    }

    /// <summary>Ends its leases permanently.</summary>
    public void Close()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) == 0)
            Closed?.Invoke();
    }

    internal bool IsUsable(long nowMs) => !IsClosed && Capacity > 0 && nowMs >= Volatile.Read(ref _backoffUntilMs);

    internal void AddLeases(int count) => Interlocked.Add(ref _leases, count);

    /// <summary>Ends its leases, and gives it none for a while.</summary>
    internal void BackOff(long nowMs) => Volatile.Write(ref _backoffUntilMs, nowMs + BackoffMs);

    internal void Send(byte[] percepts, ConcurrentQueue<(HostLink, Decisions)> inbox, long nowMs)
    {
        lock (_unanswered)
        {
            if (_unanswered.Count < UnansweredMax && send(percepts))
                _unanswered.Enqueue(inbox);
            else
                BackOff(nowMs);
        }
    }
}

/// <summary>A server's service that lists the machines that run minds for all its worlds. Thread-safe.</summary>
public sealed class NpcHostPool
{
    private HostLink[] _hosts = [];

    /// <summary>The hosts that are not closed.</summary>
    public IReadOnlyList<HostLink> Hosts => _hosts;

    /// <summary>Adds a host until it is closed.</summary>
    public void Add(HostLink host)
    {
        host.Closed += () =>
            ImmutableInterlocked.Update(ref _hosts, hosts => Array.FindAll(hosts, other => other != host));
        ImmutableInterlocked.Update(ref _hosts, hosts => [.. hosts, host]);
    }
}
