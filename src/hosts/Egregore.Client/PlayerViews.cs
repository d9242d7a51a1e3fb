using Egregore.Peer;

namespace Egregore.Client;

/// <summary>Where everybody is to be drawn.</summary>
internal sealed class PlayerViews(ClientCore core)
{
    private const double Unit = 256;

    /// <summary>The own player first, then the others in the order in which they were met.</summary>
    public IEnumerable<GamePlayer> At(double nowMs)
    {
        var own = core.Player;
        if (!own.HasBegun)
            yield break;
        yield return View(core.Self, core.Name, own.Place(nowMs), own.ShownState(nowMs));
        foreach (var neighbour in core.Neighbours)
        {
            // Truth or the mesh says the name in a moment.
            if (neighbour.Name.Length == 0 && !neighbour.IsInSight)
                continue;
            if (Sample(neighbour, nowMs) is { } view)
                yield return view;
        }
    }

    private GamePlayer? Sample(Neighbour neighbour, double nowMs) =>
        core.TryShow(neighbour, nowMs, out var place, out var state)
            ? View(neighbour.Peer, neighbour.Name, place, state)
            : null;

    private static GamePlayer View(PeerId id, string name, ShownPosition place, ReadOnlySpan<byte> state) =>
        new(id, name, place.X / Unit, place.Y / Unit, place.Z / Unit, state.ToArray());
}
