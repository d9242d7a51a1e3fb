using System.Collections.ObjectModel;
using System.Reflection;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.FileProviders.Embedded;
using Microsoft.Extensions.Primitives;

namespace Egregore.Server.Pages;

/// <summary>The resources of an assembly whose logical names begin with a root folder.</summary>
internal sealed class EmbeddedPages(Assembly assembly, string root = "wwwroot") : IFileProvider
{
    // A build on Windows writes the folders with backslashes.
    private readonly Dictionary<string, string> _resources = assembly
        .GetManifestResourceNames()
        .Where(name => name.Replace('\\', '/').StartsWith(root + "/", StringComparison.Ordinal))
        .ToDictionary(name => name[root.Length..].Replace('\\', '/'));

    // Only the entity tag uses it, so it must differ between builds, but need not be a real time.
    private readonly DateTimeOffset _version = DateTimeOffset.FromUnixTimeSeconds(
        (uint)assembly.ManifestModule.ModuleVersionId.GetHashCode()
    );

    public IEnumerable<string> Paths => _resources.Keys;

    public IFileInfo GetFileInfo(string subpath) =>
        _resources.TryGetValue(subpath, out var resource)
            ? new EmbeddedResourceFileInfo(assembly, resource, Path.GetFileName(subpath), _version)
            : new NotFoundFileInfo(subpath);

    /// <summary>The files directly in a folder, without its folders.</summary>
    public IDirectoryContents GetDirectoryContents(string subpath) =>
        new Folder([
            .. _resources.Keys.Where(path => path[..path.LastIndexOf('/')] == subpath.TrimEnd('/')).Select(GetFileInfo),
        ]);

    public IChangeToken Watch(string filter) => NullChangeToken.Singleton;

    private sealed class Folder(IFileInfo[] files) : ReadOnlyCollection<IFileInfo>(files), IDirectoryContents
    {
        public bool Exists => Count > 0;
    }
}
