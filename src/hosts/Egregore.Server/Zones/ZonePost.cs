using Egregore.Server.Identity;
using Egregore.Server.Nodes;
using Egregore.Wire;
using Egregore.World.Zones;

namespace Egregore.Server.Zones;

/// <summary>
/// Brings messages to other zones of the world, wherever they run; a zone that sleeps wakes up. Any thread.
/// </summary>
/// <param name="worlds">Those that run here.</param>
/// <param name="tickets">Lets players in at this node.</param>
/// <param name="nodes">Null: all of them do.</param>
internal sealed class ZonePost(Lazy<HostedWorlds> worlds, Tickets tickets, INodes? nodes)
{
    /// <summary>Delivers a message; comes back when the zone has done what it asks for, and kept it.</summary>
    /// <exception cref="Exception">The zone cannot be reached: it may have the message, or not.</exception>
    public async Task<ZoneReply> SendAsync(ZoneId zone, ZoneMessage message)
    {
        var world = WorldOf(zone);
        var bytes = message.ToArray();
        if (nodes is not null)
        {
            bytes = await nodes.TellAsync(world, bytes);
        }
        else
        {
            // Opening a journal takes its time, and the caller has none.
            await Task.Run(() => worlds.Value.Start(world));
            bytes = await worlds.Value.TellAsync(world, bytes);
        }

        return ZoneReply.TryRead(bytes, out var reply) == VerifyError.None
            ? reply!
            : throw new InvalidDataException("not a zone's reply");
    }

    /// <summary>Lets a player in who has come to a zone of this node.</summary>
    public ZoneReply Welcome(PeerId peer) => new() { Ticket = tickets.IssueFor(peer), Node = Node };

    /// <summary>The address of this node; empty: the server is alone.</summary>
    public string Node => nodes?.Here ?? "";

    /// <summary>The name of the world that is a zone.</summary>
    public static string WorldOf(ZoneId zone) => zone == default ? HostedWorlds.Main : zone.ToString();

    /// <summary>Where its WebSocket is, behind <c>/ws</c>.</summary>
    public static string PathOf(string zone) => zone == default(ZoneId).ToString() ? "" : $"/{zone}";
}
