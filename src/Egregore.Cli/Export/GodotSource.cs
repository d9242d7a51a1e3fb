using Egregore.Server.Pages;
using static Egregore.Cli.Export.GodotNames;
using static Egregore.Cli.Export.SourceText;

namespace Egregore.Cli.Export;

/// <summary>Writes the game's node for the Godot addon, whose other scripts are in engines/godot/addon.</summary>
internal sealed class GodotSource(GameApi api)
{
    private readonly GodotTypes _types = new(api.Class.Name);
    private readonly StructType _state = new(typeof(object), "_State") { Fields = api.State };
    private readonly StructType _input = new(typeof(object), "_Input") { Fields = api.Input };

    public string Write()
    {
        var declared = api.Types.OfType<NamedType>().Where(type => _types.Declare(type) != "").ToArray();
        var named = declared.Where(type => type is not StructType { IsOfMethod: true });
        var input = $"var input := {_types.Reader(_input)}(_Native.zeros({CLayout.Of(_input).Size}), 0)";
        return $"""
            # {Notice}
            class_name {Class(api.Class.Name)}
            extends EgregoreConnection
            ## A connection to {api.Class.Name}, with the game's tables, calls, queries and events.

            {Lines(0, named, type => $"const {Class(type.Name)} = {_types.Name(type)}")}
            const MotionState = {_types.Name(_state)}
            const MotionInput = {_types.Name(_input)}

            ## The tables that players see.
            var tables := GameTables.new(self)
            ## The reducers. Await a call to get its [EgregoreAnswer].
            var calls := GameCalls.new(self, 0)
            ## The queries. They run at once, on the client's rows.
            var queries := GameQueries.new(self)
            ## A signal for each event.
            var events := GameEvents.new()
            ## A signal for each event that a rollback undoes.
            var cancelled_events := GameEvents.new()
            ## The local player's input. A field keeps its value until you change it.
            {input}
            ## The visible players as they should be drawn in this frame, the local ones first.
            var players: Array[GamePlayer]
            ## The local player. Null outside a room, and for a spectator.
            var me: GamePlayer:
                get: return players[0] if players and players[0].id == self_id else null
            {(api.RoomOptions is { } options ? RoomOptions(options) : "")}

            ## Adds a further player on this device, or returns null and logs why it cannot.
            ## [param number] is 1 to 7, or 0 for the lowest free one.
            func add_seat(seat_name: String, number := 0) -> LocalSeat:
                var handle := _open_seat(seat_name, number)
                return LocalSeat.new(self, handle) if handle else null

            func _encode_input(value: Object) -> PackedByteArray:
                return {_types.Encode(_input, "value")}

            func _read_player(bytes: PackedByteArray, at: int) -> EgregorePlayer:
                var player := GamePlayer.new(bytes, at)
                player.state = {_types.Load(_state, "bytes.decode_u64(at + _C.PLAYER.STATE)")}
                player.input = {_types.Load(_input, "bytes.decode_u64(at + _C.PLAYER.INPUT)")}
                return player

            func _read_listing(address: int) -> Object:
                return {(api.Listing is { } listing ? _types.Load(listing, "address") : "null")}

            class GamePlayer extends EgregorePlayer:
                var state: MotionState
                var input: MotionInput

            class LocalSeat extends EgregoreSeat:
                {input}
                var calls: GameCalls:
                    get: return GameCalls.new(_connection, _handle)

            class GameTables:
                {Lines(4, api.Tables, table => $"var {Member(table.Name)}: Table_{table.Name}")}

                func _init(_connection: EgregoreConnection) -> void:
                    {Lines(8, api.Tables, CreateTable)}
                    pass

            class GameCalls:
                var _connection: EgregoreConnection
                var _seat: int

                func _init(connection: EgregoreConnection, seat: int) -> void:
                    _connection = connection
                    _seat = seat

                {Lines(4, api.Reducers, Reducer)}

            class GameQueries:
                var _connection: EgregoreConnection

                func _init(connection: EgregoreConnection) -> void:
                    _connection = connection

                {Lines(4, api.Queries, Query)}

            class GameEvents:
                {Lines(4, api.Events, one => $"signal {Member(one.Name)}(event: {_types.Name(one.Record)})")}

                func _emit(_index: int, _address: int) -> void:
                    match _index:
                        {Lines(12, api.Events, Emit)}
                        _: pass

            {Lines(0, [_state, _input, .. declared], _types.Declare)}

            {Lines(0, api.Tables, Table)}

            {Lines(0, api.Reducers.Where(reducer => reducer.Result is not null), Answer)}

            class _Codec:
                {Lines(4, _types.Conversions(), functions => functions)}
            """.Replace("    ", "\t", StringComparison.Ordinal);
    }

