using System.Data.Common;
using Egregore.Protocol;
using Egregore.Server.Core.Lifecycle;
using Egregore.Server.Hosting;
using Egregore.Server.Nodes;
using Egregore.Server.Operations;
using Egregore.Server.Rooms;

namespace Egregore.Server;

/// <summary>
/// Calls reducers and reads rows from application code, such as a route's handler. Get it by dependency injection.
/// Thread-safe.
/// </summary>
/// <remarks>
/// A room that sleeps is woken. A call creates a named room that does not exist, but a read does not. In a cluster,
/// calls and saves reach every node; reads and <see cref="CreateRoomAsync"/> only the worlds that run on this one.
/// </remarks>
public sealed partial class EgregoreWorlds
{
    private readonly WorldCalls _calls;
    private readonly SharedTablesService _shared;
    private readonly RoomSaves _saves;
    private readonly PlayerDirectory _players;

    // Resolved late, because modules need the worlds.
    private readonly Func<IEnumerable<Seams.IPlayerData>> _playerData;

    internal EgregoreWorlds(
        WorldCalls calls,
        SharedTablesService shared,
        RoomSaves saves,
        PlayerDirectory players,
        Func<IEnumerable<Seams.IPlayerData>> playerData
    )
    {
        _calls = calls;
        _shared = shared;
        _saves = saves;
        _players = players;
        _playerData = playerData;
    }

    /// <summary>
    /// Runs a reducer as the server, and completes when its transaction is durable. <c>ctx.Sender</c> identifies no
    /// player, and internal reducers are allowed.
    /// </summary>
    /// <param name="call">As in <c>MyGame.Calls.Grant(player, 10)</c>.</param>
    /// <param name="room">The name or code of a room; null for the main world.</param>
    /// <exception cref="ReducerRejectedException">The reducer rejected the call, and nothing changed.</exception>
    /// <exception cref="RoomNotFoundException">There is no such room, and none can be created by that name.</exception>
    /// <exception cref="InvalidOperationException">
    /// The world is unavailable or overloaded, the reducer is unknown or threw, or the journal could not store it.
    /// After <c>StorageUnavailable</c>, the call may have run.
    /// </exception>
    /// <exception cref="TimeoutException">The world or its node gave no answer. The call may have run.</exception>
    public Task CallAsync(ReducerCall call, string? room = null) => RunAsync(call, room);

    /// <summary>Runs a reducer as the server, and returns its value when the transaction is durable.</summary>
    /// <param name="call">As in <c>MyGame.Calls.Draw()</c>.</param>
    /// <param name="room">The name or code of a room; null for the main world.</param>
    /// <exception cref="ReducerRejectedException">The reducer rejected the call, and nothing changed.</exception>
    /// <exception cref="RoomNotFoundException">There is no such room, and none can be created by that name.</exception>
    /// <exception cref="InvalidOperationException">
    /// The world is unavailable or overloaded, the reducer is unknown or threw, or the journal could not store it.
    /// After <c>StorageUnavailable</c>, the call may have run.
    /// </exception>
    /// <exception cref="TimeoutException">The world or its node gave no answer. The call may have run.</exception>
    public async Task<TValue> CallAsync<TValue>(ReducerCall<TValue> call, string? room = null) =>
        call.Read(await RunAsync(call, room));

    /// <summary>
    /// Creates a room with options, and completes when the transaction of the game's <c>OnCreate</c> is durable.
    /// </summary>
    /// <param name="room">The room's name.</param>
    /// <param name="options">The record that the game's <c>OnCreate</c> takes.</param>
    /// <returns>False if the room had been created before, so that the options were not used.</returns>
    /// <exception cref="ArgumentException">The game's <c>OnCreate</c> takes no such record.</exception>
    /// <inheritdoc cref="CallAsync(ReducerCall, string)" path="/exception"/>
    public async Task<bool> CreateRoomAsync(string room, object options)
    {
        var world = _calls.Find(room, writes: true);
        var bytes = world.Game.EncodeOptions(options);
        var outcome = await CallOutcomes.AwaitAsync(done => world.Requests.Create(bytes, done));
        return Accepted("OnCreate", outcome).Transaction != 0;
    }

    /// <summary>The public rooms of this node that have players, as the room list shows them.</summary>
    public IReadOnlyList<RoomInfo> ListRooms() => _calls.Rooms.Listed();

