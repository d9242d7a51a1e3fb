using Microsoft.CodeAnalysis;

namespace Egregore.Architecture.Tests;

/// <summary>The values of a type, as C#.</summary>
/// <param name="Count">How many there are.</param>
/// <param name="At">Makes an expression for a new one, given an expression for its number.</param>
internal sealed record ProbeValues(int Count, Func<string, string> At)
{
    private const int SequenceCount = 8;
    private const int VectorCount = 48;

    /// <summary>The lengths of the arrays in tests/engines/probes/Edges.cs.</summary>
    private static readonly Dictionary<string, int> Lengths = new()
    {
        ["Doubles"] = 23,
        ["Singles"] = 23,
        ["Decimals"] = 10,
        ["Small"] = 7,
        ["Whole"] = 19,
        ["Characters"] = 26,
        ["Strings"] = 29,
        ["Formats"] = 30,
    };

    /// <summary>Returns null for a type of which the probes can make no value.</summary>
    /// <param name="type">The type.</param>
    /// <param name="name">The name of the parameter.</param>
    /// <param name="isCount">Whether an int is a count or an index, which must be small.</param>
    public static ProbeValues? Of(ITypeSymbol type, string name = "", bool isCount = false) =>
        type switch
        {
            IArrayTypeSymbol { Rank: 1 } array => Items(array.ElementType),
            { TypeKind: TypeKind.Enum } => OfEnum(type),
            INamedTypeSymbol { DelegateInvokeMethod: { } method } => OfDelegate(type, method),
            INamedTypeSymbol { TypeArguments.Length: > 0 } generic => OfGeneric(generic),
            { SpecialType: SpecialType.System_Int32 or SpecialType.System_Int64 } when isCount => Edge("Small")
                .As(type),
            { SpecialType: >= SpecialType.System_SByte and <= SpecialType.System_UInt64 } => Edge("Whole").As(type),
            { SpecialType: SpecialType.System_String } => Edge(name is "format" ? "Formats" : "Strings"),
            _ => OfName(type.Name),
        };

    private static ProbeValues? OfName(string name) =>
        name switch
        {
            "Boolean" => Among("false", "true"),
            "Char" => Edge("Characters"),
            "Single" or "Double" or "Decimal" => Edge(name + "s"),
            "Object" or "ValueType" => Among(
                "(object)null",
                "-7",
                "0.1f",
                "1e21",
                "-0.0",
                "\"a\"",
                "'b'",
                "-1.50m",
                "(1, 0.1f)"
            ),
            "Enum" => Among("(Enum)DayOfWeek.Monday", "(DayOfWeek)(-9)", "StringSplitOptions.None"),
            "Type" or "MemberInfo" => Among("typeof(DayOfWeek)", "typeof(int)", "typeof(string)"),
            "Array" => Of("Whole", "int").Select(items => $"(Array){items}"),
            "IEnumerable" or "ICollection" or "IList" => Of("Whole", "int")
                .Select(items => $"(System.Collections.{name}){items}"),
            "IFormatProvider" or "CultureInfo" => Among("CultureInfo.InvariantCulture", "null"),
            "IComparable" or "IFormattable" => Among($"({name})0.1f", "-7", "1e21"),
            "FormattableString" => Edge("Singles").Select(one => $"(FormattableString)$\"{{{one}}} {{-1}}\""),
            "Int128" or "UInt128" or "BigInteger" => Edge("Whole").Select(one => $"({name})(ulong){one} * ({name})3u"),
            "Vector2" => Vectors.Select(one => $"new Vector2({one}.X, {one}.Y)"),
            "Vector3" => Vectors.Select(one => $"new Vector3({one}.X, {one}.Y, {one}.Z)"),
            "Vector4" => Vectors,
            "Quaternion" => Vectors.Select(one => $"new Quaternion({one}.X, {one}.Y, {one}.Z, {one}.W)"),
            "Matrix3x2" => Vectors.Select(one => $"new Matrix3x2({one}.X, {one}.Y, {one}.Z, {one}.W, 1, 0.1f)"),
            "TimeSpan" => Edge("Whole").Select(one => $"new TimeSpan({one})"),
            "DateTime" => Dates.Select(one => $"new DateTime({one}, DateTimeKind.Utc)"),
            "DateTimeOffset" => Dates.Select(one => $"new DateTimeOffset({one}, TimeSpan.Zero)"),
            "Guid" => Among(
                "Guid.Empty",
                "new Guid(-1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)",
                "new Guid(1, -2, 3, new byte[8])"
            ),
            "Index" => Among("new Index(0)", "new Index(2)", "^1", "^9"),
            "Range" => Among("Range.All", "1..2", "^2..", "3..1"),
            "Rune" => Among("new Rune('a')", "new Rune(0x10D0)", "new Rune(0x1FAE0)", "new Rune('1')"),
            "Random" => Edge("Whole").Select(one => $"new Random((int){one})"),
            "StringBuilder" => Edge("Strings").Select(one => $"new StringBuilder({one})"),
            "StringRuneEnumerator" => Edge("Strings").Select(one => $"{one}.EnumerateRunes()"),
            "StringComparer" => Among("StringComparer.Ordinal", "StringComparer.OrdinalIgnoreCase"),
            "Encoding" => Among("Encoding.UTF8", "Encoding.ASCII", "Encoding.Unicode"),
            "UTF8Encoding" => Among("new UTF8Encoding(false)", "new UTF8Encoding(true, true)"),
            "BitArray" => Of("Whole", "byte").Select(items => $"new BitArray({items})"),
            "MemoryStream" or "Stream" => Of("Whole", "byte").Select(items => $"({name})new MemoryStream({items})"),
            "BinaryReader" or "StreamReader" => Of("Whole", "byte")
                .Select(items => $"new {name}(new MemoryStream({items}))"),
            "BinaryWriter" => Among("new BinaryWriter(new MemoryStream())"),
            "StringReader" or "TextReader" => Edge("Strings").Select(one => $"({name})new StringReader({one})"),
            "StandardFormat" => Among(
                "default(StandardFormat)",
                "new StandardFormat('F', 2)",
                "new StandardFormat('X')"
            ),
            "Lock" => Among("new Lock()"),
            _ => null,
        };

