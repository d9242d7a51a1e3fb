using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace Egregore.Interop;

/// <summary>Lets GDScript call the functions of egregore.h, and read and write what their structs point to.</summary>
/// <remarks>Like a C program, the addon guarantees that its addresses, offsets and sizes are valid.</remarks>
internal static unsafe class GodotCalls
{
    private const int ArgumentsMax = 6;

    private static readonly ConcurrentDictionary<string, nint> Functions = [];

    [ThreadStatic]
    private static Arena? _stored;

    /// <summary>Why a value could not be written. The next function of egregore.h fails with it.</summary>
    [ThreadStatic]
    private static Exception? _problem;

    /// <summary>Holds what the arguments of the next function of egregore.h point to.</summary>
    private static Arena Stored => _stored ??= new();

    public static void Invoke(ReadOnlySpan<GodotVariant> arguments, GodotVariant result)
    {
        try
        {
            Run(arguments[0].ToText(), arguments[1..], result);
        }
        catch (Exception e)
        {
            _problem ??= e;
            result.Set(0);
        }
    }

    private static void Run(string function, ReadOnlySpan<GodotVariant> arguments, GodotVariant result)
    {
        switch (function)
        {
            case "copy" when arguments is [var from, var to, var size]:
                NativeMemory.Copy((void*)from.Word, (void*)to.Word, (nuint)size.Word);
                break;
            case "store" when arguments is [var bytes, var size]:
                result.Set(Stored.Bytes(size.Word == 0 ? default : new((void*)bytes.Word, (int)size.Word)).Items);
                break;
            case "read_text" when arguments is [var bytes, var at]:
                result.Set(((CList*)(bytes.Word + at.Word))->ToText());
                break;
            case "write_text" when arguments is [var bytes, var at, var text]:
                *(CList*)(bytes.Word + at.Word) = Stored.Text(text.ToText());
                break;
            case "read_peer" when arguments is [var bytes, var at]:
                var id = Marshalling.Read(*(CPeer*)(bytes.Word + at.Word));
                result.Set(id.IsNone ? "" : id.ToString());
                break;
            case "write_peer" when arguments is [var bytes, var at, var text]:
                *(CPeer*)(bytes.Word + at.Word) = Marshalling.Write(ParsePeer(text.ToText()));
                break;
            case "refuse":
                throw new ArgumentException(arguments[0].ToText());
            case "last_error":
                result.Set(Marshal.PtrToStringUTF8(Boundary.LastError)!);
                break;
            default:
                result.Set((long)Call(function, arguments));
                break;
        }
    }

    private static PeerId ParsePeer(string text) =>
        PeerId.TryParse(text, out var id) || text == ""
            ? id
            : throw new ArgumentException($"'{text}' is no player's id.");

    /// <summary>All parameters are integers or pointers, and a 64-bit function ignores surplus ones.</summary>
    private static Status Call(string name, ReadOnlySpan<GodotVariant> arguments)
    {
        try
        {
            if (_problem is not null)
                return Boundary.Report(_problem);
            Span<nint> words = stackalloc nint[ArgumentsMax];
            for (var i = 0; i < arguments.Length; i++)
                words[i] = arguments[i].IsText ? Stored.Text(arguments[i].ToText()).Items : arguments[i].Word;
            var address = Functions.GetOrAdd(name, static name =>
                NativeLibrary.GetExport(ThisLibrary.Handle, "egregore_" + name)
            );
            var function = (delegate* unmanaged<nint, nint, nint, nint, nint, nint, Status>)address;
            return function(words[0], words[1], words[2], words[3], words[4], words[5]);
        }
        catch (Exception e)
        {
            return Boundary.Report(e);
        }
        finally
        {
            _problem = null;
            Stored.Reset();
        }
    }
}
