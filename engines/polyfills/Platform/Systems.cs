using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Egregore.Polyfills;

/// <summary>
/// Retargeted code takes the portable way wherever it has a special one, and does not depend on a JIT.
/// </summary>
[Substitutes(typeof(OperatingSystem), typeof(RuntimeFeature), typeof(Environment))]
public static class Systems
{
    public static bool IsBrowser() => false;

    public static bool IsLinux() => false;

    public static bool IsWindows() => Environment.OSVersion.Platform == PlatformID.Win32NT;

    public static bool get_IsDynamicCodeSupported() => false;

    public static long get_TickCount64() => (long)(Stopwatch.GetTimestamp() * (1e3 / Stopwatch.Frequency));
}

/// <summary>The engine asks only whether it runs under Wine.</summary>
[Replaces("System.Runtime.InteropServices.NativeLibrary")]
public static class NativeLibrary
{
    public static IntPtr Load(string path) => IntPtr.Zero;

    public static bool TryGetExport(IntPtr library, string name, out IntPtr address)
    {
        address = IntPtr.Zero;
        return false;
    }
}

/// <summary>Unlike those of the package Polyfill, these need no thread and no timer of their own.</summary>
[Substitutes(typeof(Task), typeof(CancellationTokenSource))]
public static class Tasks
{
    public static Task CancelAsync(CancellationTokenSource source)
    {
        source.Cancel();
        return Task.CompletedTask;
    }

    public static CancellationTokenSource CreateLinkedTokenSource(CancellationToken token) =>
        CancellationTokenSource.CreateLinkedTokenSource([token]);

    public static Task<Task> WhenAny(Task one, Task other) => Task.WhenAny([one, other]);
}

/// <summary>.NET Standard has these methods, but as protected ones.</summary>
[Substitutes(typeof(BinaryReader), typeof(BinaryWriter))]
public static class VariableLengthIntegers
{
    public static int Read7BitEncodedInt(BinaryReader reader)
    {
        var value = 0;
        for (var shift = 0; shift < 28; shift += 7)
        {
            var next = reader.ReadByte();
            value |= (next & 0x7F) << shift;
            if (next < 0x80)
                return value;
        }

        var last = reader.ReadByte();
        return last < 0x10 ? value | (last << 28) : throw new FormatException("The integer has more than 32 bits.");
    }

    public static void Write7BitEncodedInt(BinaryWriter writer, int value)
    {
        var rest = (uint)value;
        for (; rest >= 0x80; rest >>= 7)
            writer.Write((byte)(rest | 0x80));
        writer.Write((byte)rest);
    }
}

[Replaces("System.IO.FileStreamOptions")]
public sealed class FileStreamOptions
{
    public FileMode Mode { get; set; } = FileMode.Open;

    public FileAccess Access { get; set; } = FileAccess.Read;

    public UnixFileMode? UnixCreateMode { get; set; }
}

[Substitutes(typeof(File), typeof(FileStream))]
public static class Files
{
    public static FileStream New(string path, FileStreamOptions options)
    {
        var file = new FileStream(path, options.Mode, options.Access);
        try
        {
            if (options.UnixCreateMode is { } mode)
                _ = chmod(path, (int)mode);
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            // Phones and consoles give each app a folder that no other one can read.
        }

        return file;
    }

    public static void Move(string from, string to, bool overwrite)
    {
        if (overwrite && File.Exists(to))
            File.Replace(from, to, destinationBackupFileName: null);
        else
            File.Move(from, to);
    }

    [DllImport("libc")]
    private static extern int chmod(string path, int mode);
}
