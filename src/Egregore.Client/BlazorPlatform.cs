using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Egregore.Browser.Interop;
using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Protocol;

namespace Egregore.Client;

/// <summary>Performs the I/O of a <see cref="GameClient"/> in a browser, through web/src/runtime/client.ts.</summary>
[SupportedOSPlatform("browser")]
internal sealed partial class BlazorPlatform : BrowserPlatform, IGameClientPlatform
{
    /// <summary>Relative to .NET's loader. Egregore.Client.targets adds the file to the application.</summary>
    private const string Script = "../egregore-client.js";

    /// <summary>A page has one set of links, which belongs to the client that has last asked for it.</summary>
    private static BlazorPlatform? s_linked;

    private readonly ServerLogin _login;
    private readonly ServerSocket _socket;

    public BlazorPlatform(string room, ServerLogin login, PlayerKey key, bool isDirect, bool hidesAddress)
    {
        (_login, _socket) = (login, new ServerSocket(room, login, key));
        if (!isDirect)
        {
            DisableLinks();
            return;
        }

        s_linked?.DisableLinks();
        s_linked = this;
        Rtc.Configure("", "", "", stunPort: 0, hidesAddress);
    }

    ClientCore IGameClientPlatform.ClientCore
    {
        set => _socket.ClientCore = ClientCore = value;
    }

    /// <summary>Loads the script, and the key of this tab's player.</summary>
    /// <exception cref="HttpRequestException">The script is missing, or the page is not a secure context.</exception>
    public static async Task StartAsync(CancellationToken cancel)
    {
        await ExplainAsync(JSHost.ImportAsync(ImportModule, Script, cancel), cancel);
        await ExplainAsync(LoadKeyAsync(), cancel);
        Modules.ResidentKernels.OpenInBrowser = Kernels.OpenResident;
    }

    /// <summary>Downloads the game's kernels, and restores its client modules.</summary>
    public async Task LoadAsync(Uri server, Func<long> nowMs, CancellationToken cancel)
    {
        await ExplainAsync(LoadKernelsAsync(server.AbsoluteUri, [.. ClientCore.World.ClientKernels.Keys]), cancel);
        foreach (var module in ClientCore.Modules.Names)
            await RestoreModuleAsync(module, nowMs);
        ClientCore.Modules.Saved += SaveModule;
    }

    public Task ConnectAsync(long nowMs, CancellationToken cancel) => _socket.ConnectAsync(nowMs, cancel);

    public void UseIce(IceServers servers)
    {
        if (s_linked != this)
            return;
        var urls = string.Join('\n', _login.UrlsOf(servers));
        Rtc.Configure(urls, servers.TurnUsername, servers.TurnPassword, stunPort: 0, servers.RelayOnly);
    }

    public void Pump(long nowMs)
    {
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
        if (s_linked == this)
            s_linked = null;
        return _socket.DisposeAsync();
    }

    private static async Task ExplainAsync(Task script, CancellationToken cancel)
    {
        try
        {
            await script.WaitAsync(cancel);
        }
        catch (JSException e)
        {
            throw new HttpRequestException(e.Message);
        }
    }

    [JSImport("loadKey", ImportModule)]
    private static partial Task LoadKeyAsync();

    [JSImport("loadKernels", ImportModule)]
    private static partial Task LoadKernelsAsync(string server, string[] paths);
}
