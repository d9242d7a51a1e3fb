using System.Globalization;
using System.Text.Json;

namespace Egregore.Tools.Bench;

/// <summary>The result of one run.</summary>
/// <param name="Ms">The duration, in milliseconds.</param>
/// <param name="Result">A checksum as text.</param>
internal sealed record WasmPeerRun(double Ms, string Result);

/// <summary>Runs the same modules in Node's V8, one run per request, through tools/bench/peers/wasm.mjs.</summary>
internal sealed class WasmPeer : IAsyncDisposable
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(120);

    private readonly ChildProcess _node;

    private WasmPeer(ChildProcess node) => _node = node;

    /// <summary>Starts Node; installs the packages of tools/bench/peers if they are missing.</summary>
    /// <exception cref="BenchException">Node or the packages are missing.</exception>
    public static async Task<WasmPeer> StartAsync(BenchContext context, CancellationToken cancellation)
    {
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        return new WasmPeer(ChildProcess.Start("node", ["wasm.mjs"], context.PeersDirectory));
    }

    /// <summary>Calls <c>run</c> of the module in a file once.</summary>
    /// <exception cref="BenchException">Node exited, or did not respond.</exception>
    public async Task<WasmPeerRun> RunAsync(string file, int n, CancellationToken cancellation)
    {
        await _node.WriteAsync(string.Create(CultureInfo.InvariantCulture, $"{file} {n}")).ConfigureAwait(false);
        var line = await _node.ReadAsync("{", Within, cancellation).ConfigureAwait(false);
        return JsonSerializer.Deserialize<WasmPeerRun>(line, JsonSerializerOptions.Web)
            ?? throw new BenchException($"wasm.mjs wrote: {line}");
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _node.DisposeAsync();
}
