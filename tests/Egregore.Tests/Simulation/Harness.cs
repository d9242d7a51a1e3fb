using Egregore.Protocol;
using Egregore.World.Client;
using Egregore.World.Journal;
using Egregore.World.Tests.One;

namespace Egregore.World.Tests;

/// <summary>A store in memory that can be damaged and can refuse writes.</summary>
public sealed class MemoryStore : IJournalStore
{
    public SortedDictionary<ulong, byte[]> Groups { get; private set; } = [];

    public SortedDictionary<ulong, List<byte[]>> Parts { get; private set; } = [];

    public SortedSet<ulong> Complete { get; private set; } = [];

    public int Asides { get; private set; }

    public void Append(ulong group, ReadOnlySpan<byte> bytes) => Groups[group] = bytes.ToArray();

    public IEnumerable<StoredGroup> ReadGroups(ulong from) =>
        Groups.Where(group => group.Key >= from).Select(group => new StoredGroup(group.Key, group.Value));

    public void WriteSnapshotPart(ulong snapshot, int part, ReadOnlySpan<byte> bytes)
    {
        if (part == 0)
        {
            Parts[snapshot] = [];
        }
        Parts[snapshot].Add(bytes.ToArray());
    }

    public void CompleteSnapshot(ulong snapshot, ulong keepGroupsFrom, ulong keepSnapshotsFrom)
    {
        Complete.Add(snapshot);
        Complete.RemoveWhere(number => number < keepSnapshotsFrom);
        foreach (var number in Groups.Keys.Where(number => number < keepGroupsFrom).ToArray())
        {
            Groups.Remove(number);
        }
    }

    public IReadOnlyList<ulong> Snapshots() => [.. Complete.Reverse()];

    public IEnumerable<ReadOnlyMemory<byte>> ReadSnapshot(ulong snapshot) =>
        Parts[snapshot].Select(part => (ReadOnlyMemory<byte>)part);

    public string SetAside()
    {
        Asides++;
        Groups = [];
        Parts = [];
        Complete = [];
        return $"aside {Asides}";
    }

    public MemoryStore Copy()
    {
        var copy = new MemoryStore();
        foreach ((var number, var bytes) in Groups)
        {
            copy.Groups[number] = [.. bytes];
        }
        foreach ((var number, var parts) in Parts)
        {
            copy.Parts[number] = [.. parts.Select(part => part.ToArray())];
        }
        copy.Complete.UnionWith(Complete);
        return copy;
    }

    public void Dispose() { }
}

/// <summary>Records the server's messages, and forwards them to any attached caches.</summary>
public sealed class Output : ITransactorOutput
{
    public List<(ulong Session, Kind Kind, byte[] Payload)> Sent { get; } = [];

    public Dictionary<ulong, ClientCache> Caches { get; } = [];

    public List<Exception> Failures { get; } = [];

    public bool IsRecording { get; set; } = true;

    public IEnumerable<CallResult> Results =>
        Sent.Where(message => message.Kind == Kind.CallResult)
            .Select(message =>
            {
                Assert.Equal(VerifyError.None, CallResult.TryRead(message.Payload, out var result));
                return result!;
            });

    public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (IsRecording)
        {
            Sent.Add((session, kind, payload.ToArray()));
        }
        if (Caches.TryGetValue(session, out var cache) && kind is Kind.Delta or Kind.CallResult)
        {
            Assert.Equal(RefusalCode.None, cache!.Receive(kind, payload));
        }
    }

    public void ReducerFailed(string reducer, Exception exception) => Failures.Add(exception);
}

/// <summary>A server with its journal in memory.</summary>
public sealed class World
{
    public World(TransactorOptions? options = null, MemoryStore? store = null, IMotion? motion = null)
    {
        Game = new TestGame { Motion = motion };
        Definition = Game.Build();
        Store = store ?? new MemoryStore();
        Options = options ?? new TransactorOptions();
        Recovered = WorldRecovery.Open(Definition, Store, Output, Options);
        Transactor = Recovered.Transactor;
    }

    public TestGame Game { get; }

    public WorldDefinition Definition { get; }

    public MemoryStore Store { get; }

    public TransactorOptions Options { get; }

    public Output Output { get; } = new();

    public RecoveredWorld Recovered { get; }

    public Transactor Transactor { get; }

    public long Now { get; set; } = 1_000_000;

    public ulong Open(ulong peer, ulong session = 0) =>
        Transactor.Sessions.Open(new PeerId(1, peer), session, Now).Session;

    public void Call<TArgs>(ulong session, uint request, string reducer, TArgs arguments)
        where TArgs : class, IFlatTable<TArgs> =>
        Transactor.Calls.Submit(
            session,
            new CallRequest
            {
                Request = request,
                Reducer = reducer,
                Arguments = arguments.ToArray(),
            }.ToArray(),
            Now
        );

    /// <summary>Opens or resumes a session on a new connection, whose messages go to a cache.</summary>
    public ulong Connect(ulong peer, ulong session, ClientCache cache)
    {
        var opening = Transactor.Sessions.Open(new PeerId(1, peer), session, Now);
        Assert.Equal(RefusalCode.None, opening.Code);
        Output.Caches[opening.Session] = cache;
        cache.Connected(opening.SameSession);
        return opening.Session;
    }

    /// <summary>Persists everything.</summary>
    public void Persist()
    {
        while (Transactor.Journal.TakeGroup() is { } group)
        {
            Store.Append(group.Number, group.Bytes.Span);
            Transactor.Journal.Persisted(group);
        }
    }

    public void Settle()
    {
        Persist();
        Transactor.Replicator.Flush();
    }

    public CallResult Result(uint request) => Output.Results.Last(result => result.Request == request);

    public static PutItem Item(ulong id, int count, byte fail = 0) =>
        new()
        {
            Id = id,
            Owner = id % 5,
            Count = count,
            Name = $"item {id}",
            Fail = fail,
        };

    /// <summary>Opens the same journal again, as after a crash.</summary>
    public World Restart() => new(Options, Store, Game.Motion) { Now = Now };
}
