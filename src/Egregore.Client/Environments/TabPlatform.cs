using Egregore.Browser.Interop;
using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client.Environments;

/// <summary>Performs the I/O of a <see cref="GameClient"/> in a browser.</summary>
internal sealed class TabPlatform : BrowserPlatform, IGameClientPlatform
{
    private readonly TabEnvironment _tab;
    private readonly ServerLogin _login;
    private readonly ServerSocket _socket;

    public TabPlatform(TabEnvironment tab, string room, ServerLogin login, PlayerKey key, GameClientOptions options)
        : base(tab.Browser)
    {
        (_tab, _login, _socket) = (tab, login, new ServerSocket(room, login, key));
        if (!options.HasLinks)
        {
            DisableLinks();
            return;
        }

        tab.Linked?.DisableLinks();
        tab.Linked = this;
        tab.ConfigureLinks([], new IceServers { RelayOnly = options.HideAddress });
    }

    ClientCore IGameClientPlatform.ClientCore
    {
        set => _socket.ClientCore = ClientCore = value;
    }

    public Task ConnectAsync(long nowMs, CancellationToken cancel) => _socket.ConnectAsync(nowMs, cancel);

    public void UseIce(IceServers servers)
    {
        if (_tab.Linked == this)
            _tab.ConfigureLinks(_login.UrlsOf(servers), servers);
    }

    public void Pump(long nowMs)
    {
        _tab.Poll();
        PumpCrypto(nowMs);
        PumpLinks(mayHaveRecords: true);
        _socket.Pump(nowMs);
    }

    public override void SendServer(ReadOnlySpan<byte> message) => _socket.Send(message);

    public void Flush()
    {
        FlushLinks();
        _socket.Flush();
    }

    public Task LeaveAsync(long nowMs) => _socket.LeaveAsync(nowMs);

    public ValueTask DisposeAsync()
    {
        DisableLinks();
        if (_tab.Linked == this)
            _tab.Linked = null;
        return _socket.DisposeAsync();
    }
}
