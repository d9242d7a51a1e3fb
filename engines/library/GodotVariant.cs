using System.Text;
using static Egregore.Interop.GodotExtension;

namespace Egregore.Interop;

/// <summary>The address of a value of GDScript, which is valid during one call.</summary>
internal readonly unsafe struct GodotVariant(nint address)
{
    private const int IntType = 2;
    private const int StringType = 4;
    private const int BytesType = 29;

    /// <summary>Stands for U+0000, which Godot's strings cannot hold.</summary>
    private const char Zero = '\uFFFF';

    private static readonly void* TypeOf = Function("variant_get_type"u8);
    private static readonly void* GetterOf = Function("variant_get_ptr_internal_getter"u8);
    private static readonly void* ConstructorOf = Function("get_variant_from_type_constructor"u8);
    private static readonly void* ByteAt = Function("packed_byte_array_operator_index"u8);
    private static readonly void* ToUtf16 = Function("string_to_utf16_chars"u8);
    private static readonly void* FromUtf32 = Function("string_new_with_utf32_chars"u8);

    public bool IsText => Type == StringType;

    /// <summary>An int, or the address of the bytes of a PackedByteArray, which must not be empty.</summary>
    public nint Word =>
        Type == BytesType
            ? ((delegate* unmanaged<nint, long, nint>)ByteAt)(Contents(BytesType), 0)
            : *(nint*)Contents(IntType);

    private int Type => ((delegate* unmanaged<nint, int>)TypeOf)(address);

    public string ToText()
    {
        var copy = (delegate* unmanaged<nint, char*, long, long>)ToUtf16;
        var text = new char[copy(Contents(StringType), null, 0)];
        fixed (char* start = text)
            copy(Contents(StringType), start, text.Length);
        return new string(text).Replace(Zero, '\0');
    }

    /// <summary>Sets a variant that is null.</summary>
    public void Set(long number) => Construct(IntType, number);

    /// <summary>Sets a variant that is null. From UTF-8 or UTF-16, Godot would drop a leading U+FEFF.</summary>
    public void Set(string text)
    {
        // An empty string is a null pointer, and can be overwritten.
        Construct(StringType, 0);
        fixed (byte* start = Encoding.UTF32.GetBytes(text.Replace('\0', Zero) + '\0'))
            ((delegate* unmanaged<nint, byte*, void>)FromUtf32)(Contents(StringType), start);
    }

    private void Construct(int type, long value) =>
        ((delegate* unmanaged<int, delegate* unmanaged<nint, long*, void>>)ConstructorOf)(type)(address, &value);

    private nint Contents(int type) =>
        Type == type
            ? ((delegate* unmanaged<int, delegate* unmanaged<nint, nint>>)GetterOf)(type)(address)
            : throw new ArgumentException($"A value has the Variant.Type {Type} instead of {type}.");
}
