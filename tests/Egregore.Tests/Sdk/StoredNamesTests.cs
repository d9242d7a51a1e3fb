namespace Egregore.Tests;

/// <summary>Players' names are stored after they leave.</summary>
public sealed class StoredNamesTests
{
    [Fact]
    public void The_last_thousand_are_kept()
    {
        var run = new GameRun(new CoinRush());
        for (var i = 0; i <= StoredNames.NamesMax; i++)
            StoredNames.Store(run.Transactor, new PeerId(1, (ulong)i), $"player {i}", i);
        StoredNames.Store(run.Transactor, new PeerId(1, 1), "Ada", 5_000);
        StoredNames.Store(run.Transactor, new PeerId(2, 0), "Bob", 6_000);

        var names = run.Db.Table<KeptName, string>();
        Assert.Equal(StoredNames.NamesMax, names.Count);
        Assert.Null(names.Find(new PeerId(1, 0).ToString()));
        Assert.Equal("Ada", names.Find(new PeerId(1, 1).ToString())!.Name);
        Assert.Null(names.Find(new PeerId(1, 2).ToString()));
        Assert.Equal("Bob", names.Find(new PeerId(2, 0).ToString())!.Name);
    }
}
