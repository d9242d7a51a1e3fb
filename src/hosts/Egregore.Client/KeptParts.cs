using Egregore.Peer;

namespace Egregore.Client;

/// <summary>What a game's parts keep between two runs of a program: one file each, replaced whole.</summary>
internal sealed class KeptParts(string folder)
{
    private const int BytesMax = 64 << 20;

    /// <summary>Why the last write failed; null: it did not.</summary>
    public string? Problem { get; private set; }

    /// <summary>Gives each part what it kept, and keeps what it hands over from now on.</summary>
    /// <exception cref="IOException">The folder or a file cannot be read.</exception>
    public void Attach(Participant participant, long nowMs)
    {
        Directory.CreateDirectory(folder);
        foreach (var part in participant.Parts)
        {
            if (new FileInfo(PathOf(part)) is { Exists: true, Length: <= BytesMax } file)
                participant.Restore(part, File.ReadAllBytes(file.FullName), nowMs);
        }

        participant.PartKept += Keep;
    }

    private void Keep(GamePart part, ReadOnlyMemory<byte> state)
    {
        var path = PathOf(part);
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
            Problem = $"{path} cannot be written, and stays as it was: {e.Message}";
        }
    }

    private string PathOf(GamePart part) => Path.Combine(folder, Uri.EscapeDataString(part.Name) + ".part");
}
