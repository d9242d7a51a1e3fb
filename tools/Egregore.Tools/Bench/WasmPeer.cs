using System.Globalization;
using System.Text.Json;

namespace Egregore.Bench;

/// <summary>One run of the peer's.</summary>
/// <param name="Ms">Its time.</param>
/// <param name="Result">A checksum as text.</param>
internal sealed record WasmPeerRun(double Ms, string Result);

/// <summary>Node's V8 on the same modules: tools/bench/peers/wasm.mjs, asked for one run at a time.</summary>
internal sealed class WasmPeer : IAsyncDisposable
{
    private static readonly TimeSpan Within = TimeSpan.FromSeconds(120);

    private readonly ChildProcess _node;

    private WasmPeer(ChildProcess node) => _node = node;

    /// <summary>Starts Node; installs the packages of tools/bench/peers where they are missing.</summary>
    /// <exception cref="BenchException">Node or the packages are not there.</exception>
    public static async Task<WasmPeer> StartAsync(BenchContext context, CancellationToken cancellation)
    {
        await NodePeers.InstallAsync(context, cancellation).ConfigureAwait(false);
        return new WasmPeer(ChildProcess.Start("node", ["wasm.mjs"], context.PeersDirectory));
    }

    /// <summary>Calls <c>run</c> of the module in a file once.</summary>
    /// <exception cref="BenchException">It ended, or said nothing.</exception>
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
