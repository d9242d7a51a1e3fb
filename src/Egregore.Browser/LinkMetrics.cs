using System.Globalization;
using Egregore.Client.Core;
using Egregore.Client.Core.Mesh;

namespace Egregore.Browser;

/// <summary>The number of links of each kind, and their round trips.</summary>
internal static class LinkMetrics
{
    /// <summary>The core's part of the page's <c>Figures</c> (web/src/client/core.ts), as JSON.</summary>
    public static string ToJson(ClientCore core)
    {
        var (directMs, viaServerMs) = (new List<double>(), new List<double>());
        var links = core.HasMesh ? core.Mesh.Links : [];
        foreach (var link in links)
        {
            if (link.Kind == LinkKind.Relay)
            {
                viaServerMs.Add(link.RttMs);
                continue;
            }

            directMs.Add(link.RttMs);
            if (link.PeerServerRttMs > 0 && core.ServerRttMs >= 0)
                viaServerMs.Add(link.PeerServerRttMs + core.ServerRttMs);
        }

        var (direct, relayed) = (directMs.Count, links.Count - directMs.Count);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"tick\":{core.Player.Tick},\"direct\":{direct},"
                + $"\"datagrams\":{(core.UsesDatagrams ? "true" : "false")},"
                + $"\"relayed\":{relayed},\"directMs\":{Median(directMs)},\"viaServerMs\":{Median(viaServerMs)}}}"
        );
    }

    private static string Median(List<double> values)
    {
        values.RemoveAll(value => value < 0);
        values.Sort();
        return values.Count == 0 ? "null" : values[values.Count / 2].ToString(CultureInfo.InvariantCulture);
    }
}
