using Egregore.World.Journal;

namespace Egregore.Server.Core.Lifecycle;

/// <summary>
/// The rooms of a single process. It indexes their records in memory, and a derived class stores them.
/// </summary>
internal abstract class LocalRoomStore(AuthorityOptions options) : IRoomStore
{
    private static readonly Comparer<(long AtMs, string Name)> ByTime = Comparer<(long AtMs, string Name)>.Create(
        static (x, y) => x.AtMs != y.AtMs ? x.AtMs.CompareTo(y.AtMs) : string.CompareOrdinal(x.Name, y.Name)
    );

    private readonly Lock _gate = new();
    private readonly Dictionary<string, StoredRoom> _rooms = new(StringComparer.Ordinal);
    private readonly HashSet<string> _unopened = new(StringComparer.Ordinal);
    private readonly SortedSet<(long AtMs, string Name)> _due = new(ByTime);
    private readonly SortedSet<string> _troubled = new(StringComparer.Ordinal);
    private readonly Dictionary<PeerId, int> _created = [];
    private readonly Dictionary<string, int> _origins = new(StringComparer.Ordinal);
    private long _count;

    public long CountPerNode => Volatile.Read(ref _count);

    public IReadOnlyList<StoredRoom> Troubled
    {
        get
        {
            lock (_gate)
                return [.. _troubled.Take(IRoomStore.TroubledMax).Select(name => _rooms[name])];
        }
    }

    /// <summary>When the next room that sleeps is due; null if none is.</summary>
    public long? NextDueMs(IReadOnlySet<string> running)
    {
        lock (_gate)
            return _due.Where(one => !running.Contains(one.Name)).Select(one => (long?)one.AtMs).FirstOrDefault();
    }

    public int CountOf(PeerId creator)
    {
        lock (_gate)
            return _created.GetValueOrDefault(creator);
    }

    public int CountOfOrigin(string origin)
    {
        lock (_gate)
            return _origins.GetValueOrDefault(origin);
    }

    public StoredRoom? Find(string name)
    {
        lock (_gate)
        {
            if (_rooms.TryGetValue(name, out var known))
                return known;
            if (Read(name) is not { } room)
                return null;
            Index(name, RoomPolicy.AtStart(room, options));
            return _rooms[name];
        }
    }

    public void Add(StoredRoom room)
    {
        lock (_gate)
        {
            if (Find(room.Name) is not null)
                return;
            Index(room.Name, room);
            _unopened.Add(room.Name);
        }
    }

    public IJournalStore OpenJournal(string name)
    {
        StoredRoom room;
        lock (_gate)
        {
            room = Find(name) ?? new StoredRoom(name, "");
            _unopened.Remove(name);
        }

        return Open(room);
    }

    public void Put(StoredRoom room)
    {
        // First, so that the console shows a problem that cannot be written.
        lock (_gate)
        {
            Index(room.Name, room);
            _unopened.Remove(room.Name);
        }

        Write(room);
    }

    public void Delete(string name, IJournalStore journal)
    {
        lock (_gate)
        {
            Erase(name);
            Index(name, room: null);
        }
    }

    public IReadOnlyList<string> TakeDue(long dueMs, long retryMs, int countMax, IReadOnlySet<string> running)
    {
        lock (_gate)
        {
            List<string> taken = [];
            List<string> unused = [];
            foreach (var (_, name) in _due.TakeWhile(one => one.AtMs <= dueMs && taken.Count < countMax))
            {
                if (!running.Contains(name))
                    (_unopened.Remove(name) ? unused : taken).Add(name);
            }

            foreach (var name in unused)
                Index(name, room: null);
            foreach (var name in taken)
                Index(name, _rooms[name] with { DueMs = retryMs });
            return taken;
        }
    }

    /// <summary>The record that an earlier run has stored; null if there is no such room.</summary>
    protected abstract StoredRoom? Read(string name);

    protected abstract void Write(StoredRoom room);

    protected abstract IJournalStore Open(StoredRoom room);

    /// <summary>Deletes a room's record and journal, as one step.</summary>
    protected abstract void Erase(string name);

    private void Index(string name, StoredRoom? room)
    {
        if (_rooms.Remove(name, out var old))
        {
            Count(old, -1);
            _due.Remove((old.DueMs ?? 0, name));
            _troubled.Remove(name);
        }

        if (room is null)
            return;
        _rooms[name] = room;
        Count(room, 1);
        if (room.DueMs is { } dueMs)
            _due.Add((dueMs, name));
        if (room.Problem is not null)
            _troubled.Add(name);
    }

    private void Count(StoredRoom room, int change)
    {
        _count += RoomNames.IsZone(room.Name) ? 0 : change;
        Add(_created, room.Creator);
        Add(_origins, room.Origin);

        void Add<TKey>(Dictionary<TKey, int> counts, TKey key)
            where TKey : notnull
        {
            counts[key] = counts.GetValueOrDefault(key) + change;
            if (counts[key] == 0)
                counts.Remove(key);
        }
    }
}
