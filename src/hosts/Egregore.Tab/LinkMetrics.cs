using System.Globalization;
using Egregore.Mesh;
using Egregore.Peer;
using Neighbour = Egregore.Peer.Neighbour;

namespace Egregore.Tab;

/// <summary>By which ways the others are reached, and how long these take.</summary>
internal sealed class LinkMetrics(ClientCore core)
{
    private const int LinksMax = 32;
    private const double ReadEveryMs = 500;

    private readonly LinkStats[] _links = new LinkStats[LinksMax];
    private int _count;
    private double _readAtMs = double.MinValue;

    /// <summary>Looks at the links anew, now and then.</summary>
    public void Read(double nowMs)
    {
        if (nowMs - _readAtMs < ReadEveryMs)
            return;
        _readAtMs = nowMs;
        _count = core.CopyLinks(_links);
    }

    /// <summary>Round trip to a neighbour by the way that is used, milliseconds; -1: unknown.</summary>
    public double RttMs(Neighbour neighbour)
    {
        if (neighbour.DirectRttMs >= 0)
            return neighbour.DirectRttMs;
        foreach (ref readonly var link in _links.AsSpan(0, _count))
        {
            if (link.Peer == neighbour.Peer)
                return link.RttMs;
        }

        return -1;
    }

    /// <summary>JSON of the page's <c>Figures</c>, as far as they are known here (web/src/client/core.ts).</summary>
    public string ToJson()
    {
        _count = core.CopyLinks(_links);
        (var direct, var directMs, var serverMs) = (0, new List<double>(), new List<double>());
        foreach (ref readonly var link in _links.AsSpan(0, _count))
        {
            var neighbour = core.FindNeighbour(link.Peer);
            if (link.Kind == LinkKind.Direct)
            {
                direct++;
                directMs.Add(neighbour?.DirectRttMs ?? -1);
                serverMs.Add(neighbour?.ViaTruthRttMs ?? -1);
            }
            else
            {
                serverMs.Add(link.RttMs);
            }
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"tick\":{core.Player.Tick},\"direct\":{direct},"
                + $"\"datagrams\":{(core.UsesDatagrams ? "true" : "false")},"
                + $"\"relayed\":{_count - direct},\"directMs\":{Median(directMs)},\"viaServerMs\":{Median(serverMs)}}}"
        );
    }

    private static string Median(List<double> values)
    {
        values.RemoveAll(value => value < 0);
        values.Sort();
        return values.Count == 0 ? "null" : values[values.Count / 2].ToString(CultureInfo.InvariantCulture);
    }
}
