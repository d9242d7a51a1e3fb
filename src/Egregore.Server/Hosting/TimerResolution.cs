using System.Runtime.InteropServices;

namespace Egregore.Server.Hosting;

/// <summary>Windows rounds a thread's waits up to 15.6 ms, almost a tick, unless its process asks for less.</summary>
internal static partial class TimerResolution
{
    private const uint PeriodMs = 1;
    private const nint CurrentProcess = -1;
    private const int ProcessPowerThrottling = 4;
    private const uint IgnoreTimerResolution = 4;

    /// <summary>Makes all waits and sleeps of this process exact to a millisecond, until it exits.</summary>
    public static void Raise()
    {
        if (!OperatingSystem.IsWindows())
            return;
        _ = TimeBeginPeriod(PeriodMs);
        // Otherwise Windows 11 ignores the request while the window is hidden. Earlier versions refuse this call.
        // PROCESS_POWER_THROTTLING_STATE: its version, the mechanisms to set, and those of them that are on.
        ReadOnlySpan<uint> state = [1, IgnoreTimerResolution, 0];
        _ = SetProcessInformation(CurrentProcess, ProcessPowerThrottling, state, state.Length * sizeof(uint));
    }

    [LibraryImport("winmm", EntryPoint = "timeBeginPeriod")]
    private static partial uint TimeBeginPeriod(uint periodMs);

    [LibraryImport("kernel32")]
    private static partial int SetProcessInformation(nint process, int kind, ReadOnlySpan<uint> state, int sizeBytes);
}
