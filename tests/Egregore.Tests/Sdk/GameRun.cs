using Egregore.Internal;
using Egregore.Protocol;
using Egregore.World;
using Egregore.World.Journal;

namespace Egregore.Tests;

/// <summary>Runs a game on a minimal server, where players join, call reducers and get results.</summary>
internal sealed class GameRun : ITransactorOutput
{
    private readonly Dictionary<PeerId, ulong> _sessions = [];
    private readonly List<CallResult> _results = [];
    private readonly IJournalStore? _store;
    private uint _request;

    /// <param name="game">The game to run.</param>
    /// <param name="store">Stores the world; null for no persistence.</param>
    public GameRun(Game game, IJournalStore? store = null)
    {
        _store = store;
        var world = WorldDefinition.Of(game);
        Transactor = store is null
            ? new Transactor(world, new TransactorOptions(), this)
            : WorldRecovery.Open(world, store, this).Transactor;
    }

    public Transactor Transactor { get; }

    public long Now { get; private set; } = 1_000_000;

    public Database Db => Transactor.Db;

    public List<Exception> Failures { get; } = [];

    /// <summary>Rejections of calls that had no sender to notify.</summary>
    public List<string> Rejections { get; } = [];

    public void Join(PeerId player)
    {
        _sessions[player] = Transactor.Sessions.Open(player, 0, Now).Session;
        Persist();
    }

    public void Leave(PeerId player)
    {
        Transactor.Sessions.End(_sessions[player], Now);
        Persist();
    }

    /// <summary>Sets a player's motion state, as the server does when it simulates movement.</summary>
    public void Move(PeerId player, ReadOnlySpan<byte> state) =>
        Transactor.Simulation.Avatars.Set(player, state.ToArray());

    /// <summary>Calls a reducer, and returns the reason for its rejection, or an empty string.</summary>
    public string Call(PeerId player, ReducerCall call)
    {
        var request = new CallRequest
        {
            Request = ++_request,
            Reducer = call.Reducer,
            Arguments = call.Arguments,
        };
        Transactor.Calls.Submit(_sessions[player], request.ToArray(), Now);
        Persist();
        var result = Assert.Single(_results);
        _results.Clear();
        Assert.Equal(_request, result.Request);
        return result.Text;
    }

    public void TakeSnapshot()
    {
        Transactor.Journal.RequestSnapshot();
        Transactor.Journal.TakeSnapshot()!.WriteAll(_store!);
    }

    /// <summary>Advances time, and runs the scheduled calls.</summary>
    public void Wait(long ms)
    {
        Now += ms;
        Transactor.Tick(Now);
        Persist();
    }

    void ITransactorOutput.Send(ulong session, Kind kind, ReadOnlySpan<byte> payload)
    {
        if (kind == Kind.CallResult)
        {
            Assert.Equal(VerifyError.None, CallResult.TryRead(payload, out var result));
            _results.Add(result!);
        }
    }

    void ITransactorOutput.ReducerFailed(string reducer, Exception exception) => Failures.Add(exception);

    void ITransactorOutput.ReducerRejected(string reducer, string reason) => Rejections.Add($"{reducer}: {reason}");

    private void Persist()
    {
        if (Transactor.Journal.TakeGroup() is { } group)
        {
            _store?.Append(group.Number, group.Bytes.Span);
            Transactor.Journal.Persisted(group);
        }
        Assert.Empty(Failures);
    }
}
