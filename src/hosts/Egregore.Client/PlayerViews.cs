using Egregore.Peer;
using Egregore.World;

namespace Egregore.Client;

/// <summary>Where everybody is to be drawn.</summary>
internal sealed class PlayerViews(IMotion motion, ClientCore core, OwnMotion own)
{
    private const double Unit = 256;

    private readonly Dictionary<Neighbour, Interpolation> _playbacks = [];

    /// <summary>The own player first, then the others in the order in which they were met.</summary>
    public IEnumerable<GamePlayer> At(double nowMs)
    {
        if (!own.HasBegun)
            yield break;
        yield return View(core.Self, core.Name, own.Place(nowMs), own.Now);
        foreach (var gone in _playbacks.Keys.Where(known => core.FindNeighbour(known.Peer) != known).ToArray())
            _playbacks.Remove(gone);
        foreach (var neighbour in core.Neighbours)
        {
            // Truth or the mesh says the name in a moment.
            if (neighbour.Name.Length == 0 && !neighbour.IsInSight)
                continue;
            if (!_playbacks.TryGetValue(neighbour, out var playback))
                _playbacks[neighbour] = playback = new Interpolation(motion, neighbour.Track, core.Cache.Db);
            if (Sample(neighbour, playback, nowMs) is { } view)
                yield return view;
        }
    }

    private GamePlayer? Sample(Neighbour neighbour, Interpolation playback, double nowMs) =>
        playback.TryShow(nowMs, core.LagMs(neighbour), out var place, out var state)
            ? View(neighbour.Peer, neighbour.Name, place, state)
            : null;

    private static GamePlayer View(PeerId id, string name, ShownPosition place, ReadOnlySpan<byte> state) =>
        new(id, name, place.X / Unit, place.Y / Unit, place.Z / Unit, state.ToArray());
}
