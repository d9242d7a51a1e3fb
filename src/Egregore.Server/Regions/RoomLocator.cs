using System.Security.Cryptography;
using System.Text;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Rooms;

namespace Egregore.Server.Regions;

/// <summary>
/// Finds the region of a room. A code names its region, and any other name is bound to that of its first player.
/// Thread-safe.
/// </summary>
internal sealed class RoomLocator(GameRegions regions, IRoomBindings bindings, LocalRooms rooms)
{
    private string _sweptUpTo = "";

    /// <summary>Null if the room belongs here, or nowhere.</summary>
    /// <param name="name">An untrusted name or code, in its normal form.</param>
    /// <exception cref="EgregoreEnvironmentException">Only the home region knows, and it does not answer.</exception>
    public async Task<Region?> FindElsewhereAsync(string name)
    {
        if (!rooms.AreOffered || !RoomNames.IsName(name) || RoomNames.IsZone(name))
            return null;
        if (RoomNames.RegionOfCode(name) is not { } named)
            return await rooms.ExistsAsync(name) ? null : await BindAsync(name);
        // Codes without a region are from the time before the game had regions.
        return named == regions.Here ? null : Elsewhere(named.Length > 0 ? named : Known[0].Name);
    }

    /// <summary>Null if a party searches here. Its members may be in different regions, and need one queue.</summary>
    /// <inheritdoc cref="FindElsewhereAsync" path="/exception"/>
    public async Task<Region?> FindPartyAsync(string code)
    {
        var room = RoomNames.Normalize(code);
        if (RoomNames.RegionOfCode(room) is not null || (RoomNames.IsName(room) && await rooms.ExistsAsync(room)))
            return await FindElsewhereAsync(room);
        // No room can have this name.
        return await BindAsync($"party:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(code)))}");
    }

    /// <summary>Frees the names of rooms that are gone, a page at a time. One caller at a time.</summary>
    /// <returns>Whether there are more pages.</returns>
    public async Task<bool> SweepAsync()
    {
        var page = await bindings.ListAsync(regions.Here, _sweptUpTo);
        List<string> gone = [];
        foreach (var name in page)
        {
            if (!RoomNames.IsName(name) || !await rooms.ExistsAsync(name))
                gone.Add(name);
        }

        if (gone.Count > 0)
            await bindings.UnbindAsync(regions.Here, [.. gone]);
        _sweptUpTo = page.Length == RoomBindings.PageSize ? page[^1] : "";
        return _sweptUpTo.Length > 0;
    }

    private IReadOnlyList<Region> Known =>
        regions.All is [_, ..] all
            ? all
            : throw new EgregoreEnvironmentException("the home region has not answered yet");

    private Region? Elsewhere(string name) =>
        name == regions.Here ? null : Known.FirstOrDefault(one => one.Name == name);

    private async Task<Region?> BindAsync(string name)
    {
        string bound;
        try
        {
            bound = await bindings.ClaimAsync(name, regions.Here);
        }
        catch (TimeoutException e)
        {
            throw new EgregoreEnvironmentException($"a room's region is unknown: {e.Message}", e);
        }

        return bound == regions.Here
            ? null
            : Elsewhere(bound) ?? throw new EgregoreEnvironmentException($"the region {bound} is not known here yet");
    }
}