    /// <summary>Saves a room, on any node, as a plain file. It has all hidden and private rows.</summary>
    /// <param name="room">The name or code of a room.</param>
    /// <param name="cancellationToken">Cancels the wait for a cluster.</param>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    /// <exception cref="InvalidOperationException">It is unavailable, or exceeds <c>SaveFileBytesMax</c>.</exception>
    public Task<byte[]> SaveRoomAsync(string room, CancellationToken cancellationToken = default) =>
        _saves.SaveAsync(room, cancellationToken);

    /// <summary>
    /// Starts a private room from a save, and returns its code when the game's <c>OnLoad</c> is durable.
    /// </summary>
    /// <param name="file">
    /// A plain file, which is trusted, or a sealed one. Never pass on what a player has sent.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for a cluster.</param>
    /// <exception cref="InvalidDataException">It is damaged, or this game or version cannot read it.</exception>
    /// <exception cref="ReducerRejectedException"><c>OnLoad</c> has rejected it.</exception>
    /// <exception cref="InvalidOperationException">No room can be opened, or <c>OnLoad</c> threw.</exception>
    public async Task<string> LoadRoomAsync(ReadOnlyMemory<byte> file, CancellationToken cancellationToken = default) =>
        await _saves.LoadAsync(file.Span, StoredRoom.ServerAddress, cancellationToken);

    private async Task<ReadOnlyMemory<byte>> RunAsync(ReducerCall call, string? room)
    {
        try
        {
            return Accepted(call.Reducer, await _calls.CallAsync(call, room, creates: true)).Value;
        }
        catch (Exception e) when (e is EgregoreEnvironmentException or DbException or TimeoutException)
        {
            throw new TimeoutException($"The call of {call.Reducer} got no answer, and may have run: {e.Message}", e);
        }
    }

    private static CallOutcome Accepted(string reducer, CallOutcome outcome)
    {
        if (outcome.Code == RefusalCode.Rejected)
            throw new ReducerRejectedException(outcome.Text);
        if (outcome.Code != RefusalCode.None)
            throw new InvalidOperationException($"The call of {reducer} failed ({outcome.Code}): {outcome.Text}");
        return outcome;
    }

    /// <summary>
    /// Returns all rows of a table, private ones too, in the order of their keys. For an account-scoped or game-scoped
    /// table, these are the rows of all players.
    /// </summary>
    /// <param name="room">The name or code of a room; null for the main world.</param>
    /// <exception cref="ArgumentException">The game has no table of such rows.</exception>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    /// <exception cref="InvalidOperationException">The world is unavailable.</exception>
    /// <exception cref="TimeoutException">The world has stopped, is overloaded or is stuck.</exception>
    public Task<IReadOnlyList<TRow>> RowsAsync<TRow>(string? room = null)
        where TRow : class, IFlatTable<TRow> =>
        _shared.Data is { } shared && shared.Has<TRow>()
            ? OffThreadAsync(() => shared.Read(db => db.Rows<TRow>()))
            : ReadAsync(db => db.Rows<TRow>(), room);

    /// <summary>
    /// Runs a function on the world's thread, between two transactions. It sees transactions that are not durable yet.
    /// In a shared table, it sees only the rows that the world's players can receive.
    /// </summary>
    /// <param name="read">Must be short and write nothing. It may return rows, but not tables or lazy queries.</param>
    /// <param name="room">The name or code of a room; null for the main world.</param>
    /// <exception cref="RoomNotFoundException">There is no such room.</exception>
    /// <exception cref="InvalidOperationException">The world is unavailable.</exception>
    /// <exception cref="TimeoutException">The world has stopped, is overloaded or is stuck.</exception>
    public async Task<T> ReadAsync<T>(Func<Database, T> read, string? room = null) =>
        await _calls.Find(room, writes: false).ReadAsync(transactor => read(transactor.Db));

    /// <summary>Runs a short function on the shared tables. It blocks while their rows are loaded.</summary>
    /// <param name="read">
    /// Must have no effects, since it may run several times. It may return rows, but not tables or lazy queries.
    /// </param>
    /// <exception cref="InvalidOperationException">The game has no shared tables.</exception>
    public T ReadShared<T>(Func<Database, T> read) =>
        _shared.Data is null
            ? throw new InvalidOperationException("The game has no shared tables.")
            : _shared.Data.Read(read);
}
