using System.Runtime.InteropServices;

namespace Egregore.Sandbox;

/// <summary>
/// Lets managed code catch <see cref="DivideByZeroException"/> in a process that has loaded Wasmtime.
/// </summary>
/// <remarks>
/// On x64, a division by zero raises SIGFPE. Wasmtime's first engine installs a handler with <c>SA_ONSTACK</c>, which
/// passes foreign signals on to .NET. But .NET expects this signal on the thread's own stack, and crashes the process
/// when it throws from the alternate one. Wasmtime needs the alternate stack only for SIGSEGV.
/// </remarks>
internal static partial class DivisionSignal
{
    private const int SigFpe = 8;
    private const int OnStack = 0x0800_0000;

    // struct sigaction of glibc, in ints: the handler (8 bytes), the mask (128), the flags, and the restorer.
    private const int ActionInts = 38;
    private const int FlagsAt = 34;

    /// <summary>Call it after creating an engine.</summary>
    public static void UseThreadStack()
    {
        if (!OperatingSystem.IsLinux() || RuntimeInformation.ProcessArchitecture != Architecture.X64)
            return;
        var action = new int[ActionInts];
        if (SigAction(SigFpe, null, action) != 0 || (action[FlagsAt] & OnStack) == 0)
            return;
        action[FlagsAt] &= ~OnStack;
        _ = SigAction(SigFpe, action, null);
    }

    [LibraryImport("libc", EntryPoint = "sigaction")]
    private static partial int SigAction(int signal, [In] int[]? action, [Out] int[]? previous);
}
