using System.Collections.Concurrent;
using System.IO.Compression;
using Egregore.Kernels.Work;
using Egregore.Protocol;
using Egregore.Sandbox;
using Egregore.Tasks;

namespace Egregore.Helpers;

/// <summary>A kernel's metered module. Each encoding is compressed once, at its first download.</summary>
internal sealed record KernelFile(ReadOnlyMemory<byte> Module, bool IsUploaded)
{
    public Lazy<byte[]> Brotli { get; } = Compress(Module, to => new BrotliStream(to, CompressionLevel.Optimal));

    public Lazy<byte[]> Gzip { get; } = Compress(Module, to => new GZipStream(to, CompressionLevel.Optimal));

    /// <summary>An input that the server and helpers run first, so that no task waits for a compiler.</summary>
    public byte[]? Sample { get; set; }

    private static Lazy<byte[]> Compress(ReadOnlyMemory<byte> module, Func<Stream, Stream> compressor) =>
        new(() =>
        {
            using var compressed = new MemoryStream();
            using (var stream = compressor(compressed))
                stream.Write(module.Span);
            return compressed.ToArray();
        });
}

/// <summary>The modules that helpers download and the server runs, by hash. Thread-safe.</summary>
internal sealed partial class KernelLibrary(KernelSandbox sandbox, ILogger log)
{
    private readonly ConcurrentDictionary<KernelHash, KernelFile> _files = new();

    public IEnumerable<KernelHash> WithSamples =>
        _files.Where(one => one.Value.Sample is not null).Select(one => one.Key).Order();

    public KernelFile? Find(KernelHash hash) => _files.GetValueOrDefault(hash);

    public void Add(KernelHash hash, KernelFile file) => _files.TryAdd(hash, file);

    public void Remove(KernelHash hash) => _files.TryRemove(hash, out _);

    public void WarmUp()
    {
        foreach (var kernel in WithSamples)
        {
            var run = Run(kernel, [], Find(kernel)?.Sample, 1UL << 40, WorkLimits.TaskBytesMax, CancellationToken.None);
            if (run is (WorkFault.Missing, _, _, var reason))
                LogRefused(log, kernel, reason);
        }
    }

    /// <summary>Runs a kernel, and compiles it first if the sandbox does not hold it.</summary>
    public KernelRun Run(
        KernelHash kernel,
        ReadOnlySpan<byte> shared,
        ReadOnlySpan<byte> input,
        ulong fuelMax,
        int outputBytesMax,
        CancellationToken cancel
    )
    {
        try
        {
            if (!sandbox.Holds(kernel) && Find(kernel) is { } file)
                sandbox.Load(kernel, file.Module.Span);
            return sandbox.Run(kernel, shared, input, fuelMax, outputBytesMax, cancel);
        }
        catch (KernelRefusedException e)
        {
            return new KernelRun(WorkFault.Missing, [], 0, e.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "kernel {Kernel} cannot run on this server: {Why}")]
    private static partial void LogRefused(ILogger log, KernelHash kernel, string? why);
}
