using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace Egregore.Server.Sqlite;

/// <summary>
/// How far a journal or the shared tables have come, in a file outside their own folder. So it still tells when that
/// folder is lost, or replaced by an older copy.
/// </summary>
/// <remarks>
/// Its existence is durable, but not its number: after a power cut that may be too low, which only weakens the check.
/// </remarks>
/// <param name="dataFolder">The server's data folder.</param>
/// <param name="name">A room, a zone, <see cref="Main"/> or <see cref="Shared"/>.</param>
internal sealed class EndMark(string dataFolder, string name)
{
    /// <summary>In the data folder. Without it, as in a sound backup, all journals count as they are.</summary>
    public const string FolderName = "acknowledged";

    public const string Main = "(main)";
    public const string Shared = "(shared)";

    private static readonly Lock Adopting = new();

    public string Location => Path.Combine(Folder, name);

    /// <summary>Whether this data folder has never had such a journal, or has deleted it.</summary>
    public bool IsUnknown => Directory.Exists(Folder) && !File.Exists(Location);

    private string Folder => Path.Combine(dataFolder, FolderName);

    /// <summary>The rooms and zones that have marks in a data folder.</summary>
    public static IEnumerable<string> RoomsIn(string dataFolder) =>
        new DirectoryInfo(Path.Combine(dataFolder, FolderName)) is { Exists: true } folder
            ? folder.EnumerateFiles().Select(file => file.Name).Except([Main, Shared])
            : [];

    /// <summary>A journal's last group, or the position of the shared tables; 0 if that is not known.</summary>
    public ulong Read()
    {
        try
        {
            using var file = Open(FileMode.Open, FileAccess.Read);
            return ReadNumber(file);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return 0;
        }
    }

    /// <summary>Call it before the first write of what it marks.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    public void Create()
    {
        if (File.Exists(Location))
            return;
        Adopt();
        using var file = Open(FileMode.OpenOrCreate, FileAccess.Write);
        RandomAccess.FlushToDisk(file);
    }

    /// <summary>Call it when that number is durable. The file does not stay open, since each room has one.</summary>
    public void Write(ulong end)
    {
        try
        {
            using var file = Open(FileMode.OpenOrCreate, FileAccess.Write);
            WriteNumber(file, end);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // What it counts is stored.
        }
    }

    /// <summary>Forgets the number, so that any journal counts, or none.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    public void Reset()
    {
        Create();
        Open(FileMode.Truncate, FileAccess.Write).Dispose();
    }

    /// <summary>Call it after <see cref="Reset"/>, when the journal is gone.</summary>
    public void Delete() => File.Delete(Location);

    /// <summary>The number in a mark, or in a journal's lock file; 0: none.</summary>
    internal static ulong ReadNumber(SafeFileHandle file)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        return RandomAccess.Read(file, bytes, 0) == bytes.Length ? BinaryPrimitives.ReadUInt64LittleEndian(bytes) : 0;
    }

    internal static void WriteNumber(SafeFileHandle file, ulong number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        try
        {
            RandomAccess.Write(file, bytes, 0);
        }
        catch (IOException)
        {
            // A full disk. What it counts is stored.
        }
    }

    private SafeFileHandle Open(FileMode mode, FileAccess access) =>
        File.OpenHandle(Location, mode, access, FileShare.ReadWrite | FileShare.Delete);

    /// <summary>Creates the folder in one step, with an empty mark for each world that exists.</summary>
    private void Adopt()
    {
        lock (Adopting)
        {
            if (Directory.Exists(Folder))
                return;
            var part = Folder + ".part";
            PrivateFolder.Create(part);
            var rooms = new DirectoryInfo(Path.Combine(dataFolder, "rooms"));
            foreach (var world in (rooms.Exists ? rooms.GetDirectories() : []).Select(room => room.Name).Append(Main))
                File.WriteAllBytes(Path.Combine(part, world), []);
            Directory.Move(part, Folder);
        }
    }
}
