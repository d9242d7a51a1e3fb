namespace Egregore.Server.Core.Routing;

/// <summary>
/// The bounded queue of the world's loop: many connections enqueue, the loop dequeues. Addresses share its capacity, so
/// that a flood of reducer calls from one address leaves room for the others. While an address has used its share of
/// the loops' time, its commands are postponed, in their order.
/// </summary>
internal sealed class CommandQueue(int capacity, AddressBudgets budgets)
{
    /// <summary>An address gets no further command in while this many of its bytes are postponed.</summary>
    private const int PostponedBytesMax = 256 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<Command> _queue = new();
    private readonly Dictionary<string, Backlog> _postponed = new(StringComparer.Ordinal);
    private readonly AddressSlots _slots = new(capacity, perAddressMax: 0);

    /// <summary>Wakes the loop; set by it before the first command.</summary>
    public Action? Woken { get; set; }

    /// <summary>Whether the next tick is too far off for any command to wait for it.</summary>
    public bool WakesAlways { get; set; }

    public int Count
    {
        get
        {
            lock (_lock)
                return _queue.Count + _postponed.Values.Sum(commands => commands.Count);
        }
    }

    /// <summary>Whether commands wait for a later iteration. For the loop only.</summary>
    public bool HasPostponed => _postponed.Count > 0;

    /// <summary>The arrival time of the oldest queued message that is not postponed, or else the given time.</summary>
    public long OldestMs(long nowMs)
    {
        var oldestMs = nowMs;
        lock (_lock)
        {
            // A datagram that has waited in its socket is queued behind younger messages.
            foreach (var command in _queue)
            {
                if (command.ReceivedMs != 0)
                    oldestMs = Math.Min(oldestMs, command.ReceivedMs);
            }
        }

        return oldestMs;
    }

    /// <summary>
    /// Returns false if the queue is full. A closed connection always fits, since the connections bound their number.
    /// </summary>
    /// <param name="command">The command.</param>
    /// <param name="wakes">If false, the command can wait for the world's next tick.</param>
    public bool TryAdd(in Command command, bool wakes = true)
    {
        lock (_lock)
        {
            if (command.Type != CommandType.Closed && !TryTakeSlot(command.Connection.Address))
                return false;
            _queue.Enqueue(command);
            // Inputs pile up while an idle world sleeps.
            wakes |= WakesAlways || _queue.Count > capacity / 8;
        }

        if (wakes)
            Woken?.Invoke();
        return true;
    }

    /// <param name="command">The next command that may run.</param>
    /// <param name="isDraining">If true, nothing is postponed, because the world is stopping.</param>
    public bool TryTake(out Command command, bool isDraining = false)
    {
        lock (_lock)
        {
            if (!TryTakePostponed(out command, isDraining) && !TryTakeNew(out command, isDraining))
                return false;
            if (command.Type != CommandType.Closed)
                _slots.Return(command.Connection.Address);
            return true;
        }
    }

    private bool TryTakeSlot(string address) =>
        _postponed.GetValueOrDefault(address) is not { Bytes: >= PostponedBytesMax }
        && _slots.TryTake(address) == SlotResult.Taken;

    private bool TryTakePostponed(out Command command, bool isDraining)
    {
        foreach (var (address, commands) in _postponed)
        {
            if (!isDraining && budgets.HasUsedLoopTime(address))
                continue;
            command = commands.Dequeue();
            commands.Bytes -= command.Length;
            if (commands.Count == 0)
                _postponed.Remove(address);
            return true;
        }

        command = default;
        return false;
    }

    private bool TryTakeNew(out Command command, bool isDraining)
    {
        while (_queue.TryDequeue(out command))
        {
            var address = command.Connection.Address;
            if (!_postponed.TryGetValue(address, out var backlog))
            {
                if (isDraining || !budgets.HasUsedLoopTime(address))
                    return true;
                _postponed[address] = backlog = new();
            }

            backlog.Enqueue(command);
            backlog.Bytes += command.Length;
            command.Connection.Throttle("its address takes too much of the server's time");
        }

        return false;
    }

    private sealed class Backlog : Queue<Command>
    {
        public int Bytes { get; set; }
    }
}
