using System.Globalization;
using System.Text;
using Egregore.Client.Core;
using Egregore.Protocol;
using Neighbour = Egregore.Client.Core.Neighbour;

namespace Egregore.Browser;

/// <summary>
/// For benchmarks: when the player's ticks were sent, and when its neighbours' arrived, by the page's clock. It keeps
/// the last 4,096 of each.
/// </summary>
internal sealed class StateTrace
{
    private const int EntriesMax = 4_096;

    private readonly Dictionary<PeerId, uint> _newest = [];
    private readonly Queue<Sent> _sent = new();
    private readonly Queue<Heard> _heard = new();

    /// <summary>Records that a frame has sent the ticks after <c>before</c>, up to <c>newest</c>.</summary>
    public void OnSent(uint before, uint newest, double atMs)
    {
        while (before < newest)
            Keep(_sent, new Sent(++before, atMs));
    }

    /// <summary>Records each neighbour whose newest tick has changed.</summary>
    public void Read(IReadOnlyList<Neighbour> neighbours, double atMs)
    {
        for (var i = 0; i < neighbours.Count; i++)
        {
            var neighbour = neighbours[i];
            var tick = (uint)(neighbour.Track.DirectTick ?? neighbour.Track.NewestTick);
            if (neighbour.Track.IsEmpty || (_newest.TryGetValue(neighbour.Peer, out var known) && known == tick))
                continue;
            _newest[neighbour.Peer] = tick;
            Keep(_heard, new Heard(neighbour.Peer, tick, atMs, neighbour.Path));
        }
    }

    /// <summary>
    /// Returns the entries since the last call, as JSON. It is written by hand, since a serializer would add 27 kB to
    /// every page's download.
    /// </summary>
    public string Take()
    {
        var json = new StringBuilder("{\"sent\":[");
        foreach (var (tick, atMs) in _sent)
            Entry(json).Append("\"tick\":").Append(tick).Append(",\"atMs\":").Append(Milliseconds(atMs)).Append('}');
        json.Append("],\"heard\":[");
        foreach (var (peer, tick, atMs, path) in _heard)
        {
            Entry(json)
                .Append("\"peer\":\"")
                .Append(peer.ToString())
                .Append("\",\"tick\":")
                .Append(tick)
                .Append(",\"atMs\":")
                .Append(Milliseconds(atMs))
                .Append(",\"path\":\"")
                .Append(path.ToString())
                .Append("\"}");
        }

        _sent.Clear();
        _heard.Clear();
        return json.Append("]}").ToString();
    }

    private static StringBuilder Entry(StringBuilder json) => json.Append(json[^1] == '}' ? ",{" : "{");

    private static string Milliseconds(double value) => value.ToString("0.000", CultureInfo.InvariantCulture);

    private static void Keep<T>(Queue<T> queue, T entry)
    {
        if (queue.Count == EntriesMax)
            queue.Dequeue();
        queue.Enqueue(entry);
    }

    private readonly record struct Sent(uint Tick, double AtMs);

    private readonly record struct Heard(PeerId Peer, uint Tick, double AtMs, NeighbourPath Path);
}
