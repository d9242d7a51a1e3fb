using Egregore.Authority.Shared;
using Egregore.Server.Tests.Support;
using Egregore.Storage.Sqlite;
using Egregore.Tests;

namespace Egregore.Server.Tests;

/// <summary>The shared tables of one server, in their SQLite file.</summary>
public sealed class SharedStoreFileTests : IDisposable
{
    private readonly TestFolder _folder = new();

    /// <summary>
    /// Players 3, 1 and 2 have bought an item, and the server was killed before the last receipt was stored.
    /// </summary>
    public SharedStoreFileTests()
    {
        Directory.CreateDirectory(Shared);
        foreach (var file in (string[])["world.db", "shared/world.db"])
            File.Copy(Path.Combine(AppContext.BaseDirectory, "Storage/old-shared", file), Path.Combine(Data, file));
    }

    private string Data => Path.Combine(_folder.Path, "data");

    private string Shared => Path.Combine(Data, "shared");

    [Fact]
    public async Task The_journal_of_an_earlier_version_is_imported_with_its_ties_keys_and_pending_records()
    {
        await (await TestServer.StartAsync(folder: Data, game: new OldBank())).DisposeAsync();
        Assert.Empty(Directory.GetFiles(Shared, "world.db*"));

        await using var server = await TestServer.StartAsync(folder: Data, game: new OldBank());
        await server.Worlds.CallAsync(OldBank.Calls.Buy(Player(0), "bow"));
        Assert.Equal([1, 2, 3, 4], (await server.Worlds.RowsAsync<OldBank.Receipt>()).Select(one => one.Item));
        Assert.Equal(["axe", "bow", "spear"], (await server.Worlds.RowsAsync<OldBank.Price>()).Select(one => one.Kind));
        Assert.Equal(
            [new OldBank.Item(3, Player(2), "spear")],
            (await server.Worlds.ExportAccountAsync(Player(2)))["items"]
        );
        var top = server.Worlds.ReadShared(db => db.Table<OldBank.Purse, PeerId>().RankedBy("gold", "").Top(5));
        Assert.Equal([(1, 3ul), (1, 1ul), (1, 2ul), (1, 0ul)], top.Select(one => (one.Rank, one.Row.Player.Low)));
    }

    [Fact]
    public async Task A_damaged_row_fails_its_own_calls_and_a_lost_file_is_not_replaced()
    {
        await (await TestServer.StartAsync(folder: Data, game: new OldBank())).DisposeAsync();
        var file = Path.Combine(Shared, SqliteSharedStore.FileName);
        await using (var server = await TestServer.StartAsync(folder: Data, game: new OldBank()))
        {
            // The item of player 2, after the start has checked the schema.
            using (var store = new SqliteSharedStore(Shared))
            {
                var reply = store.Exchange(new([EntryKeys.Under("T"u8.ToArray())]));
                var item = reply
                    .Entries[0]
                    .Single(entry =>
                        entry.Value.AsSpan().IndexOf("spear"u8) >= 0 && !entry.Key.AsSpan().EndsWith("spear"u8)
                    );
                item.Value![^1] ^= 1;
                store.Rewind(new SharedCut(reply.Position, [item], []));
            }

            var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
                server.Worlds.ExportAccountAsync(Player(2))
            );
            Assert.Contains("is damaged", error.Message, StringComparison.Ordinal);
            await server.Worlds.CallAsync(OldBank.Calls.Buy(Player(1), "bow"));
        }

        File.Delete(file);
        Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(Data, Data + "-copy"));
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() =>
            TestServer.StartAsync(folder: Data, game: new OldBank())
        );
        Assert.Contains("Restore a backup", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static PeerId Player(ulong number) => new(1, number);
}
