using Egregore.Kernels.Work;
using Egregore.Sandbox;

namespace Egregore.Helpers.Lend;

/// <summary>Downloads kernels, and the sample tasks with which workers measure their speed.</summary>
internal sealed class KernelStore(HttpClient http)
{
    /// <summary>The maximum number of kernels that are loaded before their first task.</summary>
    public const int PreloadMax = 8;

    private const int SampleBytesMax = 1 << 20;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly BlobCache _modules = new(KernelSandbox.KernelsMax, long.MaxValue);
    private readonly Dictionary<KernelHash, Task<byte[]>> _downloads = [];

    /// <summary>Machine code from earlier workers; null if the user has no cache folder.</summary>
    public ICompiledKernels? Compiled { get; } =
        CompiledKernels.UserFolder is { } path ? new CompiledKernels(path) : null;

    /// <summary>The downloaded kernels. The most recently used one is last.</summary>
    public IEnumerable<KernelHash> Held => _modules.Hashes;

    /// <summary>The sample inputs of the kernels that the server expects to need.</summary>
    public Dictionary<KernelHash, byte[]> Samples { get; } = [];

    /// <summary>The speeds that workers have measured on those samples.</summary>
    public Dictionary<KernelHash, uint> FuelPerMs { get; } = [];

    /// <summary>
    /// Downloads the kernels that a welcome names. A failure is reported with the kernel's first task.
    /// </summary>
    public async Task PreloadAsync(ReadOnlyMemory<byte> hashes)
    {
        var count = Math.Min(hashes.Length / KernelHash.Size, PreloadMax);
        KernelHash[] kernels =
        [
            .. hashes[..(count * KernelHash.Size)]
                .ToArray()
                .Chunk(KernelHash.Size)
                .Select(hash => KernelHash.Read(hash)),
        ];
        foreach (var kernel in kernels)
        {
            try
            {
                await GetAsync(kernel);
                Samples[kernel] = await DownloadAsync($"{kernel}.sample", SampleBytesMax);
            }
            catch (HttpRequestException)
            {
                // Not every kernel has a sample.
            }
        }

        foreach (var stale in Samples.Keys.Union(FuelPerMs.Keys).Except(kernels).ToArray())
        {
            Samples.Remove(stale);
            FuelPerMs.Remove(stale);
        }
    }

    /// <summary>Returns a metered module.</summary>
    /// <exception cref="HttpRequestException">The download has failed, or does not match the hash.</exception>
    public async Task<ReadOnlyMemory<byte>> GetAsync(KernelHash kernel)
    {
        if (_modules.GetOrAdd(kernel) is { IsEmpty: false } cached)
            return cached;
        if (!_downloads.TryGetValue(kernel, out var download))
            _downloads[kernel] = download = DownloadAsync($"{kernel}.wasm", KernelModule.BytesMax);
        try
        {
            return _modules.GetOrAdd(kernel, await download) is { IsEmpty: false } module
                ? module
                : throw new HttpRequestException($"the download does not match the hash of kernel {kernel}");
        }
        finally
        {
            _downloads.Remove(kernel);
        }
    }

    private async Task<byte[]> DownloadAsync(string file, int bytesMax)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            using var reply = await http.GetAsync(
                $"kernels/{file}",
                HttpCompletionOption.ResponseHeadersRead,
                timeout.Token
            );
            await reply.EnsureSuccessStatusCode().Content.LoadIntoBufferAsync(bytesMax, timeout.Token);
            return await reply.Content.ReadAsByteArrayAsync(timeout.Token);
        }
        catch (OperationCanceledException e)
        {
            throw new HttpRequestException($"the download of {file} has timed out", e);
        }
    }
}
