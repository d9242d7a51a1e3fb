namespace Egregore.Server.Tests.Support;

/// <summary>A temporary folder that is deleted on disposal.</summary>
internal sealed class TestFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("egregore-server-").FullName;

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
