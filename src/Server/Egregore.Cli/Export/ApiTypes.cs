using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using Egregore.Server.Pages;
using Egregore.Wire;

namespace Egregore.Cli.Export;

/// <summary>Maps a game's types to <see cref="ApiType"/>s, and gives each declared one a unique name.</summary>
internal sealed class ApiTypes(string game)
{
    /// <summary>The scalar types, keyed by their FlatBuffers names.</summary>
    public static readonly Dictionary<string, ScalarType> Scalars = new()
    {
        ["bool"] = new(typeof(bool), "bool", "bool"),
        ["byte"] = new(typeof(sbyte), "int8_t", "sbyte"),
        ["ubyte"] = new(typeof(byte), "uint8_t", "byte"),
        ["short"] = new(typeof(short), "int16_t", "short"),
        ["ushort"] = new(typeof(ushort), "uint16_t", "ushort"),
        ["int"] = new(typeof(int), "int32_t", "int"),
        ["uint"] = new(typeof(uint), "uint32_t", "uint"),
        ["long"] = new(typeof(long), "int64_t", "long"),
        ["ulong"] = new(typeof(ulong), "uint64_t", "ulong"),
        ["float"] = new(typeof(float), "float", "float"),
        ["double"] = new(typeof(double), "double", "double"),
    };

    private readonly HashSet<string> _names = new(StringComparer.OrdinalIgnoreCase) { game };

    /// <summary>All types, in dependency order.</summary>
    public List<ApiType> All { get; } = [.. Scalars.Values, new StringType(), new PositionType()];

    public StructType OfRecord(Type type, TableSchema schema)
    {
        var fields = GameDescription.PropertiesOf(schema, type).Select(field => field.Property);
        return (StructType)(Find(type) ?? Add(Struct(type, fields.Select(one => (one.Name, one.PropertyType)))));
    }

    public ApiType Of(Type type) => Find(type) ?? Add(Describe(type));

    private ApiType? Find(Type type) => All.Find(known => known.Clr == type);

    private ApiType Add(ApiType type)
    {
        All.Add(type);
        return type;
    }

    private ApiType Describe(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } value)
            return new OptionalType(type, Of(value));
        if (type == typeof(ReadOnlyMemory<byte>) || type.Name == typeof(ImmutableArray<>).Name)
            return new ListType(type, Of(type.GenericTypeArguments[0]));
        if (type.IsEnum)
            return new EnumType(type, NameOf(type), (ScalarType)Of(type.GetEnumUnderlyingType()), MembersOf(type));
        if (!type.IsValueType)
            throw new EgregoreEnvironmentException($"cannot export a field of the class {type.Name}: use a struct");
        return GameDescription.IsPlayer(type) ? new PeerType(type) : Struct(type, GameDescription.PartsOf(type));
    }

    private StructType Struct(Type type, IEnumerable<(string Name, Type Type)> fields) =>
        new(type, NameOf(type), [.. fields.Select(field => new ApiField(field.Name, Of(field.Type)))]);

    private static (string, decimal)[] MembersOf(Type type) =>
        [
            .. type.GetFields(BindingFlags.Public | BindingFlags.Static)
                .Select(one => (one.Name, Convert.ToDecimal(one.GetRawConstantValue(), CultureInfo.InvariantCulture))),
        ];

    /// <summary>A game and its modules may each have a type of the same name.</summary>
    private string NameOf(Type type)
    {
        var name = type.Name;
        for (var number = 2; !_names.Add(name); number++)
            name = type.Name + number;
        return name;
    }
}
