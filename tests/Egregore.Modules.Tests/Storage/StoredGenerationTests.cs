using Egregore.Protocol;
using Egregore.Server;
using Egregore.Server.Core.Loop;
using Egregore.Server.Core.Shared;
using Egregore.Server.Sqlite;
using Microsoft.Extensions.Logging.Abstractions;
using static Egregore.Storage.Tests.Homestead;

namespace Egregore.Storage.Tests;

/// <summary>
/// <c>shared-2.zip</c> has the shared tables of <see cref="Homestead"/> in their second format. The harvests were
/// cleared, and the entries of their first generation are still there.
/// </summary>
public sealed class StoredGenerationTests
{
    [Fact]
    public void Shared_tables_with_a_cleared_table_open_whole()
    {
        using var stored = new Fixture("shared-2.zip");
        using var shared = Open(stored.Folder);

        Assert.Equal([new(new(1, 7), Sacks: 2), new(new(1, 8), Sacks: 9)], shared.Read(db => db.Rows<Harvest>()));
        var top = shared.Read(db => db.Table<Harvest, PeerId>().RankedBy("sacks", "").Top(5));
        Assert.Equal([8ul, 7ul], top.Select(one => one.Row.Farmer.Low));
        Assert.Equal([new("hoe", 3), new("spade", 5)], shared.Read(db => db.Rows<Price>()));
    }

    private static SharedData Open(string folder) =>
        new(
            new Homestead(),
            new SqliteSharedStore(folder),
            new ServerOptions(),
            TimeProvider.System,
            new VirtualScheduler(new VirtualClock(0), delayMs: 0),
            NullLogger.Instance
        );
}
