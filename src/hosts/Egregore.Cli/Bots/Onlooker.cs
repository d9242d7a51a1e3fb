using Egregore.Wire;

namespace Egregore.Cli.Bots;

/// <summary>One bot that draws the others tick by tick, and sums up how far from where they see themselves.</summary>
internal sealed class Onlooker(BotPlayer bot)
{
    private const int Nearest = 10;
    private const double Unit = 256;

    private readonly List<(double Distance, double Off)> _offs = [];

    /// <summary>Draws everybody once.</summary>
    /// <param name="others">All bots, by their id.</param>
    /// <param name="nowMs">The host's clock.</param>
    /// <param name="near">Receives how many blocks the ten nearest are drawn off.</param>
    /// <param name="far">The same for the rest.</param>
    public void Look(IReadOnlyDictionary<PeerId, BotPlayer> others, long nowMs, List<double> near, List<double> far)
    {
        _offs.Clear();
        foreach (var neighbour in bot.ClientCore.Neighbours)
        {
            if (!others.TryGetValue(neighbour.Peer, out var other))
                continue;
            if (bot.ClientCore.TryShow(neighbour, nowMs, out var place, out _))
            {
                var there = other.Place(nowMs);
                _offs.Add(((there - bot.Place(nowMs)).Length, (place - there).Length / Unit));
            }
        }

        _offs.Sort();
        for (var i = 0; i < _offs.Count; i++)
            (i < Nearest ? near : far).Add(_offs[i].Off);
    }
}
