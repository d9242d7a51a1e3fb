using System.Security.Cryptography;

namespace Egregore.Server.Pages;

/// <summary>The WebAssembly files that pages may download from <see cref="ServerOptions.Cdn"/>.</summary>
/// <param name="files">Each file's ordinary path, and its content.</param>
internal sealed class CdnFiles(IEnumerable<(string Path, byte[] Bytes)> files)
{
    public const string Folder = "/_egregore/cdn";

    private readonly Entry[] _entries =
    [
        .. files.Select(one => new Entry(one.Path, HashOf(one.Bytes), one.Bytes.Length)),
    ];

    /// <summary>A file's path on the CDN. It depends only on the content, so versions never collide.</summary>
    public static string PathOf(byte[] bytes) => PathOf(HashOf(bytes));

    /// <summary>Null unless a secure page can load the address, and a content security policy can name it.</summary>
    public static string? OriginOf(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var uri)
        && uri is { Scheme: "https" } or { Scheme: "http", IsLoopback: true }
        && uri is { UserInfo: "", Query: "", Fragment: "", HostNameType: UriHostNameType.Dns or UriHostNameType.IPv4 }
            ? $"{uri.Scheme}://{uri.IdnHost}:{uri.Port}"
            : null;

    /// <summary>The ordinary path behind a path on the CDN, or null.</summary>
    public string? Find(string path) => Array.Find(_entries, entry => PathOf(entry.Hash) == path)?.Path;

    /// <summary>The member <c>cdn</c> of a game's description.</summary>
    public object Describe(string address) =>
        new { Folder = new Uri(address).AbsoluteUri.TrimEnd('/') + Folder, Files = _entries };

    private static string PathOf(string hash) => $"{Folder}/{hash}.wasm";

    private static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private sealed record Entry(string Path, string Hash, int Bytes);
}
