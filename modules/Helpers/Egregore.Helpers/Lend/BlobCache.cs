using Egregore.Kernels.Work;

namespace Egregore.Helpers.Lend;

/// <summary>A cache of blobs, keyed by SHA-256. The least recently used ones are evicted.</summary>
internal sealed class BlobCache(int countMax, long bytesMax)
{
    private readonly OrderedDictionary<KernelHash, ReadOnlyMemory<byte>> _blobs = [];

    /// <summary>The most recently used one is last.</summary>
    public IEnumerable<KernelHash> Hashes => _blobs.Keys;

    /// <summary>Returns the cached bytes, or else the offered ones if they match the hash, or else nothing.</summary>
    public ReadOnlyMemory<byte> GetOrAdd(KernelHash hash, ReadOnlyMemory<byte> offered = default)
    {
        if (!_blobs.Remove(hash, out var blob) && !offered.IsEmpty && KernelHash.Of(offered.Span) == hash)
            blob = offered;
        if (!blob.IsEmpty && blob.Length <= bytesMax)
            _blobs.Add(hash, blob);
        while (_blobs.Count > countMax || _blobs.Values.Sum(one => (long)one.Length) > bytesMax)
            _blobs.RemoveAt(0);
        return blob;
    }
}
