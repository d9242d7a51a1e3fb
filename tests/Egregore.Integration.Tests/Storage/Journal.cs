using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Sqlite;
using Egregore.Storage.KillTarget;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Storage.Tests;

/// <summary>A journal file in a temporary folder, which is deleted after the test.</summary>
public sealed class Journal : IDisposable
{
    public Journal(string? folder = null)
    {
        Folder = folder ?? Directory.CreateTempSubdirectory("egregore-journal-").FullName;
        File = Path.Combine(Folder, "world.journal");
        Game = new CounterGame();
        Definition = WorldDefinition.Of(Game);
    }

    public string Folder { get; }

    public string File { get; }

    public CounterGame Game { get; }

    public WorldDefinition Definition { get; }

    public SqliteJournalStore Store(SqliteJournalOptions? options = null) => new(File, options);

    /// <summary>Writes groups of one transaction each.</summary>
    public byte[] Fill(int groups, int noteBytes, bool snapshot = false)
    {
        using var store = Store();
        return Fill(store, groups, noteBytes, snapshot);
    }

    /// <summary>Writes the same groups to any store.</summary>
    public byte[] Fill(IJournalStore store, int groups, int noteBytes, bool snapshot = false)
    {
        var transactor = WorldRecovery.Open(Definition, store, new NullOutput()).Transactor;
        for (var i = 1; i <= groups; i++)
        {
            Add(transactor, (ulong)i, new string('n', noteBytes));
            Persist(transactor, store);
        }
        if (snapshot)
        {
            transactor.Journal.RequestSnapshot();
            transactor.Journal.TakeSnapshot()!.WriteAll(store);
        }
        return transactor.Db.StateHash();
    }

    public static CallOutcome Add(Transactor transactor, ulong id, string note) =>
        transactor.Run(
            "add",
            new Add
            {
                Id = id,
                Amount = id,
                Note = note,
            },
            default,
            1_000_000
        );

    public static void Persist(Transactor transactor, IJournalStore store)
    {
        while (transactor.Journal.TakeGroup() is { } group)
        {
            store.Append(group.Number, group.Bytes.Span);
            transactor.Journal.Persisted(group);
        }
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}

/// <summary>Discards the transactor's output.</summary>
public sealed class NullOutput : ITransactorOutput
{
    public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

    public void ReducerFailed(string reducer, Exception exception) =>
        throw new InvalidOperationException(reducer, exception);
}
