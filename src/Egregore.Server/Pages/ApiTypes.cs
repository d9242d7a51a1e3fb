using System.Globalization;
using System.Reflection;
using Egregore.Protocol;
using Egregore.World.Journal;

namespace Egregore.Server.Pages;

/// <summary>Pairs the generated layouts with a game's C# types, and gives each declared type a unique name.</summary>
/// <param name="game">A name that no type may have.</param>
internal sealed class ApiTypes(string game = "")
{
    /// <summary>A game's types need not be public.</summary>
    public const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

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
    private readonly Dictionary<(Type Clr, string Variant), ApiType> _declared = [];

    /// <summary>All types that have been asked for, and those within them.</summary>
    public List<ApiType> All { get; } = [.. Scalars.Values, new StringType(), new PositionType()];

    /// <summary><c>take_coin</c>, <c>takeCoin</c> and <c>TakeCoin</c> are the same.</summary>
    public static bool IsSameName(string one, string other) =>
        one.Replace("_", "", StringComparison.Ordinal)
            .Equals(other.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase);

    /// <summary>A row, an event, or the arguments or result of a method.</summary>
    public StructType OfRecord(Type type)
    {
        var layout = TypeLayout.Of((TableSchema)type.GetProperty("Schema")!.GetValue(null)!);
        var record = (StructType)Declare(type, layout, root: type);
        // Only a table's own layout has its key, and another record may have mentioned it first.
        record.Fields = [.. FieldsOf(record, layout, root: type)];
        return record;
    }

    /// <summary>The record that is a type argument of a table's, an event's or a method's definition.</summary>
    public StructType OfDefinition(object definition, int argument = 0) =>
        OfRecord(definition.GetType().GenericTypeArguments[argument]);

    /// <summary>A number, a bool or an enum.</summary>
    public ApiType Of(Type type) =>
        All.Find(known => known.Clr == type)
        ?? Add(new EnumType(type, Unique(type.Name), (ScalarType)Of(type.GetEnumUnderlyingType()), MembersOf(type)));

    /// <summary>The type of a row's key, which is a tuple if it has several fields.</summary>
    public ApiType KeyOf(StructType row, Type stored)
    {
        if (row.Key is [var only])
            return only.Type;
        var fields = row.Key.Select((field, i) => field with { Member = stored.GetField($"Item{i + 1}") });
        return Add(new StructType(stored, Unique(row.Name + "Key")) { Fields = [.. fields] });
    }

    private ApiType OfField(Type type, MemberLayout field, TypeLayout owner, Type root)
    {
        var underlying = Nullable.GetUnderlyingType(type);
        var value = Of(underlying ?? type, field.Type, owner, root);
        var isNullable =
            underlying is not null || field.Default == "null" || (value is StructType { Size: 0 } && !field.IsRequired);
        return isNullable ? Add(new OptionalType(type, value)) : value;
    }

    private ApiType Of(Type type, string name, TypeLayout owner, Type root)
    {
        if (name is not ['[', .. var itemName, ']'])
        {
            return type != typeof(Position) && !type.IsEnum && owner.Types.TryGetValue(name, out var own)
                ? Declare(type, own, root)
                : Of(type);
        }
        var arguments = type.GenericTypeArguments;
        var table = owner.Types.GetValueOrDefault(itemName);
        var form = table?.Note is "entry" or "item" or "box" ? table.Note : "";
        var item = form switch
        {
            "" => Of(arguments[0], itemName, owner, root),
            "entry" => Declare(typeof(KeyValuePair<,>).MakeGenericType(arguments), table!, root),
            _ => OfField(arguments[0], table!.Members[0], table, root),
        };
        var absent = form is "item" or "box" ? DefaultOf(item, table!.Members[0]) : null;
        return Add(new ListType(type, item, form) { ItemDefault = absent });
    }

