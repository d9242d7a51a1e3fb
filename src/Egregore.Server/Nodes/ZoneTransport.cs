using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Core.Zones;
using Egregore.Server.Rooms;
using Egregore.World.Zones;

namespace Egregore.Server.Nodes;

/// <summary>Carries messages between zones, within this process or through the cluster.</summary>
internal sealed class ZoneTransport(IServiceProvider services, INodes? nodes = null) : IZoneTransport
{
    public string Node => nodes?.Here ?? "";

    public void Send(ZoneId zone, byte[] message, ZoneCallback done) =>
        _ = SendAsync(zone == default ? HostedWorlds.Main : zone.ToString(), message, done);

    public void CheckExists(ZoneId zone, Action<bool> done) => _ = Task.Run(() => CheckAsync(zone.ToString(), done));

    private async Task CheckAsync(string world, Action<bool> done)
    {
        var exists = false;
        try
        {
            exists = nodes is null
                ? services.GetRequiredService<GameRooms>().Find(world, "", creates: false) == RoomRefusal.None
                : await nodes.HasJournalAsync(world, CancellationToken.None);
        }
        finally
        {
            done(exists);
        }
    }

    private async Task SendAsync(string world, byte[] message, ZoneCallback done)
    {
        try
        {
            done(await (nodes?.TellAsync(world, message) ?? SendLocalAsync(world, message)), null);
        }
        // The zone may be moving, or its node may be gone. The sender decides what to do then.
#pragma warning disable CA1031
        catch (Exception e)
#pragma warning restore CA1031
        {
            done(null, e.Message);
        }
    }

    private async Task<byte[]> SendLocalAsync(string world, byte[] message)
    {
        // Resolved late, because the worlds depend on this class.
        var worlds = services.GetRequiredService<HostedWorlds>();
        // Opening a journal takes longer than the sender's loop can wait.
        await Task.Run(() => worlds.Start(world));
        return await worlds.TellAsync(world, message);
    }
}