    private static ProbeValues Vectors => new(VectorCount, choice => $"Edges.VectorAt({choice})");

    private static ProbeValues Dates => Among("0L", "638448068961234567", "621355968000000000", "3155378975999999999");

    private static ProbeValues? OfGeneric(INamedTypeSymbol type)
    {
        var (name, item) = (type.Name, type.TypeArguments[0]);
        if (name is "IEqualityComparer" or "EqualityComparer")
            return Among($"({type})EqualityComparer<{item}>.Default");
        if (name is "IComparer" or "Comparer")
            return Among($"({type})Comparer<{item}>.Create((a, b) => Harness.Rank(a) - Harness.Rank(b))");
        if (type.TypeArguments.Any(one => Of(one) is null))
            return null;
        var parts = type.TypeArguments.Select(one => Of(one)!).ToArray();
        if (name is "KeyValuePair" or "ValueTuple" or "Tuple")
        {
            var constructor = name == "ValueTuple" ? $"ValueTuple<{string.Join(", ", type.TypeArguments)}>" : $"{type}";
            return new(parts[0].Count, choice =>
            {
                var values = parts.Select((part, i) => part.At($"({choice} + {i}) % {part.Count}"));
                return $"new {constructor}({string.Join(", ", values)})";
            });
        }

        if (parts.Length == 1)
            return OfOne(type, parts[0], Items(item)!);
        var pairs = $"KeyValuePair.Create({parts[0].At("k")}, {parts[1].At($"k % {parts[1].Count}")})";
        var items = new ProbeValues(SequenceCount, choice => $"Edges.Items({choice}, {parts[0].Count}, k => {pairs})");
        var unique = items.Select(all => $"Edges.Unique({all})");
        var dictionary = $"Dictionary<{item}, {type.TypeArguments[1]}>";
        return name switch
        {
            "Dictionary" or "IDictionary" or "IReadOnlyDictionary" => unique.Select(all =>
                $"({type})Edges.Used(new {dictionary}(), {all})"
            ),
            "SortedDictionary" or "SortedList" => unique.Select(all =>
                $"Edges.Used(new {type}({OrderOf(item)}), {all})"
            ),
            "ReadOnlyDictionary" => unique.Select(all => $"new {type}(new {dictionary}({all}))"),
            "ImmutableDictionary" or "FrozenDictionary" => unique.Select(all => $"{all}.To{name}()"),
            "ImmutableSortedDictionary" => unique.Select(all => $"{all}.To{name}({OrderOf(item)})"),
            "PriorityQueue" => items.Select(all =>
                $"new {type}({all}.Select(one => (one.Key, one.Value)), {OrderOf(type.TypeArguments[1])})"
            ),
            "ILookup" => items.Select(all => $"{all}.ToLookup(one => one.Key, one => one.Value)"),
            "IGrouping" => items.Select(all => $"{all}.GroupBy(one => one.Key, one => one.Value).First()"),
            _ => null,
        };
    }

