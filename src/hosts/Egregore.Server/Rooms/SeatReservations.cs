using Egregore.Authority.Sessions;

namespace Egregore.Server.Rooms;

/// <summary>Seats that matchmaking has promised to players who have not connected yet. Thread-safe.</summary>
internal sealed class SeatReservations
{
    private const int ReservedMs = 10_000;

    private readonly Lock _gate = new();
    private readonly List<(string Address, long UntilMs)> _reserved = [];
    private volatile Occupancy? _occupancy;

    /// <summary>The room's latest snapshot; null: it has not run here yet.</summary>
    public Occupancy? Occupancy => _occupancy;

    /// <summary>Takes a new snapshot. Each player who has arrived uses up a reservation.</summary>
    public void Update(Occupancy occupancy)
    {
        lock (_gate)
        {
            for (var i = 0; i < occupancy.Players.Length && _reserved.Count > 0; i++)
            {
                var address = occupancy.Addresses[i];
                if (_occupancy?.Players.Contains(occupancy.Players[i]) != true)
                    _reserved.RemoveAt(Math.Max(0, _reserved.FindIndex(seat => seat.Address == address)));
            }

            _occupancy = occupancy;
        }
    }

    /// <summary>Reservations that have not expired.</summary>
    public int Count(long nowMs)
    {
        lock (_gate)
        {
            _reserved.RemoveAll(seat => seat.UntilMs < nowMs);
            return _reserved.Count;
        }
    }

    /// <summary>Reserves a seat; false: the match is closed or full, or the address has its share.</summary>
    public bool TryReserve(string address, int playersMax, ServerOptions options, long nowMs)
    {
        lock (_gate)
        {
            var addresses = _occupancy?.Addresses ?? [];
            var free = playersMax - addresses.Length - Count(nowMs);
            // Players who have all dropped have probably given up waiting.
            if (free <= 0 || _occupancy is { IsLocked: true } or { Players.Length: > 0, Connected: 0 })
                return false;
            var own = addresses.Count(other => other == address) + _reserved.Count(seat => seat.Address == address);
            if (!Occupancy.IsWithinShare(own, free, options))
                return false;
            _reserved.Add((address, nowMs + ReservedMs));
            return true;
        }
    }
}
