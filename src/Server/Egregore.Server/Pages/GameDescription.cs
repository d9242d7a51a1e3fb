using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Text.Json.Serialization;
using Egregore.Wire;
using Egregore.World;

namespace Egregore.Server.Pages;

/// <summary>
/// A game as its pages see it (<c>/_egregore/game.json</c>): its row fields, reducer parameters and motion.
/// docs/guides/client.md shows how a page uses it.
/// </summary>
/// <param name="Name">The game's name.</param>
/// <param name="Version">The game's version.</param>
/// <param name="Class">The assembly-qualified name of the game's class.</param>
/// <param name="Files">Assemblies that a tab loads beside the engine's, under <c>/_egregore/game/</c>.</param>
/// <param name="OnDemand">The assemblies that it loads only when the page loads a module.</param>
/// <param name="Modules">The names of the game's modules.</param>
/// <param name="Hash">The hash of these files, which identifies the game's build.</param>
/// <param name="Seed">The world's seed, as decimal text: it does not fit a JSON number.</param>
/// <param name="TickRateHz">Movement ticks per second.</param>
/// <param name="Flat">Whether positions have only x and y.</param>
/// <param name="Motion">How a player moves.</param>
/// <param name="Tables">The tables whose rows players receive.</param>
/// <param name="Reducers">The reducers that players may call.</param>
/// <param name="Queries">The queries that a page can run in its own .NET runtime.</param>
/// <param name="Events">The events that reducers emit.</param>
internal sealed record GameDescription(
    string Name,
    int Version,
    string Class,
    IReadOnlyList<string> Files,
    IReadOnlyList<string> OnDemand,
    IReadOnlyList<string> Modules,
    string Hash,
    string Seed,
    int TickRateHz,
    bool Flat,
    MotionDescription Motion,
    IReadOnlyList<TableDescription> Tables,
    IReadOnlyList<CallDescription> Reducers,
    IReadOnlyList<QueryDescription> Queries,
    IReadOnlyList<EventDescription> Events
)
{
    // A reducer's argument types are not public.
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>The fields of the record that <c>OnCreate</c> takes; null if it takes none.</summary>
    public ImmutableArray<FieldDescription>? RoomOptions { get; init; }

    /// <summary>The game's fields in the room list; null if it has none.</summary>
    public ImmutableArray<FieldDescription>? RoomListing { get; init; }

    /// <summary>When a page loads .NET; see <see cref="RuntimeNeed"/>.</summary>
    public string Runtime { get; init; } = RuntimeNeed.First;

    /// <summary>The paths of the kernels that .NET in a page needs; null if there is none.</summary>
    public IReadOnlyList<string>? Kernels { get; init; }

    /// <summary>Whether the game has no motion.</summary>
    public bool Still { get; init; }

    /// <summary>See <see cref="Game.SmoothDelayMs"/>.</summary>
    public int SmoothDelayMs { get; init; }

    /// <summary>Whether the host's environment is Development. Only then do pages simulate a slow network.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDevelopment { get; init; }

    public static GameDescription Of(
        Game game,
        WorldDefinition world,
        string type,
        IReadOnlyList<string> files,
        IReadOnlyList<string> onDemand,
        IReadOnlyList<string> modules,
        string hash
    )
    {
        var motion = (IMotion)world.Motion!;
        return new GameDescription(
            world.Name,
            world.Version,
            type,
            files,
            onDemand,
            modules,
            hash,
            world.Options.Seed.ToString(CultureInfo.InvariantCulture),
            motion.TickRateHz,
            motion.IsFlat,
            new MotionDescription(
                motion.InputSizeBytes,
                motion.InputFields,
                motion.StateSizeBytes - motion.InputSizeBytes,
                motion.StateFields
            ),
            [.. world.Tables.Where(table => !table.IsHidden).Select(DescribeTable)],
            [.. world.Reducers.Where(reducer => !reducer.IsInternal).Select(DescribeReducer)],
            [.. world.Queries.Select(DescribeQuery)],
            [.. world.Events.Select(DescribeEvent)]
        )
        {
            Runtime = RuntimeNeed.Of(game, world),
            Kernels = world.ClientKernels.Count == 0 ? null : world.ClientKernels.Keys.ToArray(),
            Still = motion is Still,
            SmoothDelayMs = game.SmoothDelayMs,
            RoomOptions = game.OptionsRecord is { } options ? Fields(options.Schema, options.Type) : null,
            RoomListing = game.ListingRecord is { } listing ? Fields(listing.Schema, listing.Type) : null,
        };
    }

    private static TableDescription DescribeTable(TableDefinition table)
    {
        var row = table.GetType().GenericTypeArguments[0];
        return new TableDescription(
            table.Name,
            KeyOf(row, table.Schema),
            Fields(table.Schema, row),
            table.SmoothFields
        );
    }

    private static EventDescription DescribeEvent(EventDefinition declared) =>
        new(declared.Name, Fields(declared.Schema, declared.GetType().GenericTypeArguments[0]));

    private static CallDescription DescribeReducer(ReducerDefinition reducer)
    {
        var arguments = reducer.GetType().GenericTypeArguments[0];
        return new CallDescription(reducer.Name, Fields(reducer.Arguments!, arguments))
        {
            Result = reducer.Result is { } result ? Fields(result, reducer.ResultType!) : null,
        };
    }

    private static QueryDescription DescribeQuery(QueryDefinition query)
    {
        var types = query.GetType().GenericTypeArguments;
        return new QueryDescription(query.Name, Fields(query.Arguments, types[0]), Fields(query.Result, types[1]));
    }

    /// <summary>
    /// The field that <see cref="KeyAttribute"/> marks, as the schema names it; in a table that no game declares, the
    /// first one.
    /// </summary>
    public static string KeyOf(Type row, TableSchema schema)
    {
        var name = row.GetProperties().FirstOrDefault(property => property.IsDefined(typeof(KeyAttribute)))?.Name
            ?? row.GetConstructors()
                .SelectMany(constructor => constructor.GetParameters())
                .FirstOrDefault(parameter => parameter.IsDefined(typeof(KeyAttribute)))
                ?.Name;
        return schema.Fields.First(field => name is null || IsNameOf(field.Name, name)).Name;
    }

    private static ImmutableArray<FieldDescription> Fields(TableSchema schema, Type type) =>
        [
            .. schema
                .Fields.Where(field => !field.Deprecated)
                .Select(field => new FieldDescription(
                    field.Name,
                    field.Id,
                    TypeOf(PropertyOf(type, field).PropertyType),
                    DefaultOf(field, PropertyOf(type, field).PropertyType)
                )),
        ];

    /// <summary>The schema does not say whether a struct is nullable; its type in C# does.</summary>
    private static string? DefaultOf(FieldSchema field, Type type) =>
        Nullable.GetUnderlyingType(type) is not null ? "null"
        : field.Default.Length > 0 ? field.Default
        : null;

    /// <summary>The property of a row or of arguments that holds a field.</summary>
    public static PropertyInfo PropertyOf(Type type, FieldSchema field) =>
        type.GetProperties(Instance).First(property => IsNameOf(field.Name, property.Name));

    /// <summary>The fields of a row or of a reducer's arguments, as the schema names them and as C# has them.</summary>
    public static IEnumerable<(string Name, PropertyInfo Property)> PropertiesOf(TableSchema schema, Type type) =>
        schema.Fields.Where(field => !field.Deprecated).Select(field => (field.Name, PropertyOf(type, field)));

    /// <summary>A struct's parts, in the order of their declaration.</summary>
    public static IEnumerable<(string Name, Type Type)> PartsOf(Type type) =>
        type == typeof(Position)
            ? [("X", typeof(int)), ("Y", typeof(int)), ("Z", typeof(int))]
            : type.GetFields(Instance)
                .OrderBy(field => field.MetadataToken)
                .Select(field => (NameOf(field), field.FieldType));

    /// <summary><c>busy_until</c> is <c>BusyUntil</c>.</summary>
    private static bool IsNameOf(string field, string property) =>
        field.Replace("_", "", StringComparison.Ordinal).Equals(property, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// A FlatBuffers scalar name, <c>string</c>, <c>peer</c>, or an object that describes a complex type.
    /// </summary>
    private static object TypeOf(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (IsPlayer(type))
            return "peer";
        if (type.IsEnum)
        {
            return new EnumDescription(
                type.GetFields(BindingFlags.Public | BindingFlags.Static)
                    .OrderBy(member => member.MetadataToken)
                    .ToDictionary(member => member.Name, ValueOf),
                ScalarOf(Enum.GetUnderlyingType(type))!
            );
        }

        if (ScalarOf(type) is { } scalar)
            return scalar;
        if (type == typeof(ReadOnlyMemory<byte>))
            return new VectorDescription("ubyte");
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
            return new VectorDescription(TypeOf(type.GenericTypeArguments[0]));
        return StructOf(type);
    }

    /// <summary>
    /// Whether it is a player's id, or a struct of the game's own that converts to one: it has the same bytes.
    /// </summary>
    public static bool IsPlayer(Type type) =>
        type == typeof(PeerId)
        || type.GetMethods().Any(method => method.Name == "op_Implicit" && method.ReturnType == typeof(PeerId));

    /// <summary>A struct as FlatBuffers lays it out: each part at a multiple of its own size.</summary>
    private static StructDescription StructOf(Type type)
    {
        var parts = new List<PartDescription>();
        (var size, var alignment) = (0, 1);
        foreach (var (name, part) in PartsOf(type))
        {
            (var bytes, var align) = SizeOf(part);
            size = (size + align - 1) / align * align;
            // A length is an int in 1/256 unit, which pages read and write in units.
            parts.Add(new PartDescription(name, type == typeof(Position) ? "length" : TypeOf(part), size));
            size += bytes;
            alignment = Math.Max(alignment, align);
        }

        return new StructDescription(parts, (size + alignment - 1) / alignment * alignment);
    }

    private static (int Bytes, int Alignment) SizeOf(Type type)
    {
        if (type == typeof(PeerId))
            return (16, 8);
        var scalar = type.IsEnum ? Enum.GetUnderlyingType(type) : type;
        var bytes = Type.GetTypeCode(scalar) switch
        {
            TypeCode.Boolean or TypeCode.SByte or TypeCode.Byte => 1,
            TypeCode.Int16 or TypeCode.UInt16 => 2,
            TypeCode.Int32 or TypeCode.UInt32 or TypeCode.Single => 4,
            TypeCode.Object => 0,
            _ => 8,
        };
        if (bytes > 0)
            return (bytes, bytes);
        var inner = PartsOf(type).Select(part => SizeOf(part.Type).Alignment);
        return (StructOf(type).Size, inner.Max());
    }

    /// <summary>A property's own field is named <c>&lt;X&gt;k__BackingField</c>.</summary>
    private static string NameOf(FieldInfo field) =>
        field.Name is ['<', .. var rest] ? rest[..rest.IndexOf('>', StringComparison.Ordinal)] : field.Name;

    /// <summary>An enum member's number; as decimal text where JavaScript would round it.</summary>
    private static object ValueOf(FieldInfo member)
    {
        var value = Convert.ToDecimal(member.GetRawConstantValue(), CultureInfo.InvariantCulture);
        return Math.Abs(value) < (1L << 53) ? value : value.ToString(CultureInfo.InvariantCulture);
    }

    private static string? ScalarOf(Type type) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => "bool",
            TypeCode.SByte => "byte",
            TypeCode.Byte => "ubyte",
            TypeCode.Int16 => "short",
            TypeCode.UInt16 => "ushort",
            TypeCode.Int32 => "int",
            TypeCode.UInt32 => "uint",
            TypeCode.Int64 => "long",
            TypeCode.UInt64 => "ulong",
            TypeCode.Single => "float",
            TypeCode.Double => "double",
            TypeCode.String => "string",
            _ => null,
        };
}