    private static ProbeValues? OfOne(INamedTypeSymbol type, ProbeValues item, ProbeValues items)
    {
        var (name, itemType) = (type.Name, type.TypeArguments[0]);
        return name switch
        {
            "Nullable" => new(item.Count + 1, choice => $"{choice} == {item.Count} ? null : ({type}){item.At(choice)}"),
            "Lazy" => item.Select(one => $"new {type}(() => {one})"),
            "IEquatable" or "IComparable" => item.As(type),
            "IEnumerable" => new(2 * items.Count, choice =>
                $"{choice} % 2 == 0 ? {items.At($"{choice} / 2")} : Edges.Lazy({items.At($"{choice} / 2")})"
            ),
            "IEnumerator" => items.Select(all => $"Edges.Lazy({all}).GetEnumerator()"),
            "IOrderedEnumerable" => items.Select(all => $"{all}.OrderBy(one => Harness.Rank(one))"),
            "List" or "IList" or "ICollection" or "IReadOnlyList" or "IReadOnlyCollection" => items.Select(all =>
                $"({type})new List<{itemType}>({all})"
            ),
            "HashSet" or "ISet" or "IReadOnlySet" => items.Select(all =>
                $"({type})Edges.Used(new HashSet<{itemType}>(), {all})"
            ),
            "SortedSet" => items.Select(all => $"new {type}({all}, {OrderOf(itemType)})"),
            "Queue"
            or "Stack"
            or "LinkedList"
            or "ReadOnlyCollection"
            or "ArraySegment"
            or "Memory"
            or "ReadOnlyMemory" => items.Select(all => $"new {type}({all})"),
            "Collection" or "ObservableCollection" => items.Select(all => $"new {type}({all}.ToList())"),
            "LinkedListNode" => items.Select(all => $"new LinkedList<{itemType}>({all}).First"),
            "ImmutableArray" or "ImmutableList" or "ImmutableQueue" or "ImmutableStack" or "ImmutableHashSet" =>
                items.Select(all => $"{name}.CreateRange({all})"),
            "IImmutableList" => items.Select(all => $"({type})ImmutableList.CreateRange({all})"),
            "ImmutableSortedSet" => items.Select(all => $"{name}.CreateRange({OrderOf(itemType)}, {all})"),
            "FrozenSet" => items.Select(all => $"{all}.ToFrozenSet()"),
            "ArrayBufferWriter" => Among($"new {type}()"),
            _ => null,
        };
    }

    private static string OrderOf(ITypeSymbol key) =>
        key.SpecialType == SpecialType.System_String ? "StringComparer.Ordinal" : $"Comparer<{key}>.Default";

    /// <summary>The analyzer allows only the ordinal comparisons.</summary>
    private static ProbeValues OfEnum(ITypeSymbol type) =>
        Among([
            .. type.GetMembers()
                .OfType<IFieldSymbol>()
                .Where(one =>
                    type.Name != nameof(StringComparison) || one.Name.StartsWith("Ordinal", StringComparison.Ordinal)
                )
                .Select(one => $"{type}.{one.Name}"),
        ]);

    /// <summary>A function of its arguments, which gives many of them the same result.</summary>
    private static ProbeValues? OfDelegate(ITypeSymbol type, IMethodSymbol method)
    {
        if (method.Parameters.Any(one => one.Type.IsRefLikeType || one.RefKind != RefKind.None))
            return null;
        var names = method.Parameters.Select(one => $"p{one.Ordinal}").ToArray();
        var rank = string.Join(" + ", names.Select(name => $"Harness.Rank({name})").Append("0"));
        var body =
            method.ReturnsVoid ? $"Harness.Out({rank})"
            : type.Name == "Comparison" ? "Harness.Rank(p0) - Harness.Rank(p1)"
            : Of(method.ReturnType) is { } result ? result.At($"(({rank}) % {result.Count})")
            : null;
        return body is null ? null : Among($"({type})(({string.Join(", ", names)}) => {body})");
    }

    /// <summary>The characters of a string, or room for a result.</summary>
    public static ProbeValues OfText(string name) =>
        name == "destination"
            ? Among("new char[2]", "new char[400]")
            : Edge(name == "format" ? "Formats" : "Strings").Select(one => $"({one} ?? \"\").ToCharArray()");

    public static ProbeValues? Items(ITypeSymbol item) => Of(item)?.AsItems($"{item}");

    private static ProbeValues Of(string edges, string item) =>
        Edge(edges).Select(one => $"({item}){one}").AsItems(item);

    private static ProbeValues Edge(string name) => new(Lengths[name], choice => $"Edges.{name}[{choice}]");

    private static ProbeValues Among(params string[] values)
    {
        var arms = values.Select((value, i) => $"{(i < values.Length - 1 ? i : "_")} => {value}");
        return new(values.Length, choice => $"(({choice}) switch {{ {string.Join(", ", arms)} }})");
    }

    public ProbeValues Select(Func<string, string> change) => new(Count, choice => $"({change(At(choice))})");

    private ProbeValues As(ITypeSymbol type) => Select(one => $"({type}){one}");

    private ProbeValues AsItems(string item)
    {
        // Nested lambdas need different names.
        var index = $"k{item.Length}";
        return new(SequenceCount, choice => $"Edges.Items<{item}>({choice}, {Count}, {index} => {At(index)})");
    }
}
