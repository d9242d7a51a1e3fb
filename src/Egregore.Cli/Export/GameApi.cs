using Egregore.Internal;
using Egregore.Server.Pages;
using Egregore.World;

namespace Egregore.Cli.Export;

/// <summary>What players can use of a game. The header, the library and the bindings are generated from it.</summary>
internal sealed class GameApi
{
    private readonly ApiTypes _types;

    public GameApi(Game game)
    {
        var world = WorldDefinition.Of(game);
        Class = game.GetType();
        _types = new ApiTypes(Class.Name);
        // The engine's own tables and reducers serve players' names and leaderboards.
        Tables = [.. world.Tables.Where(table => !table.IsHidden && !IsOfEngine(table)).Select(Describe)];
        Events = [.. world.Events.Select(Describe)];
        Reducers = [.. world.Reducers.Where(reducer => !reducer.IsInternal && !IsOfEngine(reducer)).Select(Describe)];
        Queries = [.. world.Queries.Select(Describe)];
        RoomOptions = Describe(game.OptionsRecord);
        Listing = Describe(game.ListingRecord);

        var motion = (IMotion)world.Motion!;
        var numbers = NumbersOf(motion);
        MotionTypes = [.. numbers.SelectMany(TypesIn).Distinct()];
        InputBytes = motion.InputSizeBytes;
        State = Describe(motion.StateFields, numbers.ElementAtOrDefault(0));
        Input = Describe(motion.InputFields, numbers.ElementAtOrDefault(1));
    }

    public Type Class { get; }

    /// <inheritdoc cref="ApiTypes.All"/>
    public IReadOnlyList<ApiType> Types => _types.All;

    public ApiTable[] Tables { get; }

    public ApiEvent[] Events { get; }

    public ApiMethod[] Reducers { get; }

    public ApiMethod[] Queries { get; }

    public StructType? RoomOptions { get; }

    public StructType? Listing { get; }

    public ApiField[] State { get; }

    public ApiField[] Input { get; }

    public int InputBytes { get; }

    /// <summary>The structs and enums inside the motion's state and input, whose fields the client reads.</summary>
    public Type[] MotionTypes { get; }

    private static IEnumerable<Type> TypesIn(Type type) =>
        MotionLayout
            .PartsOf(type)
            .Select(part => part.FieldType)
            .Where(part => !part.IsPrimitive)
            .SelectMany(part => TypesIn(part).Append(part));

    private static Type[] TypesOf(object definition) => definition.GetType().GenericTypeArguments;

    private static bool IsOfEngine(object definition) => TypesOf(definition)[0].Assembly == typeof(Game).Assembly;

    /// <summary>The types of a motion's state and input, either of which may be a number without fields.</summary>
    private static Type[] NumbersOf(IMotion motion)
    {
        var type = motion is Still ? null : motion.GetType();
        while (type is not null && type.Name != typeof(Motion<,>).Name)
            type = type.BaseType;
        return type?.GenericTypeArguments ?? [];
    }

    private ApiField[] Describe(IReadOnlyList<MotionField> fields, Type? type) =>
        type is { IsPrimitive: true }
            ? [new("Value", _types.Of(type))]
            : [.. fields.Select(field => new ApiField(field.FlatName, ApiTypes.Scalars[field.Type], field.Offset))];

    private ApiTable Describe(TableDefinition table, int index)
    {
        var (row, stored) = (_types.OfDefinition(table), TypesOf(table)[1]);
        return new(index, table.Name, row, _types.KeyOf(row, stored), stored, table.SmoothFields.Count > 0);
    }

    private ApiEvent Describe(EventDefinition declared, int index) =>
        new(index, declared.Name, _types.OfDefinition(declared));

    private ApiMethod Describe(ReducerDefinition reducer, int index) =>
        new(
            index,
            reducer.Name,
            _types.OfDefinition(reducer),
            reducer.ResultType is { } result ? _types.OfRecord(result) : null
        );

    private ApiMethod Describe(QueryDefinition query, int index) =>
        new(index, query.Name, _types.OfDefinition(query), _types.OfDefinition(query, 1));

    private StructType? Describe(RoomRecord? record) => record is null ? null : _types.OfRecord(record.Type);
}

/// <summary>A table that players see. A struct key is stored as the <c>StoredKey</c> that it converts to.</summary>
internal sealed record ApiTable(int Index, string Name, StructType Row, ApiType Key, Type StoredKey, bool IsSmooth);

/// <summary>A reducer or a query. A result has one field, and is null for a void reducer.</summary>
internal sealed record ApiMethod(int Index, string Name, StructType Arguments, StructType? Result);

internal sealed record ApiEvent(int Index, string Name, StructType Record);
