using Egregore.Client;
using Egregore.Client.Core;
using Egregore.Protocol;

namespace Egregore.Interop;

/// <summary>Converts a record that is not a row: arguments, a result, an event, room options or a listing.</summary>
internal interface IRecordBinding
{
    /// <summary>Converts a C struct to the game's record.</summary>
    object Read(nint value, nuint size, string name);

    /// <summary>Converts a C struct to a FlatBuffer.</summary>
    byte[] Encode(nint value, nuint size, string name);

    /// <summary>Converts a FlatBuffer to the caller's C struct.</summary>
    void Decode(Arena arena, ReadOnlySpan<byte> bytes, nint value, nuint size, string name);

    /// <summary>Calls a reducer whose result is this record.</summary>
    Task Call(GameClient client, ReducerCall call, LocalSeat? seat);

    /// <summary>The value of a successful <see cref="Call"/>.</summary>
    nint BoxAnswer(Arena arena, Task answer);

    /// <summary>Posts each event of this record type, and each cancellation.</summary>
    void Listen(Session session, int index);

    /// <summary>Fetches the rooms of a game whose listing is this record.</summary>
    CList ListRooms(Arena arena, Uri server);
}

internal sealed class RecordBinding<T, TNative>(Func<Arena, T, TNative> write, Func<TNative, T> read) : IRecordBinding
    where T : class, IFlatTable<T>
    where TNative : unmanaged
{
    public object Read(nint value, nuint size, string name) => read(Boundary.At<TNative>(value, size, name));

    public byte[] Encode(nint value, nuint size, string name) => ((T)Read(value, size, name)).ToArray();

    public void Decode(Arena arena, ReadOnlySpan<byte> bytes, nint value, nuint size, string name) =>
        Boundary.At<TNative>(value, size, name) = T.TryRead(bytes, out var record) is var error and not VerifyError.None
            ? throw new EgregoreException(Status.Limit, $"The {name} cannot be read: {error}.")
            : write(arena, record!);

    public Task Call(GameClient client, ReducerCall call, LocalSeat? seat) =>
        client.CallAsync(call.Returning<T, T>(result => result), seat);

    public nint BoxAnswer(Arena arena, Task answer) => Box(arena, ((Task<T>)answer).Result);

    public void Listen(Session session, int index)
    {
        session.Client.On<T>(value => Post(MessageKind.Event, value), value => Post(MessageKind.Cancelled, value));

        void Post(MessageKind kind, T value) =>
            session.Post(kind, "", () => new() { Index = index, Value = Box(session.Arena, value) });
    }

    public CList ListRooms(Arena arena, Uri server) =>
        arena.List(GameClient.ListRoomsAsync<T>(server).GetAwaiter().GetResult(), (_, room) =>
            Lobby.WriteRoom(arena, room) with
            {
                Listing = Box(arena, room.Listing),
            }
        );

    private nint Box(Arena arena, T record) => arena.Box(write(arena, record));
}

/// <summary>A reducer or a query. A reducer that returns nothing has no result.</summary>
internal sealed record MethodBinding(string Name, IRecordBinding Arguments, IRecordBinding? Result)
{
    public ReducerCall Encode(nint arguments, nuint size) => new(Name, Arguments.Encode(arguments, size, "arguments"));

    public void Ask(Session session, nint arguments, nuint size, nint result, nuint resultSize)
    {
        var (core, encoded) = (session.Client.ClientCore, Encode(arguments, size).Arguments);
        var answer = core.World.FindQuery(Name)!.Ask(core.Cache.Db, encoded.Span);
        Result!.Decode(session.Arena, answer, result, resultSize, "result");
    }
}
