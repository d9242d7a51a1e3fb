namespace Egregore.Server.Core.Routing;

/// <summary>The result of a request for a slot.</summary>
internal enum SlotResult : byte
{
    Taken,

    /// <summary>No slot is free.</summary>
    Full,

    /// <summary>The address has used up its share.</summary>
    AddressFull,
}

/// <summary>
/// Slots shared between addresses. An address gets another slot while more are free than it holds, so alone it takes at
/// most half, and a client from another address still finds one. The first four are always granted, so that a household
/// gets into a small world. The rule applies to each <see cref="AddressPrefix"/>, by its weight. Thread-safe.
/// </summary>
/// <remarks>
/// These are the dynamic thresholds of shared buffers (Choudhury and Hahne, 1998): many players behind one address can
/// join while there is room. A fixed bound that keeps a flood out would refuse them.
/// </remarks>
/// <param name="max">The total number of slots.</param>
/// <param name="perAddressMax">A fixed per-address limit to use instead; 0 for none.</param>
internal sealed class AddressSlots(int max, int perAddressMax)
{
    public const int AlwaysGranted = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<AddressPrefix, int> _held = [];
    private int _taken;

    /// <summary>The slots that are taken.</summary>
    public int Count => Volatile.Read(ref _taken);

    /// <summary>The slots that an address holds, together with the rest of its site.</summary>
    public int CountOf(string address)
    {
        lock (_lock)
            return _held.GetValueOrDefault(AddressPrefix.SiteOf(address));
    }

    /// <summary>Whether <see cref="TryTake"/> would succeed.</summary>
    /// <param name="address">The address that asks.</param>
    /// <param name="reclaimable">Taken slots that count as free, because the caller can free them.</param>
    public SlotResult Check(string address, int reclaimable = 0)
    {
        lock (_lock)
        {
            var free = max - _taken + reclaimable;
            if (free <= 0)
                return SlotResult.Full;
            foreach (var prefix in AddressPrefix.Of(address))
            {
                var share =
                    perAddressMax > 0 ? prefix.Weight * perAddressMax : Math.Max(prefix.Weight * free, AlwaysGranted);
                if (_held.GetValueOrDefault(prefix) >= share)
                    return SlotResult.AddressFull;
            }

            return SlotResult.Taken;
        }
    }

    /// <summary>Whether no other address holds a slot.</summary>
    public bool HoldsAll(string address)
    {
        lock (_lock)
            return _held.GetValueOrDefault(new AddressPrefix(address)) == _taken;
    }

    public SlotResult TryTake(string address)
    {
        lock (_lock)
        {
            var result = Check(address);
            if (result == SlotResult.Taken)
                Take(address);
            return result;
        }
    }

    /// <summary>Takes a slot without a check, because the caller has found or freed one.</summary>
    public void Take(string address)
    {
        lock (_lock)
        {
            foreach (var prefix in AddressPrefix.Of(address))
                _held[prefix] = _held.GetValueOrDefault(prefix) + 1;
            _taken++;
        }
    }

    /// <summary>Frees a slot.</summary>
    public void Return(string address)
    {
        lock (_lock)
        {
            if (!_held.ContainsKey(new AddressPrefix(address)))
                return;
            _taken--;
            foreach (var prefix in AddressPrefix.Of(address))
            {
                if (--_held[prefix] == 0)
                    _held.Remove(prefix);
            }
        }
    }
}
