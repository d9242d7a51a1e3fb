using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Egregore.Browser.Interop;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Client.Environments;

/// <summary>.NET's own runtime in a browser, which has timers, HTTP and WebSockets.</summary>
[SupportedOSPlatform("browser")]
internal sealed partial class BlazorEnvironment() : TabEnvironment(new JsImports())
{
    /// <summary>Relative to .NET's loader. Egregore.Client.targets adds the file to the application.</summary>
    private const string Script = "../egregore-client.js";

    public override void ConfigureLinks(string[] urls, IceServers servers) =>
        Rtc.Configure(
            string.Join('\n', urls),
            servers.TurnUsername,
            servers.TurnPassword,
            stunPort: 0,
            servers.RelayOnly
        );

    protected override async Task<byte[]> StartAsync(CancellationToken cancel)
    {
        await ExplainAsync(JSHost.ImportAsync(JsImports.Module, Script, cancel), cancel);
        await ExplainAsync(LoadKeyAsync(), cancel);
        return Crypto.PublicKey();
    }

    protected override Task DownloadKernelsAsync(string server, string[] paths, CancellationToken cancel) =>
        ExplainAsync(LoadKernelsAsync(server, paths), cancel);

    protected override ResidentKernel? OpenKernel(string path) => Kernels.OpenResident(path);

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

    [JSImport("loadKey", JsImports.Module)]
    private static partial Task LoadKeyAsync();

    [JSImport("loadKernels", JsImports.Module)]
    private static partial Task LoadKernelsAsync(string server, string[] paths);
}
