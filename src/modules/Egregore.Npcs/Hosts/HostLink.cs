using System.Collections.Concurrent;
using Egregore.Npcs.Protocol;
using Egregore.Wire;

namespace Egregore.Npcs;

/// <summary>The server's side of one host of minds. A machine serves all worlds, so any thread may use it.</summary>
/// <param name="name">For the NPCs' status.</param>
/// <param name="isTrusted">Whether it has an API key.</param>
/// <param name="send">Queues a message; false if it cannot.</param>
internal sealed class HostLink(string name, bool isTrusted, Func<byte[], bool> send)
{
    /// <summary>The limit of a module's message, less the fields of the batch itself.</summary>
    public const int MessageBytesMax = ProtocolLimits.ModuleBytesMax - 256;

    /// <summary>An upper bound of the size of an incomplete decision.</summary>
    public const int IncompleteBytes = 256;

    /// <summary>A host that is late, or has another version of the game, gets no NPC for this long.</summary>
    public const int RestMs = 30_000;

    private int _leases;
    private int _unanswered;
    private long _restsUntilMs;
    private volatile string? _closedBecause;

    /// <summary>Raised once, with the reason.</summary>
    public event Action<string>? Closed;

    public string Name => name;

    public bool IsTrusted => isTrusted;

    /// <summary>The most minds that it runs.</summary>
    public int Capacity { get; set; }

    /// <summary>Limits the bytes that a player is sent. Null for a machine. Only the player's world uses it.</summary>
    public Func<int, long, bool>? MaySend { get; init; }

    public string? ClosedBecause => _closedBecause;

    public int Free => Capacity - Volatile.Read(ref _leases);

    public bool IsUsable(long nowMs) =>
        _closedBecause is null && Capacity > 0 && nowMs >= Volatile.Read(ref _restsUntilMs);

    public void TakeLease() => Interlocked.Increment(ref _leases);

    public void ReturnLease() => Interlocked.Decrement(ref _leases);

    /// <summary>Ends its leases, and gives it none for a while.</summary>
    public void Rest(long nowMs) => Volatile.Write(ref _restsUntilMs, nowMs + RestMs);

    /// <summary>Ends its leases for good.</summary>
    public void Close(string reason)
    {
        if (Interlocked.CompareExchange(ref _closedBecause, reason, null) is null)
            Closed?.Invoke(reason);
    }

    public void Send(Percepts percepts, long nowMs)
    {
        Interlocked.Increment(ref _unanswered);
        if (send(percepts.ToArray()))
            return;
        Interlocked.Decrement(ref _unanswered);
        Rest(nowMs);
    }

    /// <summary>Verifies a message. Null if it answers nothing, or if it is malformed, which closes the link.</summary>
    public Decisions? Read(ReadOnlySpan<byte> message)
    {
        // One thread reads, so the count cannot fall in between.
        if (_closedBecause is not null || Volatile.Read(ref _unanswered) <= 0)
            return null;
        Interlocked.Decrement(ref _unanswered);
        if (Decisions.TryRead(message, out var read) == VerifyError.None)
            return read;
        Close("it sent a malformed message");
        return null;
    }
}

/// <summary>The machines that run minds for all worlds of one server. Any thread may use it.</summary>
internal sealed class NpcHostPool
{
    private readonly ConcurrentDictionary<uint, ConcurrentQueue<(HostLink Host, Decisions Decisions)>> _inboxes = new();
    private readonly Lock _lock = new();
    private volatile HostLink[] _hosts = [];
    private uint _lastWorld;

    public HostLink[] Hosts => _hosts;

    /// <summary>Adds a host until it is closed. Returns false if there are that many of its trust already.</summary>
    public bool TryAdd(HostLink host, int countMax)
    {
        lock (_lock)
        {
            if (_hosts.Count(other => other.IsTrusted == host.IsTrusted) >= countMax)
                return false;
            host.Closed += _ => Remove(host);
            _hosts = [.. _hosts, host];
            return true;
        }
    }

    /// <summary>
    /// Hands a host's message to its world. An inbox holds at most the answers that its world has asked for.
    /// </summary>
    /// <returns>False if the message is not an answer.</returns>
    public bool Receive(HostLink host, ReadOnlySpan<byte> message)
    {
        if (host.Read(message) is not { } decisions)
            return false;
        _inboxes.GetValueOrDefault(decisions.World)?.Enqueue((host, decisions));
        return true;
    }

    /// <summary>Returns the world's number.</summary>
    public uint AddWorld(ConcurrentQueue<(HostLink Host, Decisions Decisions)> inbox)
    {
        var world = Interlocked.Increment(ref _lastWorld);
        _inboxes[world] = inbox;
        return world;
    }

    public void RemoveWorld(uint world) => _inboxes.TryRemove(world, out _);

    private void Remove(HostLink host)
    {
        lock (_lock)
            _hosts = Array.FindAll(_hosts, other => other != host);
    }
}
