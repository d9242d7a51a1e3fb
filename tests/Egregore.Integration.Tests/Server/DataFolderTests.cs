using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Server.Tests;

/// <summary>Protects the stored data from failed starts, full disks and other users of the machine.</summary>
public sealed class DataFolderTests
{
    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task Other_users_can_read_neither_rows_nor_room_codes()
    {
        using var folder = new TestFolder();
        var data = Path.Combine(folder.Path, "data");
        await using var server = await TestServer.StartAsync(folder: data, game: new MarkGame());
        await using var ada = await TestClient.JoinAsync(server, path: "/ws/blue");
        Assert.All(["", "rooms", "rooms/blue", "world.db", "world.db-wal", "rooms/blue/world.db"], name =>
            Assert.Equal(0, (int)File.GetUnixFileMode(Path.Combine(data, name)) & 0b111_111)
        );
    }

    [Theory]
    [InlineData("port")]
    [InlineData("certificate")]
    [InlineData("keys")]
    public async Task A_version_that_fails_to_start_has_not_migrated_the_data(string wrong)
    {
        using var folder = new TestFolder();
        await (await TestServer.StartAsync(folder: folder.Path, game: new MarkGame())).DisposeAsync();
        var journal = Path.Combine(folder.Path, "world.db");
        var before = File.ReadAllBytes(journal);
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var missing = Path.Combine(folder.Path, "missing");

        await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
            TestServer.StartAsync(
                options =>
                    wrong switch
                    {
                        "port" => options with { Url = $"http://{other.LocalEndpoint}" },
                        "certificate" => options with { Url = "https://127.0.0.1:0", CertificateFile = missing },
                        _ => options with { ApiKeysFile = missing },
                    },
                folder.Path,
                game: new NextVersion()
            )
        );
        Assert.Equal(before, File.ReadAllBytes(journal));
    }

    [Fact]
    public async Task A_join_that_cannot_be_stored_is_refused_and_the_next_one_works()
    {
        using var folder = new TestFolder();
        using var disk = new Disk(new SqliteJournalStore(Path.Combine(folder.Path, "world.db")));
        await using var server = await TestServer.StartAsync(game: new MarkGame(), store: disk);
        await using var ada = await TestClient.JoinAsync(server);
        await ada.MarkAsync(1, "kept");
        disk.IsFull = true;
        await using (var bob = await TestClient.JoinAsync(server))
            Assert.Equal(RefusalCode.StorageUnavailable, (await bob.ReceiveUntilClosedAsync()).Code);

        disk.IsFull = false;
        await ada.MarkAsync(2, "kept too");
        await using var eve = await TestClient.JoinAsync(server);
        Assert.Equal(["kept", "kept too"], await eve.MarksAsync());
    }

    private sealed class NextVersion : Game
    {
        protected override void Register(WorldBuilder world) => world.Table<Mark, uint>("notes", mark => mark.Id);
    }

    private sealed class Disk(IJournalStore store) : IJournalStore
    {
        public bool IsFull { get; set; }

        public void Append(ulong group, ReadOnlySpan<byte> bytes) =>
            store.Append(IsFull ? throw new JournalStoreException("no space left") : group, bytes);

        public IEnumerable<StoredGroup> ReadGroups(ulong from) => store.ReadGroups(from);

        public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes) =>
            store.WriteSnapshotPart(snapshot, part, bytes);

        public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom) =>
            store.CompleteSnapshot(snapshot, keepGroupsFrom, keepSnapshotsFrom);

        public IReadOnlyList<ulong> Snapshots() => store.Snapshots();

        public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) => store.ReadSnapshot(snapshot);

        public string SetAside() => store.SetAside();

        public void Dispose() => store.Dispose();
    }
}
