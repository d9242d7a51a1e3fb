using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Interop;

/// <summary>Keeps this library loaded. Mono and Godot would unload it on exit, while .NET still runs in it.</summary>
internal static unsafe class ThisLibrary
{
    /// <summary>The system's handle of the library; 0 if the system does not know it.</summary>
    public static nint Handle { get; private set; }

    /// <summary>Runs when the first function is called, which also starts .NET's threads.</summary>
    [ModuleInitializer]
    public static void Pin() => Handle = Open((nint)(delegate* <void>)&Pin);

    /// <summary>Opens the library that contains an address, and never closes it.</summary>
    private static nint Open(nint address)
    {
        if (OperatingSystem.IsWindows())
        {
            const uint PinFromAddress = 1 | 4;
            var getModule = NativeLibrary.GetExport(NativeLibrary.Load("kernel32.dll"), "GetModuleHandleExW");
            nint module = 0;
            ((delegate* unmanaged<uint, nint, nint*, int>)getModule)(PinFromAddress, address, &module);
            return module;
        }

        // A Dl_info has four pointers, of which the first is the path.
        var info = stackalloc nint[4];
        var dladdr = NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "dladdr");
        var isFound = ((delegate* unmanaged<nint, nint*, int>)dladdr)(address, info) != 0;
        return isFound ? NativeLibrary.Load(Marshal.PtrToStringUTF8(info[0])!) : 0;
    }
}
