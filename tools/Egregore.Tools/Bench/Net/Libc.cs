using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Egregore.Tools.Bench.Net;

/// <summary>The 64-bit Linux system calls for which .NET has no API.</summary>
internal static partial class Libc
{
    public const short PollIn = 1;

    /// <summary>The time on <see cref="Stopwatch"/>'s clock, in microseconds.</summary>
    public static long NowUs => (long)Stopwatch.GetElapsedTime(0).TotalMicroseconds;

    /// <summary>The CPU time of this thread, in nanoseconds.</summary>
    public static long ThreadCpuNs()
    {
        const int ThreadClock = 3;
        Span<long> time = stackalloc long[2];
        _ = clock_gettime(ThreadClock, time);
        return (time[0] * 1_000_000_000) + time[1];
    }

    /// <summary>Waits for a time, or until a file is ready. .NET's own waits count whole milliseconds.</summary>
    public static void WaitUntil(long dueUs, Span<PollFile> files = default)
    {
        var waitUs = Math.Max(0, dueUs - NowUs);
        if (waitUs > 0 || !files.IsEmpty)
            _ = ppoll(files, (nuint)files.Length, [waitUs / 1_000_000, waitUs % 1_000_000 * 1_000], 0);
    }

    [LibraryImport("libc", SetLastError = true)]
    public static partial int setns(SafeHandle file, int type);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int ioctl(SafeHandle file, nuint request, Span<byte> argument);

    [LibraryImport("libc")]
    public static partial nint read(SafeHandle file, Span<byte> to, nint length);

    [LibraryImport("libc")]
    public static partial nint write(SafeHandle file, ReadOnlySpan<byte> from, nint length);

    [LibraryImport("libc")]
    public static partial int sched_setaffinity(int thread, nuint maskBytes, in ulong mask);

    [LibraryImport("libc")]
    private static partial int ppoll(Span<PollFile> files, nuint count, ReadOnlySpan<long> timeout, nint signals);

    [LibraryImport("libc")]
    private static partial int clock_gettime(int clock, Span<long> time);

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct PollFile(int Descriptor, short Events, short Ready = 0);
}
