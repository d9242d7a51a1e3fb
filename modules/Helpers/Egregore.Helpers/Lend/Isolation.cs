using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Egregore.Sandbox.Worker;

namespace Egregore.Helpers.Lend;

/// <summary>
/// Builds the command that starts a worker. Under bubblewrap, it has namespaces of its own, no network and no home
/// folder, and can read only the .NET runtime, this program and the system's libraries. Without bubblewrap, it is an
/// ordinary process, and only WebAssembly isolates a task.
/// </summary>
internal static class Isolation
{
    private static readonly string[] Libraries = ["/lib", "/lib64", "/usr/lib", "/usr/lib64", "/etc/ld.so.cache"];

    /// <summary>The path of bubblewrap, or null.</summary>
    public static string? FindBubblewrap() => Find("bwrap");

    /// <summary>The command for the worker, which is installed next to this assembly.</summary>
    /// <param name="bubblewrap">The path of bubblewrap; null for an ordinary process.</param>
    /// <param name="memoryBytes">The limit of the worker's heap.</param>
    /// <param name="pagesMax">The memory limit of a run, in pages of 64 KiB.</param>
    public static ProcessStartInfo Worker(string? bubblewrap, long memoryBytes, int pagesMax) =>
        Program(bubblewrap, typeof(WorkerFrame).Assembly.Location, memoryBytes, $"{pagesMax}");

    /// <summary>A .NET program, isolated as a worker is.</summary>
    public static ProcessStartInfo Program(
        string? bubblewrap,
        string assembly,
        long memoryBytes,
        params string[] arguments
    )
    {
        var root = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", ".."));
        var start = new ProcessStartInfo
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        var command = new List<string>();
        if (Find("nice") is { } nice)
            command.AddRange([nice, "-n", "10"]);
        if (bubblewrap is not null)
            command.AddRange([bubblewrap, .. BubblewrapArguments(root, Path.GetDirectoryName(assembly)!), "--"]);
        // A self-contained game has a launcher for the worker instead of the program `dotnet`.
        var extension = OperatingSystem.IsWindows() ? ".exe" : null;
        var dotnet = Path.Combine(root, "dotnet" + extension);
        command.AddRange(File.Exists(dotnet) ? [dotnet, assembly] : [Path.ChangeExtension(assembly, extension)]);
        command.AddRange(arguments);
        start.FileName = command[0];
        foreach (var argument in command.Skip(1))
            start.ArgumentList.Add(argument);
        // The helper's environment may contain an API key.
        start.Environment.Clear();
        // Windows finds some of its own libraries through this variable.
        if (OperatingSystem.IsWindows())
            start.Environment["SystemRoot"] = Environment.GetEnvironmentVariable("SystemRoot");
        start.Environment["DOTNET_GCHeapHardLimit"] = memoryBytes.ToString("x", CultureInfo.InvariantCulture);
        start.Environment["DOTNET_gcServer"] = "0";
        start.Environment["DOTNET_gcConcurrent"] = "0";
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        start.Environment["DOTNET_NOLOGO"] = "1";
        return start;
    }

    // --new-session stops input being injected into the terminal. The empty mounts come before the read-only ones,
    // because the program may be under /tmp.
    private static string[] BubblewrapArguments(string runtime, string program) =>
        [
            .. "--unshare-all --die-with-parent --new-session --cap-drop ALL --uid 65534 --gid 65534".Split(' '),
            .. "--hostname worker --proc /proc --dev /dev --tmpfs /tmp".Split(' '),
            .. Libraries.SelectMany(path => new[] { "--ro-bind-try", path, path }),
            .. new[] { runtime, program }.SelectMany(path => new[] { "--ro-bind", path, path }),
            .. "--remount-ro / --chdir /".Split(' '),
        ];

    private static string? Find(string name)
    {
        if (!OperatingSystem.IsLinux())
            return null;
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(
            ':',
            StringSplitOptions.RemoveEmptyEntries
        );
        return folders
            .Concat(["/usr/bin", "/bin"])
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(File.Exists);
    }
}
