using System.IO.Compression;

namespace Egregore.Storage.Tests;

/// <summary>
/// What a release has stored, unpacked into a temporary folder. It must open in every later version, so never write a
/// fixture again: add another for a new format.
/// </summary>
internal sealed class Fixture : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("egregore-stored-");

    public Fixture(string zip) => ZipFile.ExtractToDirectory(PathOf(zip), Folder);

    public string Folder => _folder.FullName;

    public static string PathOf(string name) => Path.Combine(AppContext.BaseDirectory, "Storage", name);

    public void Dispose() => _folder.Delete(recursive: true);
}