    /// <summary>The plain values in a key, which a dictionary compares by content.</summary>
    private static string KeyParts(string owner, ApiField[] fields) =>
        Commas(fields, field =>
            GodotTypes.IsClass(field.Type)
                ? KeyParts($"{owner}.{Member(field.Name)}", ((StructType)field.Type).Fields)
                : $"{owner}.{Member(field.Name)}"
        );

    private string RoomOptions(StructType options) =>
        $"""
            ## For a room that the next join creates, or as the criteria of a match. Null: the defaults.
            var room_options: {_types.Name(options)}

            ## The game's default options, to start from.
            static func default_room_options() -> {_types.Name(options)}:
                var bytes := _Native.zeros({CLayout.Of(options).Size})
                _Native.check(EgregoreLibrary.invoke("default_room_options", bytes, bytes.size()))
                return {_types.Reader(options)}(bytes, 0)

            func _encode_room_options() -> PackedByteArray:
                return {_types.Encode(options, "room_options")} if room_options else PackedByteArray()
            """;

    private string Emit(ApiEvent declared) =>
        $"{declared.Index}: self.{Member(declared.Name)}.emit({_types.Load(declared.Record, "_address")})";

    private string CreateTable(ApiTable table) =>
        $"self.{Member(table.Name)} = Table_{table.Name}.new(_connection, {CLayout.Of(table.Row).Size}, "
        + $"{_types.Reader(table.Row)}, {(table.IsSmooth ? "true" : "false")})";

    private string Table(ApiTable table)
    {
        var row = _types.Name(table.Row);
        var key = table.Row.Key is [var only]
            ? _types.Encode(table.Key, Member(only.Name))
            : Pack((StructType)table.Key);
        return $"""
            class Table_{table.Name} extends EgregoreTable:
                signal inserted(row: {row})
                signal updated(before: {row}, after: {row})
                signal deleted(row: {row})

                ## Copies all rows, in key order.
                func rows() -> Array[{row}]:
                    return Array(_rows("rows"), TYPE_OBJECT, "RefCounted", {row})

                ## The same, interpolated for drawing.
                func smoothed() -> Array[{row}]:
                    return Array(_smoothed(), TYPE_OBJECT, "RefCounted", {row})

                ## Null if there is no such row.
                func find({_types.Parameters(table.Row.Key)}) -> {row}:
                    return _find({key})

                func _key_of(row: {row}) -> Array:
                    return [{KeyParts("row", table.Row.Key)}]

            """;
    }

    private string Reducer(ApiMethod reducer)
    {
        var answer = reducer.Result is null ? "EgregoreAnswer" : $"Answer_{reducer.Name}";
        return $"""
            func {Member(reducer.Name)}({_types.Parameters(reducer.Arguments.Fields)}) -> {answer}:
                var _arguments := {Pack(reducer.Arguments)}
                return await _connection._call(_seat, {reducer.Index}, "{reducer.Name}", _arguments, {answer}.new())

            """;
    }

    private string Answer(ApiMethod reducer)
    {
        var value = reducer.Result!.Fields[0].Type;
        return $"""
            class Answer_{reducer.Name} extends EgregoreAnswer:
                var value: {_types.Name(value)}

                func _read_value(address: int) -> void:
                    value = {_types.Load(value, "address")}

            """;
    }

    private string Query(ApiMethod query)
    {
        var value = query.Result!.Fields[0].Type;
        return $"""
            func {Member(query.Name)}({_types.Parameters(query.Arguments.Fields)}) -> {_types.Name(value)}:
                var _result := _connection._query({query.Index}, {Pack(query.Arguments)}, {CLayout.Of(value).Size})
                return {_types.Reader(value)}(_result, 0)

            """;
    }

    /// <summary>The bytes of a struct whose fields are the function's parameters.</summary>
    private string Pack(StructType type) =>
        _types.Encode(type, $"{_types.Name(type)}.new({Commas(type.Fields, GodotTypes.Member)})");
}
