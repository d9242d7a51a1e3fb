using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>
/// Connects a <see cref="GameClient"/> to a server, or to a room in its own process. <see cref="NativePlatform"/>
/// documents the members.
/// </summary>
internal interface IGameClientPlatform : IClientPlatform, IAsyncDisposable
{
    ClientCore ClientCore { set; }

    int DirectLinkCount => 0;

    void UseIce(IceServers servers) { }

    Task ConnectAsync(long nowMs, CancellationToken cancel);

    void Pump(long nowMs);

    void Flush();

    Task LeaveAsync(long nowMs);
}
