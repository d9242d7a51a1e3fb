using System.Reflection;
using System.Runtime.InteropServices;
using Egregore.Server.Sqlite;
using Egregore.World.Journal;
using Microsoft.Data.Sqlite;

namespace Egregore.Storage.Tests;

/// <summary>What a journal asks of the disk for each group, and what it does if the disk fails to sync.</summary>
public sealed class SyncTests
{
    // From sqlite3.h.
    private const int SyncFull = 3;
    private const int IoErrorFsync = 1_034;

    [Fact]
    public void Each_group_is_synced_through_the_drives_cache()
    {
        using var journal = new Journal();
        using var log = new WatchedLog();
        using var store = journal.Store();
        store.Append(1, [1]);
        log.Watch(store);

        store.Append(2, [2]);
        store.Append(3, [3]);

        // On macOS, this flag selects F_FULLFSYNC.
        Assert.Equal([SyncFull, SyncFull], log.Syncs);
    }

    [Fact]
    public void A_group_whose_sync_has_failed_is_in_doubt_until_the_next_one_replaces_it()
    {
        using var journal = new Journal();
        using var log = new WatchedLog { Result = IoErrorFsync };
        using (var store = journal.Store())
        {
            store.Append(1, [1]);
            log.Watch(store);

            var failure = Assert.Throws<JournalStoreException>(() => store.Append(2, [0xBA, 0xD]));

            Assert.Equal((true, false), (failure.MayBeStored, failure.Damaged));
            store.Append(2, [2]);
            store.Append(3, [3]);
        }

        using var reopened = journal.Store();
        Assert.Equal(
            [
                [1],
                [2],
                [3],
            ],
            reopened.ReadGroups(1).Select(group => group.Bytes.ToArray())
        );
    }

    /// <summary>Replaces <c>xSync</c> in one open write-ahead log. Dispose of its store first.</summary>
    private sealed class WatchedLog : IDisposable
    {
        private const int JournalPointer = 28;
        private const int MethodCount = 19;
        private const int SyncIndex = 5;

        private readonly nint _methods = Marshal.AllocHGlobal(MethodCount * nint.Size);
        private readonly Sync _sync;

        public WatchedLog() =>
            _sync = (_, flags) =>
            {
                Syncs.Add(flags);
                return Result;
            };

        private delegate int Sync(nint file, int flags);

        /// <summary>SQLite's result code for each sync.</summary>
        public int Result { get; init; }

        public List<int> Syncs { get; } = [];

        public void Watch(SqliteJournalStore store)
        {
            var connection = (SqliteConnection)ConnectionOf(ConnectionOf(store));
            Assert.Equal(0, FileControl(connection.Handle!, schema: 0, JournalPointer, out var file));
            var methods = new nint[MethodCount];
            Marshal.Copy(Marshal.ReadIntPtr(file), methods, 0, MethodCount);
            methods[SyncIndex] = Marshal.GetFunctionPointerForDelegate(_sync);
            Marshal.Copy(methods, 0, _methods, MethodCount);
            Marshal.WriteIntPtr(file, _methods);
        }

        public void Dispose() => Marshal.FreeHGlobal(_methods);

        private static object ConnectionOf(object owner) =>
            owner.GetType().GetField("_connection", BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(owner)!;

        [DllImport("e_sqlite3", EntryPoint = "sqlite3_file_control")]
        private static extern int FileControl(SafeHandle database, nint schema, int operation, out nint file);
    }
}