/// <summary>An input and a state: whole numbers at their offsets, little-endian.</summary>
internal sealed record MotionDescription(
    int InputBytes,
    IReadOnlyList<MotionField> Input,
    int StateBytes,
    IReadOnlyList<MotionField> State
);

/// <summary>A table that players see, with the names of the fields that pages interpolate.</summary>
internal sealed record TableDescription(
    string Name,
    string Key,
    ImmutableArray<FieldDescription> Fields,
    IReadOnlyList<string> Smooth
);

/// <summary>An event that reducers emit.</summary>
internal sealed record EventDescription(string Name, ImmutableArray<FieldDescription> Fields);

/// <summary>A reducer that players call.</summary>
internal sealed record CallDescription(string Name, ImmutableArray<FieldDescription> Arguments)
{
    /// <summary>The return value: a table with one field. Null for a void reducer.</summary>
    public ImmutableArray<FieldDescription>? Result { get; init; }
}

/// <summary>A query, and its answer: a table with one field.</summary>
internal sealed record QueryDescription(
    string Name,
    ImmutableArray<FieldDescription> Arguments,
    ImmutableArray<FieldDescription> Result
);

/// <summary>A field of a row, or an argument of a reducer. The id is its FlatBuffers field id.</summary>
internal sealed record FieldDescription(string Name, int Id, object Type, string? Default);

internal sealed record EnumDescription(IReadOnlyDictionary<string, object> Enum, string Base);

internal sealed record VectorDescription(object Vector);

internal sealed record StructDescription(IReadOnlyList<PartDescription> Struct, int Size);

internal sealed record PartDescription(string Name, object Type, int Offset);
