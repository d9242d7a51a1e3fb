using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Egregore.Modules;

namespace Egregore;

/// <summary>Finds the fields of a motion's state or input, also in trimmed and native code.</summary>
internal static class MotionLayout
{
    /// <summary>The members of these structs that the trimmer must preserve.</summary>
    public const DynamicallyAccessedMemberTypes Members =
        DynamicallyAccessedMemberTypes.PublicFields
        | DynamicallyAccessedMemberTypes.NonPublicFields
        | DynamicallyAccessedMemberTypes.PublicConstructors;

    /// <exception cref="ArgumentException">The struct has padding, or a field of an unsupported type.</exception>
    public static MotionField[] FieldsOf<[DynamicallyAccessedMembers(Members)] T>(bool isInput = false)
        where T : unmanaged
    {
        var type = typeof(T);
        // A primitive type has no named fields.
        if (type.IsPrimitive)
            return NameOf(type) is null ? throw Unsupported("A motion's state or input", type) : [];
        var fields = type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .SelectMany(field => Describe<T>(field, isInput))
            .OrderBy(field => field.Offset)
            .ToArray();
        return fields.Sum(field => field.SizeBytes) == Unsafe.SizeOf<T>()
            ? fields
            : throw new ArgumentException(
                $"{type.Name} has gaps between or after its fields, and states are compared byte by byte: mark it "
                    + "[StructLayout(LayoutKind.Sequential, Pack = 1)]."
            );
    }

    /// <summary>Pages and exported libraries see only integers: the stick Move is MoveX and MoveY there.</summary>
    private static MotionField[] Describe<T>(FieldInfo field, bool isInput)
        where T : unmanaged
    {
        // A record's or property's own field is named <X>k__BackingField.
        var name = field.Name is ['<', .. var rest] ? rest[..rest.IndexOf('>')] : field.Name;
        var type = field.FieldType;
        if (type == typeof(Stick) && OffsetOf<T>(field) is var at)
            return [new(name + "X", "byte", at) { Analog = AnalogKind.Stick }, new(name + "Y", "byte", at + 1)];
        if (type == typeof(Aim))
            return [new(name, "ushort", OffsetOf<T>(field)) { Analog = AnalogKind.Aim }];
        if (type == typeof(bool) && isInput)
            return [new(name, "ubyte", OffsetOf<T>(field)) { IsBool = true }];
        return
        [
            new(name, NameOf(type) ?? throw Unsupported($"{typeof(T).Name}.{name}", type), OffsetOf<T>(field))
            {
                IsFlags = type.IsDefined(typeof(FlagsAttribute), inherit: false),
                Analog = field.GetCustomAttribute<AnalogAttribute>()?.Kind ?? AnalogKind.None,
            },
        ];
    }

    /// <summary>
    /// The first byte that changes the field. <c>Marshal.OffsetOf</c> needs data that Native AOT does not generate.
    /// </summary>
    private static int OffsetOf<T>(FieldInfo field)
        where T : unmanaged
    {
        var probe = default(T);
        var zero = field.GetValue(probe)!;
        for (var offset = 0; ; offset++)
        {
            MemoryMarshal.AsBytes(new Span<T>(ref probe))[offset] = 1;
            if (!zero.Equals(field.GetValue(probe)))
                return offset;
        }
    }

    private static ArgumentException Unsupported(string name, Type type)
    {
        var reason = Type.GetTypeCode(type) switch
        {
            TypeCode.Boolean => "Only a field of an input can be a bool, so use a byte and compare it with 0.",
            TypeCode.Single or TypeCode.Double =>
                "Floating-point results can differ between machines, so count in 1/256 unit, for example.",
            _ when type == typeof(Position) => "Fields cannot be nested, so store its RawX and RawY in two ints.",
            _ => "Pages and stored positions support no other type.",
        };
        return new ArgumentException($"{name} is a {type.Name}: use an integer or an enum. {reason}");
    }

    private static string? NameOf(Type type) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.SByte => "byte",
            TypeCode.Byte => "ubyte",
            TypeCode.Int16 => "short",
            TypeCode.UInt16 => "ushort",
            TypeCode.Int32 => "int",
            TypeCode.UInt32 => "uint",
            TypeCode.Int64 => "long",
            TypeCode.UInt64 => "ulong",
            _ => null,
        };
}
