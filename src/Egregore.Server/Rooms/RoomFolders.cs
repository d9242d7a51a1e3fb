using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Hosting;
using Egregore.Server.Sqlite;
using Egregore.Server.Takeovers;
using Egregore.World.Journal;

namespace Egregore.Server.Rooms;

/// <summary>The rooms of a single server: a folder for each, with its journal and two small files.</summary>
internal sealed class RoomFolders(ServerOptions options, TimeProvider time, Succession? succession = null)
    : LocalRoomStore(options)
{
    /// <summary>
    /// Holds a <see cref="State"/>. If it is missing or torn, the room counts as one that was running.
    /// </summary>
    public const string StateFile = "room.json";

    /// <summary>Holds <see cref="StoredRoom.Origin"/>. In folders of 0.1.0, it has the creator's address.</summary>
    private const string OriginFile = "creator";

    private readonly ServerOptions _options = options;
    private readonly EndedRoomFolders _ended = new(options.DataFolder);

    /// <summary>The folder that contains all rooms.</summary>
    public string Root => Path.Combine(_options.DataFolder, "rooms");

    /// <summary>The names of all rooms that have a folder, or should have one.</summary>
    public IEnumerable<string> Names =>
        (Directory.Exists(Root) ? new DirectoryInfo(Root).EnumerateDirectories() : [])
            .Select(folder => folder.Name)
            .Union(EndMark.RoomsIn(_options.DataFolder));

    public string FolderOf(string name) => Path.Combine(Root, name);

    /// <summary>Reads the record in a room's folder.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static StoredRoom ReadFolder(string folder)
    {
        var room = new StoredRoom(Path.GetFileName(folder), TextOf(Path.Combine(folder, OriginFile)));
        try
        {
            return JsonSerializer.Deserialize<State>(TextOf(Path.Combine(folder, StateFile)))?.Fill(room) ?? room;
        }
        catch (JsonException)
        {
            return room;
        }

        static string TextOf(string file) => File.Exists(file) ? File.ReadAllText(file) : "";
    }

    // The version that this server has taken over from may still change the room.
    protected override StoredRoom? Read(string name) =>
        RoomNames.IsName(name) && succession?.Running(name) is null
            ? Translated(() => Exists(name) ? WithoutAddress(ReadFolder(FolderOf(name))) : null)
            : null;

    protected override void Write(StoredRoom room) =>
        WriteFile(room, StateFile, JsonSerializer.SerializeToUtf8Bytes(State.Of(room)), syncs: room.IdleSinceMs == 0);

    protected override IJournalStore Open(StoredRoom room)
    {
        Translated(() => Prepare(room));
        return WorldStorage.OpenStore(_options, time, room.Name);
    }

    protected override void Erase(string name) =>
        Translated(() =>
        {
            // An empty mark fits both a folder and none, whenever the server is killed.
            var mark = new EndMark(_options.DataFolder, name);
            mark.Reset();
            _ended.Add(FolderOf(name), time.GetUtcNow().ToUnixTimeMilliseconds());
            mark.Delete();
            return name;
        });

    private static T Translated<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new JournalStoreException($"a room's folder cannot be used: {e.Message}", e);
        }
    }

    private static void Overwrite(string path, byte[] bytes, bool syncs)
    {
        // In place, so that it needs no space on a full disk, and no sync of the folder.
        using var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, 0);
        file.Write(bytes);
        file.SetLength(bytes.Length);
        file.Flush(flushToDisk: syncs);
    }

    private StoredRoom WithoutAddress(StoredRoom room)
    {
        var origin = RoomOrigin.Of(room.Origin);
        if (origin != room.Origin)
            Overwrite(Path.Combine(FolderOf(room.Name), OriginFile), Encoding.UTF8.GetBytes(origin), syncs: false);
        return room with { Origin = origin };
    }

    /// <summary>A room whose folder is lost still exists, so that it is reported, and does not begin anew.</summary>
    private bool Exists(string name) =>
        Directory.Exists(FolderOf(name)) || new EndMark(_options.DataFolder, name).Read() > 0;

    private void WriteFile(StoredRoom room, string file, byte[] bytes, bool syncs) =>
        Translated(() =>
        {
            var path = Path.Combine(Prepare(room), file);
            // A new room's file need not survive a crash, since a missing one says the same.
            Overwrite(path, bytes, syncs && File.Exists(path));
            return path;
        });

    /// <summary>Creates a room's folder with its origin, unless it has both.</summary>
    private string Prepare(StoredRoom room)
    {
        var folder = FolderOf(room.Name);
        PrivateFolder.Create(folder);
        var origin = new FileInfo(Path.Combine(folder, OriginFile));
        if (room.Origin.Length > 0 && origin is not { Exists: true, Length: > 0 })
            Overwrite(origin.FullName, Encoding.UTF8.GetBytes(room.Origin), room.Origin == StoredRoom.ServerAddress);
        return folder;
    }

    /// <summary>The rest of a <see cref="StoredRoom"/>. Its names are stored.</summary>
    private sealed record State(
        string Creator,
        [property: JsonRequired] long? DueMs,
        bool HasCalls,
        long IdleSinceMs,
        bool IsUnplayed,
        string? Problem,
        long ProblemSinceMs
    )
    {
        public static State Of(StoredRoom room) =>
            new(
                $"{room.Creator}",
                room.DueMs,
                room.HasCalls,
                room.IdleSinceMs,
                room.IsUnplayed,
                room.Problem,
                room.ProblemSinceMs
            );

        public StoredRoom Fill(StoredRoom room) =>
            room with
            {
                Creator = PeerId.TryParse(Creator, out var creator) ? creator : default,
                DueMs = DueMs,
                HasCalls = HasCalls,
                IdleSinceMs = IdleSinceMs,
                IsUnplayed = IsUnplayed,
                Problem = Problem,
                ProblemSinceMs = ProblemSinceMs,
            };
    }
}
