using System.Net;
using System.Net.Sockets;

namespace Egregore.Server.Sockets;

/// <summary>
/// The addresses of the names under which clients reach the server, since not every browser takes a name as an ICE
/// candidate. Thread-safe.
/// </summary>
/// <remarks>
/// A client chooses its Host header, and a lookup blocks a thread. So each client's address has one lookup at a time.
/// </remarks>
internal sealed class NameCache(TimeProvider time, Func<string, Task<IPAddress[]>> lookUp)
{
    private const int NamesMax = 64;
    private const int LookupsMax = 8;
    private const int AddressesMax = 4;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private readonly HashSet<string> _askers = [];

    // The least recently used comes first.
    private readonly OrderedDictionary<string, (IPAddress[] Addresses, DateTimeOffset Expires)> _names = [];

    /// <summary>Returns the known addresses at once, and starts a lookup if they are missing or old.</summary>
    public IPAddress[] Resolve(string name, string asker)
    {
        if (IPAddress.TryParse(name, out var literal))
            return [literal];
        lock (_lock)
        {
            if (_names.Remove(name, out var known))
                _names.Add(name, known);
            if (time.GetUtcNow() >= known.Expires && _askers.Count < LookupsMax && _askers.Add(asker))
                _ = LookUpAsync(name, asker);
            return known.Addresses ?? [];
        }
    }

    private async Task LookUpAsync(string name, string asker)
    {
        IPAddress[] addresses = [];
        try
        {
            addresses = [.. (await lookUp(name)).Take(AddressesMax)];
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            // The last addresses stay. Without any, offers are declined, which egregore.udp.offers shows.
        }

        lock (_lock)
        {
            _askers.Remove(asker);
            if (addresses.Length > 0)
                _names[name] = (addresses, time.GetUtcNow() + Lifetime);
            if (_names.Count > NamesMax)
                _names.RemoveAt(0);
        }
    }
}
