using Egregore.Client.Core;

namespace Egregore.Client;

/// <summary>The saved state of client modules: one file per module, which each save replaces.</summary>
internal sealed class ModuleStore(string folder)
{
    private const int BytesMax = 64 << 20;

    /// <summary>Why the last write failed, or null if it succeeded.</summary>
    public string? Problem { get; private set; }

    /// <summary>Restores each module, and stores what it saves from now on.</summary>
    /// <exception cref="IOException">The folder or a file cannot be read.</exception>
    public void Attach(ClientCore core, long nowMs)
    {
        Directory.CreateDirectory(folder);
        foreach (var name in core.Modules.Names)
        {
            if (new FileInfo(PathOf(name)) is { Exists: true, Length: <= BytesMax } file)
                core.Modules.Restore(name, File.ReadAllBytes(file.FullName), nowMs);
        }

        core.Modules.Saved += Save;
    }

    private void Save(string name, ReadOnlyMemory<byte> state)
    {
        var path = PathOf(name);
        try
        {
            using (var file = File.Create(path + ".new"))
            {
                file.Write(state.Span);
                file.Flush(flushToDisk: true);
            }

            File.Move(path + ".new", path, overwrite: true);
            Problem = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Problem = $"{path} cannot be written, and is unchanged: {e.Message}";
        }
    }

    private string PathOf(string name) => Path.Combine(folder, Uri.EscapeDataString(name) + ".part");
}
