using System.Collections;
using System.Globalization;
using System.Reflection;

namespace Egregore.Games;

/// <summary>Makes and prints values of any supported type by reflection, without the engine's code.</summary>
internal sealed class RandomValues(int seed, bool positionsFitFloats = false)
{
    /// <summary>Below it, collections are empty and nullable values are null.</summary>
    private const int DepthMax = 7;

    private readonly Random _random = new(seed);
    private readonly NullabilityInfoContext _nullability = new();

    /// <summary>Equal for values with equal contents, whatever the order of their sets and dictionaries.</summary>
    public static string Print(object? value) =>
        value switch
        {
            null => "null",
            string text => $"'{text}'",
            ReadOnlyMemory<byte> bytes => Print(bytes.ToArray()),
            Position at => Print((at.RawX, at.RawY, at.RawZ)),
            IConvertible or PeerId => Convert.ToString(value, CultureInfo.InvariantCulture)!,
            IList list => $"[{string.Join(", ", list.Cast<object>().Select(Print))}]",
            IEnumerable set => Print(set.Cast<object>().Select(Print).Order(StringComparer.Ordinal).ToArray()),
            _ => value.GetType().Name + Print(FieldsOf(value.GetType()).Select(one => one.GetValue(value)).ToArray()),
        };

    public Hoard.Chest Chest(int slot) =>
        (Hoard.Chest)Make(typeof(Hoard.Chest), null, 0)! with
        {
            Shelf = "top",
            Slot = slot,
        };

    private static FieldInfo[] FieldsOf(Type type) =>
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);

    private object? Make(Type type, NullabilityInfo? info, int depth)
    {
        if (info?.ReadState == NullabilityState.Nullable && (depth > DepthMax || _random.Next(3) == 0))
            return null;
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (Leaf(type) is { } leaf)
            return leaf;
        if (type.IsAbstract)
        {
            return Make(
                OneOf([.. type.Assembly.GetTypes().Where(one => !one.IsAbstract && one.IsAssignableTo(type))]),
                null,
                depth + 1
            );
        }
        if (type.IsAssignableTo(typeof(IEnumerable)))
            return Collection(type, info!.GenericTypeArguments, depth);
        var value = System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(type);
        foreach (var (i, field) in FieldsOf(type).Index())
        {
            var own = type.IsGenericType
                ? info!.GenericTypeArguments[i % type.GenericTypeArguments.Length]
                : _nullability.Create(field);
            field.SetValue(value, Make(field.FieldType, own, depth + 1));
        }
        return value;
    }

    private object Collection(Type type, NullabilityInfo[] parts, int depth)
    {
        var items = type.GetField("Empty")!.GetValue(null)!;
        var add = type.GetMethod(parts.Length == 2 ? "SetItem" : "Add")!;
        for (var left = depth > DepthMax ? 0 : _random.Next(4); left > 0; left--)
            items = add.Invoke(items, [.. parts.Select(part => Make(part.Type, part, depth + 1))])!;
        return items;
    }

    private object? Leaf(Type type)
    {
        var bits = OneOf(0, 1, -1, long.MinValue, long.MaxValue, (1L << 53) + 1, _random.NextInt64());
        return type.Name switch
        {
            _ when type.IsEnum => OneOf([.. Enum.GetValues(type).Cast<object>()]),
            nameof(Boolean) => bits > 0,
            nameof(SByte) => (sbyte)bits,
            nameof(Byte) => (byte)bits,
            nameof(Int16) => (short)bits,
            nameof(UInt16) => (ushort)bits,
            nameof(Int32) => (int)bits,
            nameof(UInt32) => (uint)bits,
            nameof(Int64) => bits,
            nameof(UInt64) => (ulong)bits,
            nameof(Single) => OneOf(0, -0f, float.Epsilon, float.MinValue, _random.NextSingle()),
            nameof(Double) => OneOf(0, -0d, double.Epsilon, double.MaxValue, _random.NextDouble()),
            nameof(String) => string.Concat(
                _random.GetItems(["\0", "\uFEFF", "😀", "é", "__proto__", "B", "a"], _random.Next(3))
            ),
            nameof(Position) when positionsFitFloats => Position.FromRaw((int)bits >> 7, (short)bits, (sbyte)bits),
            nameof(PeerId) => new PeerId((ulong)bits, 1),
            "ReadOnlyMemory`1" => new ReadOnlyMemory<byte>(BitConverter.GetBytes(bits), 0, _random.Next(3)),
            _ => (object?)null,
        };
    }

    private T OneOf<T>(params T[] values) => values[_random.Next(values.Length)];
}