    private ApiType Declare(Type type, TypeLayout layout, Type root)
    {
        // .NET knows neither a tuple's names nor which type arguments are nullable. A game may add cases to a union.
        var variant =
            type.Name.Contains('`') ? $"{root.FullName!.Split('+')[0]} {layout.Name}"
            : type.IsAbstract ? string.Join(' ', layout.Members.Select(member => member.Name))
            : "";
        var identity = (type, variant);
        if (_declared.TryGetValue(identity, out var known))
            return known;
        if (IsPlayer(type))
            return _declared[identity] = Add(new PeerType(type));
        var name = layout.Note == "entry" ? layout.Name.Split('_')[0] : type.Name.Split('`')[0];
        // The method Attack may return a record AttackResult, which keeps its name.
        name = Unique(
            layout.Types.ContainsKey(name + "_2") && type.DeclaringType?.Name == "Calls" ? name + "Table" : name
        );
        var record = new StructType(type, name) { Size = FieldShape.Of(layout.Name, layout)?.Size ?? 0 };
        _declared[identity] = record;
        record.Fields = [.. FieldsOf(record, layout, root)];
        return Add(record);
    }

    private IEnumerable<ApiField> FieldsOf(StructType record, TypeLayout layout, Type root)
    {
        var end = 0;
        foreach (var field in layout.Members.Where(field => !field.IsGone))
        {
            var member = MemberOf(record, field, root);
            var clr = member switch
            {
                Type { IsValueType: true } one => typeof(Nullable<>).MakeGenericType(one),
                _ => member as Type ?? (member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType,
            };
            var type = OfField(clr, field, layout, root);
            var shape = record.Size > 0 ? FieldShape.Of(field.Type, layout) : null;
            var offset = shape is null ? 0 : (end + shape.Alignment - 1) / shape.Alignment * shape.Alignment;
            end = offset + (shape?.Size ?? 0);
            yield return new ApiField(record.IsTuple ? SchemaWording.Pascal(field.Name) : member.Name, type, offset)
            {
                SchemaName = record.IsUnion ? member.Name : field.Name,
                Id = (int)field.Number,
                Default = DefaultOf(type, field),
                IsKey = field.IsKey,
                Member = member,
            };
        }
    }

    private static string? DefaultOf(ApiType type, MemberLayout field) =>
        type is OptionalType ? "null"
        : field.Default.Length > 0 ? field.Default
        : null;

    private static MemberInfo MemberOf(StructType record, MemberLayout field, Type root)
    {
        var type = record.Clr;
        IEnumerable<MemberInfo> members = record.IsUnion
            ? type
                .Assembly.GetTypes()
                .Concat(root.Assembly.GetTypes())
                .Where(one => !one.IsAbstract && one.IsAssignableTo(type))
            : [.. type.GetProperties(Instance), .. type.GetFields(Instance)];
        return members.First(one => IsSameName(one.Name, record.IsTuple ? $"Item{field.Number + 1}" : field.Name));
    }

    /// <summary>Whether it is a player's id, or a struct that converts to one and so has the same bytes.</summary>
    private static bool IsPlayer(Type type) =>
        type == typeof(PeerId)
        || (
            type.IsValueType
            && type.GetMethods().Any(method => method.Name == "op_Implicit" && method.ReturnType == typeof(PeerId))
        );

    private ApiType Add(ApiType type)
    {
        if (!All.Contains(type))
            All.Add(type);
        return type;
    }

    private static (string, decimal)[] MembersOf(Type type) =>
        [
            .. type.GetFields(BindingFlags.Public | BindingFlags.Static)
                .OrderBy(one => one.MetadataToken)
                .Select(one => (one.Name, Convert.ToDecimal(one.GetRawConstantValue(), CultureInfo.InvariantCulture))),
        ];

    /// <summary>A game and its modules may each have a type of the same name.</summary>
    private string Unique(string wanted)
    {
        var name = wanted;
        for (var number = 2; !_names.Add(name); number++)
            name = wanted + number;
        return name;
    }
}
