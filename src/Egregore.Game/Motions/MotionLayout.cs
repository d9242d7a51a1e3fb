using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.InteropServices;
using Egregore.Internal;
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

    /// <summary>The numbers, bools and enums of a struct and of the structs in it, in the order of offsets.</summary>
    /// <exception cref="ArgumentException">A type is unsupported. The build reports this as EGGAME032.</exception>
    public static MotionField[] FieldsOf<[DynamicallyAccessedMembers(Members)] T>()
        where T : unmanaged
    {
        // An integer has no named fields.
        if (typeof(T).IsPrimitive && Type.GetTypeCode(typeof(T)) is >= TypeCode.SByte and <= TypeCode.UInt64)
            return [];
        return [.. Describe<T>(typeof(T), "", value => value).OrderBy(field => field.Offset)];
    }

    /// <summary>The fields of one struct.</summary>
    [UnconditionalSuppressMessage(
        "Trimming",
        "IL2070",
        Justification = "The trimmer keeps the fields of sequential structs, and an export lists them for Native AOT."
    )]
    public static FieldInfo[] PartsOf(Type type) =>
        type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);

    /// <summary>Its name in the source. A property's own field is named <c>&lt;X&gt;k__BackingField</c>.</summary>
    public static string NameOf(FieldInfo part) =>
        part.Name is ['<', .. var rest] ? rest[..rest.IndexOf('>')] : part.Name;

    private static List<MotionField> Describe<T>(Type owner, string path, Func<object, object> readOwner)
        where T : unmanaged
    {
        if (owner.IsPrimitive || owner.IsGenericType || (path != "" && PartsOf(owner).Length == 0))
        {
            throw new ArgumentException(
                $"{typeof(T).Name}{path} is a {owner.Name}: use a struct of numbers, bools, enums and vectors."
            );
        }

        List<MotionField> fields = [];
        foreach (var part in PartsOf(owner))
        {
            // An aim is one number, without a part.
            var name = owner == typeof(Aim) && path != "" ? path : $"{path}.{NameOf(part)}";
            object Read(object value) => part.GetValue(readOwner(value))!;
            if (NameOf(part.FieldType) is not { } type)
            {
                fields.AddRange(Describe<T>(part.FieldType, name, Read));
                continue;
            }

            fields.Add(
                new(name[1..], type, OffsetOf<T>(Read))
                {
                    Source = part,
                    IsFlags = part.FieldType.IsDefined(typeof(FlagsAttribute), inherit: false),
                    Analog = part.GetCustomAttribute<AnalogAttribute>()?.Kind ?? AnalogKind.None,
                }
            );
        }

        return fields;
    }

    /// <summary>
    /// The first byte that changes a field. <c>Marshal.OffsetOf</c> needs data that Native AOT does not generate.
    /// </summary>
    private static int OffsetOf<T>(Func<object, object> read)
        where T : unmanaged
    {
        var probe = default(T);
        var zero = read(probe);
        for (var offset = 0; ; offset++)
        {
            MemoryMarshal.AsBytes(new Span<T>(ref probe))[offset] = 1;
            if (!zero.Equals(read(probe)))
                return offset;
        }
    }

    private static string? NameOf(Type type) =>
        Type.GetTypeCode(type) switch
        {
            TypeCode.SByte => "byte",
            TypeCode.Byte or TypeCode.Boolean => "ubyte",
            TypeCode.Int16 => "short",
            TypeCode.UInt16 => "ushort",
            TypeCode.Int32 => "int",
            TypeCode.UInt32 => "uint",
            TypeCode.Int64 => "long",
            TypeCode.UInt64 => "ulong",
            TypeCode.Single => "float",
            TypeCode.Double => "double",
            _ => null,
        };
}
