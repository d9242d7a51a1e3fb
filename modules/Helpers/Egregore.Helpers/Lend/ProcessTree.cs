using System.Globalization;

namespace Egregore.Helpers.Lend;

/// <summary>The resources of a process and its descendants, from /proc; zeros on other systems.</summary>
/// <param name="ResidentBytes">Their resident memory.</param>
/// <param name="CpuTicks">Processor time in clock ticks, in user and kernel mode.</param>
internal readonly record struct ProcessTree(long ResidentBytes, long CpuTicks)
{
    // Bubblewrap adds two processes around a worker; a worker starts none.
    private const int ProcessesMax = 256;
    private const int ThreadsMax = 1_024;

    public static ProcessTree Of(int root)
    {
        long resident = 0,
            ticks = 0;
        var waiting = new Stack<int>([root]);
        for (var seen = 0; waiting.Count > 0 && seen < ProcessesMax; seen++)
        {
            var id = waiting.Pop();
            try
            {
                var stat = File.ReadAllText($"/proc/{id}/stat");
                // The name in parentheses can contain spaces, so fields are counted after it. In proc(5), utime is
                // field 14, stime 15 and rss 24.
                var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
                ticks +=
                    long.Parse(fields[11], CultureInfo.InvariantCulture)
                    + long.Parse(fields[12], CultureInfo.InvariantCulture);
                resident += long.Parse(fields[21], CultureInfo.InvariantCulture) * Environment.SystemPageSize;
                // Each thread lists the children that it has started.
                foreach (var thread in Directory.EnumerateDirectories($"/proc/{id}/task").Take(ThreadsMax))
                {
                    foreach (
                        var child in File.ReadAllText(Path.Combine(thread, "children"))
                            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                    )
                    {
                        waiting.Push(int.Parse(child, CultureInfo.InvariantCulture));
                    }
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has ended, or this system has no /proc.
            }
        }

        return new ProcessTree(resident, ticks);
    }
}
