namespace Egregore.Authority.Routing;

/// <summary>
/// The bounded queue of the world's loop: many connections enqueue, the loop dequeues. Addresses share its capacity, so
/// that a flood of reducer calls from one address leaves room for the others.
/// </summary>
internal sealed class CommandQueue(int capacity)
{
    private readonly Lock _lock = new();
    private readonly Queue<Command> _queue = new();
    private readonly AddressSlots _places = new(capacity, perAddressMax: 0);

    /// <summary>Wakes the loop; set by it before the first command.</summary>
    public Action? Woken { get; set; }

    /// <summary>Whether the next tick is too far off for any command to wait for it.</summary>
    public bool WakesAlways { get; set; }

    public int Count
    {
        get
        {
            lock (_lock)
                return _queue.Count;
        }
    }

    /// <summary>
    /// False: full; the caller refuses. Ends of connections always fit: there are no more of them than connections.
    /// </summary>
    /// <param name="command">What to do.</param>
    /// <param name="wakes">False: it can wait for the world's next tick.</param>
    public bool TryAdd(in Command command, bool wakes = true)
    {
        lock (_lock)
        {
            if (command.Type != CommandType.Closed && _places.TryTake(command.Connection.Address) != SlotResult.Taken)
            {
                return false;
            }

            _queue.Enqueue(command);
            // Inputs pile up while a calm world rests.
            wakes |= WakesAlways || _queue.Count > capacity / 8;
        }

        if (wakes)
            Woken?.Invoke();
        return true;
    }

    public bool TryTake(out Command command)
    {
        lock (_lock)
        {
            if (!_queue.TryDequeue(out command))
                return false;
            if (command.Type != CommandType.Closed)
                _places.Return(command.Connection.Address);
            return true;
        }
    }
}
