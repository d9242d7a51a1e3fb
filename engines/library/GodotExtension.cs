using System.Runtime.InteropServices;
using System.Text;

namespace Egregore.Interop;

/// <summary>
/// Makes this library a GDExtension with one static method, <c>EgregoreLibrary.invoke(function, ...)</c>, which
/// <see cref="GodotCalls"/> implements. Names, numbers and layouts are those of gdextension_interface.h in Godot 4.4.
/// </summary>
internal static unsafe class GodotExtension
{
    private const int SceneLevel = 2;
    private const uint StaticVarargMethod = 1 | 16 | 32;
    private const uint NilIsVariant = 1 << 17;

    private static delegate* unmanaged<byte*, void*> _getProcAddress;
    private static nint _library;
    private static nint _className;

    /// <summary>Finds a function of Godot. The name is a literal, so a zero byte follows it.</summary>
    public static void* Function(ReadOnlySpan<byte> name)
    {
        fixed (byte* text = name)
            return _getProcAddress(text);
    }

    [UnmanagedCallersOnly(EntryPoint = "egregore_godot_init")]
    private static byte Enter(delegate* unmanaged<byte*, void*> getProcAddress, nint library, Initialization* result)
    {
        _getProcAddress = getProcAddress;
        _library = library;
        *result = new Initialization
        {
            MinimumLevel = SceneLevel,
            Initialize = &Initialize,
            Deinitialize = &Deinitialize,
        };
        return Marshalling.Write(ThisLibrary.Handle != 0);
    }

    [UnmanagedCallersOnly]
    private static void Initialize(nint userData, int level)
    {
        if (level != SceneLevel)
            return;
        var className = _className = NewName("EgregoreLibrary"u8);
        var parentName = NewName("Object"u8);
        var info = new ClassInfo { IsAbstract = 1, IsExposed = 1 };
        var addClass = Function("classdb_register_extension_class4"u8);
        ((delegate* unmanaged<nint, nint*, nint*, ClassInfo*, void>)addClass)(_library, &className, &parentName, &info);

        // An empty String or StringName is a null pointer.
        nint empty = 0;
        var result = new PropertyInfo
        {
            Name = &empty,
            ClassName = &empty,
            HintString = &empty,
            Usage = NilIsVariant,
        };
        var methodName = NewName("invoke"u8);
        var method = new MethodInfo
        {
            Name = &methodName,
            Call = &Invoke,
            Flags = StaticVarargMethod,
            HasResult = 1,
            Result = &result,
        };
        var addMethod = Function("classdb_register_extension_class_method"u8);
        ((delegate* unmanaged<nint, nint*, MethodInfo*, void>)addMethod)(_library, &className, &method);
        Console.SetError(new Warnings());
    }

    [UnmanagedCallersOnly]
    private static void Deinitialize(nint userData, int level)
    {
        if (level != SceneLevel)
            return;
        Console.SetError(TextWriter.Null);
        var className = _className;
        var removeClass = Function("classdb_unregister_extension_class"u8);
        ((delegate* unmanaged<nint, nint*, void>)removeClass)(_library, &className);
    }

    [UnmanagedCallersOnly]
    private static void Invoke(nint userData, nint instance, nint arguments, long count, nint result, nint error) =>
        GodotCalls.Invoke(new ReadOnlySpan<GodotVariant>((void*)arguments, (int)count), new GodotVariant(result));

    private static nint NewName(ReadOnlySpan<byte> literal)
    {
        const byte IsStatic = 1;
        var create = (delegate* unmanaged<nint*, byte*, byte, void>)Function("string_name_new_with_latin1_chars"u8);
        nint name;
        fixed (byte* text = literal)
            create(&name, text, IsStatic);
        return name;
    }

    /// <summary>Shows desyncs and failed predictions in Godot's debugger, which ignores standard error.</summary>
    private sealed class Warnings : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void WriteLine(string? value)
        {
            var warn = (delegate* unmanaged<byte*, byte*, byte*, int, byte, void>)Function("print_warning"u8);
            fixed (byte* text = Encoding.GetBytes(value + '\0'))
            fixed (byte* source = "Egregore"u8)
                warn(text, source, source, 0, 0);
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Initialization
    {
        public int MinimumLevel;
        public nint UserData;
        public delegate* unmanaged<nint, int, void> Initialize;
        public delegate* unmanaged<nint, int, void> Deinitialize;
    }

    /// <summary>Its callbacks stay null, since the class has no instances.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 160)]
    private struct ClassInfo
    {
        public byte IsVirtual;
        public byte IsAbstract;
        public byte IsExposed;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct PropertyInfo
    {
        public int Type;
        public nint* Name;
        public nint* ClassName;
        public uint Hint;
        public nint* HintString;
        public uint Usage;
    }

    /// <summary>The remaining fields stay zero, since the method declares no parameters.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 88)]
    private struct MethodInfo
    {
        public nint* Name;
        public nint UserData;
        public delegate* unmanaged<nint, nint, nint, long, nint, nint, void> Call;
        public nint PointerCall;
        public uint Flags;
        public byte HasResult;
        public PropertyInfo* Result;
    }
}
