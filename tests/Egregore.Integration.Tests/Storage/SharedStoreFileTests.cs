using Egregore.Server.Core.Shared;
using Egregore.Server.Internal;
using Egregore.Server.Sqlite;
using Egregore.Server.Tests.Support;

namespace Egregore.Server.Tests;

/// <summary>The shared tables of one server, in their SQLite file.</summary>
public sealed class SharedStoreFileTests : IDisposable
{
    private readonly TestFolder _folder = new();

    private string Data => Path.Combine(_folder.Path, "data");

    private string Shared => Path.Combine(Data, "shared");

    [Fact]
    public async Task A_damaged_row_fails_its_own_calls_and_a_lost_file_is_not_replaced()
    {
        await using (var first = await TestServer.StartAsync(folder: Data, game: new Armoury()))
            await first.Worlds.CallAsync(Armoury.Calls.Buy(Player(2), "spear"));
        var file = Path.Combine(Shared, SqliteSharedStore.FileName);
        await using (var server = await TestServer.StartAsync(folder: Data, game: new Armoury()))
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
            await server.Worlds.CallAsync(Armoury.Calls.Buy(Player(1), "bow"));
        }

        File.Delete(file);
        Assert.Throws<EgregoreEnvironmentException>(() => WorldBackup.Copy(Data, Data + "-copy"));
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() =>
            TestServer.StartAsync(folder: Data, game: new Armoury())
        );
        Assert.Contains("Restore a backup", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _folder.Dispose();

    private static PeerId Player(ulong number) => new(1, number);
}
