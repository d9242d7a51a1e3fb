using System.Collections.Concurrent;
using System.IO.Compression;
using Egregore.Sandbox;
using Egregore.Server.Pages;
using Egregore.Work;

namespace Egregore.Helpers;

/// <summary>
/// The metered modules that helpers fetch and truth runs, by hash; and samples of the tasks that will come.
/// </summary>
internal sealed partial class KernelLibrary(KernelSandbox sandbox, ILogger log)
{
    private readonly ConcurrentDictionary<KernelHash, Entry> _kernels = new();
    private readonly ConcurrentDictionary<KernelHash, byte[]> _expected = new();

    /// <summary>Kernels whose tasks are expected.</summary>
    public IEnumerable<KernelHash> Expected => _expected.Keys.Order();

    public IEnumerable<KernelManifest> All =>
        _kernels.Values.Select(entry => entry.Manifest).OrderBy(manifest => manifest.Name, StringComparer.Ordinal);

    public int Count => _kernels.Count;

    /// <summary>Takes a kernel; false where it is there already.</summary>
    /// <exception cref="KernelRefusedException">It was uploaded, and the bytes are not those of the manifest's hash, or
    /// no kernel. Others are compiled when they are first run.</exception>
    public bool Add(KernelManifest manifest, ReadOnlyMemory<byte> metered, bool uploaded)
    {
        if (uploaded)
            sandbox.Load(manifest.Hash, metered.Span);
        return _kernels.TryAdd(manifest.Hash, new Entry(manifest, metered, uploaded));
    }

    /// <summary>
    /// Says that tasks of a kernel will come and will not wait: truth compiles it ahead, and helpers are told to.
    /// After the start, only helpers that connect later are told.
    /// </summary>
    /// <param name="kernel">The kernel.</param>
    /// <param name="sample">A task of it, as compiling ahead runs it.</param>
    public void Expect(KernelHash kernel, byte[] sample) => _expected.TryAdd(kernel, sample);

    /// <summary>
    /// The sample task of a kernel that was expected: helpers run it before they park, so that their engines have
    /// compiled what tasks use.
    /// </summary>
    public bool TryGetSample(KernelHash kernel, out byte[] sample) => _expected.TryGetValue(kernel, out sample!);

    /// <summary>Compiles what is expected, so that the first task does not wait for it.</summary>
    public void Warm()
    {
        foreach (var (kernel, sample) in _expected)
        {
            if (!TryGet(kernel, out var module))
                continue;
            try
            {
                sandbox.Load(kernel, module.Span);
                sandbox.Run(kernel, [], sample, 1UL << 40, WorkHost.TaskBytesMax);
            }
            catch (KernelRefusedException e)
            {
                // A bound of the sandbox that this kernel is over: its tasks will say the same.
                LogRefused(log, NameOf(kernel), e.Message);
            }
        }
    }

    public bool TryGet(KernelHash hash, out ReadOnlyMemory<byte> module)
    {
        module = _kernels.TryGetValue(hash, out var entry) ? entry.Module : default;
        return entry is not null;
    }

    public bool Holds(KernelHash hash) => _kernels.ContainsKey(hash);

    /// <summary>
    /// A module as it is sent: compressed once, and cached as long as the kernel. Concurrent callers wait for the
    /// compression.
    /// </summary>
    /// <param name="hash">Its name.</param>
    /// <param name="encoding">One of <see cref="Encodings"/>, or empty.</param>
    /// <returns>Empty: it was taken back meanwhile.</returns>
    public ReadOnlyMemory<byte> Get(KernelHash hash, string encoding) =>
        !_kernels.TryGetValue(hash, out var entry) ? default
        : encoding == Encodings.Brotli ? entry.Brotli.Value
        : encoding == Encodings.Gzip ? entry.Gzip.Value
        : entry.Module;

    public string NameOf(KernelHash hash) =>
        _kernels.TryGetValue(hash, out var entry) ? entry.Manifest.Name : hash.ToString()[..8];

    /// <summary>Whether it came from outside: only such a one can be taken back.</summary>
    public bool IsUploaded(KernelHash hash) => _kernels.TryGetValue(hash, out var entry) && entry.Uploaded;

    public bool Remove(KernelHash hash) => _kernels.TryRemove(hash, out _);

    [LoggerMessage(Level = LogLevel.Warning, Message = "kernel {Kernel} does not run here: {Why}")]
    private static partial void LogRefused(ILogger log, string kernel, string why);

    private static byte[] Compress(ReadOnlyMemory<byte> module, Func<Stream, Stream> compressor)
    {
        using var compressed = new MemoryStream();
        using (var stream = compressor(compressed))
            stream.Write(module.Span);
        return compressed.ToArray();
    }

    private sealed record Entry(KernelManifest Manifest, ReadOnlyMemory<byte> Module, bool Uploaded)
    {
        public Lazy<byte[]> Brotli { get; } =
            new(() => Compress(Module, to => new BrotliStream(to, CompressionLevel.Optimal)));

        public Lazy<byte[]> Gzip { get; } =
            new(() => Compress(Module, to => new GZipStream(to, CompressionLevel.Optimal)));
    }
}
