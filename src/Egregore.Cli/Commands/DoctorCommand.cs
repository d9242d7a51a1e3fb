using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using Egregore.Server;
using Egregore.Server.Pages;

namespace Egregore.Cli.Commands;

/// <summary>
/// <c>egregore doctor</c>: lists the tools missing on this machine, what needs them, and how to install them.
/// </summary>
internal sealed class DoctorCommand : Command
{
    private readonly Option<bool> _json = new("--json") { Description = "One JSON line for each check" };

    public DoctorCommand()
        : base("doctor", "Check this machine for missing tools, and show how to install them")
    {
        Add(_json);
        SetAction((ParseResult result, CancellationToken cancel) => RunAsync(result.GetValue(_json), cancel));
    }

    private static async Task<int> RunAsync(bool json, CancellationToken cancel)
    {
        List<Check> checks = [];
        foreach (var tool in Tools())
            checks.Add(await CheckAsync(tool, cancel));
        checks.AddRange([Pages(), .. Configuration()]);
        foreach (var check in checks)
            Console.WriteLine(json ? JsonSerializer.Serialize(check, CliJson.Default.Check) : Line(check));
        var missing = checks.Count(check => check is { Ok: false, Required: true });
        if (!json)
            Console.WriteLine(missing == 0 ? "Ready" : $"{missing} missing");
        return missing == 0 ? ExitCodes.Success : ExitCodes.Environment;
    }

    private static string Line(Check check) =>
        $"{(check.Ok ? "ok     " : check.Required ? "MISSING" : "absent ")}  {check.Name, -18} "
        + $"{(check.Ok ? check.Found : $"for {check.For}; get it: {check.GetIt}")}";

    private static IEnumerable<Tool> Tools()
    {
        const string Building = "building pages with npm";
        // A published game needs no tools, and only the engine's developers run its tests.
        var isClone = IsInClone(new DirectoryInfo(AppContext.BaseDirectory));
        var sdk = Advice("Microsoft.DotNet.SDK.11", "--cask dotnet-sdk", "https://dotnet.microsoft.com");
        yield return new(".NET SDK 11", "dotnet --version", "building a game", sdk)
        {
            MajorMin = 11,
            IsRequired = isClone,
        };
        var node = Advice("OpenJS.NodeJS.LTS", "node", "https://nodejs.org");
        yield return new("Node 26 or later", "node --version", Building, node) { MajorMin = 26, IsRequired = isClone };
        // On Windows, npm is a batch file.
        var npm = OperatingSystem.IsWindows() ? "cmd /c npm --version" : "npm --version";
        yield return new("npm", npm, Building, "it comes with Node") { IsRequired = isClone };

        // The sandbox needs Linux, and ./test needs Debian.
        if (!OperatingSystem.IsLinux())
            yield break;
        const string Sandboxing = "sandboxing 'lend' workers (otherwise WebAssembly is their only isolation)";
        yield return Debian("bubblewrap", "bwrap --version", Sandboxing, "bubblewrap");
        if (!isClone)
            yield break;
        yield return Debian("Chromium", "chromium --version", "the browser tests", "chromium");
        yield return Debian("Firefox", "firefox-esr --version", "the browser tests of WebRTC", "firefox-esr");
        yield return Debian("flatc", "flatc --version", "tests of the wire format", "flatbuffers-compiler");
        yield return Debian("coturn", "turnserver --version", "tests of relayed links", "coturn");
        yield return Debian("Go", "go version", "tests against pion", "golang-go golang-github-pion-webrtc.v3-dev");
        yield return Debian("xdotool", "xdotool --version", "the test of a game's desktop window", "xdotool xvfb");
        yield return Debian("Redis", "redis-server --version", "'bench work' beside bullmq", "redis-server");
    }

    private static bool IsInClone(DirectoryInfo? folder) =>
        folder is not null && (File.Exists(Path.Combine(folder.FullName, "egregore.slnx")) || IsInClone(folder.Parent));

    private static string Advice(string winget, string brew, string site) =>
        OperatingSystem.IsWindows() ? $"winget install {winget}, or {site}"
        : OperatingSystem.IsMacOS() ? $"brew install {brew}, or {site}"
        : site;

    private static Tool Debian(string name, string command, string use, string packages) =>
        new(name, command, use, $"apt-get install {packages}");

    private static async Task<Check> CheckAsync(Tool tool, CancellationToken cancel)
    {
        var missing = new Check(tool.Name, false, "", tool.For, tool.IsRequired, tool.GetIt);
        var words = tool.Command.Split(' ');
        try
        {
            using var process = Process.Start(
                new ProcessStartInfo(words[0], words[1..])
                {
                    RedirectStandardOutput = true,
                    RedirectStandardError = true,
                }
            )!;
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(TimeSpan.FromSeconds(20));
            var text = (await process.StandardOutput.ReadToEndAsync(limit.Token)).Trim();
            await process.WaitForExitAsync(limit.Token);
            var major = int.TryParse(text.TrimStart('v').Split('.')[0], out var number) ? number : 0;
            return missing with
            {
                Ok = process.ExitCode == 0 && major >= tool.MajorMin,
                Found = text.Split('\r', '\n')[0],
            };
        }
        catch (Exception e)
            when (e is System.ComponentModel.Win32Exception
                || (e is OperationCanceledException && !cancel.IsCancellationRequested)
            )
        {
            return missing;
        }
    }

    private static Check Pages()
    {
        var found = PagePaths.Find();
        return new Check(
            "pages",
            found.Web is not null,
            found.Web ?? "",
            "the game in a browser",
            false,
            "./run builds them"
        );
    }

    /// <summary>Reads the options as <c>serve</c> would, if there is a game.</summary>
    private static Check[] Configuration()
    {
        if (Environment.GetEnvironmentVariable(GameLibrary.Variable) is not { } library || !File.Exists(library))
            return [];
        try
        {
            var serve = new ServeCommand(ServerModules.Of(GameLibrary.Load(library)));
            var options = serve.ReadOptions(serve.Parse([]), library);
            var found = $"{options.Url}, data in {Path.GetFullPath(options.DataFolder)}";
            return [new Check("valid options", true, found, "serve", true, "")];
        }
        catch (EgregoreEnvironmentException e)
        {
            return [new Check("valid options", false, "", "serve", true, e.Message)];
        }
    }

    /// <summary>A program to look for, with the command that prints its version.</summary>
    private sealed record Tool(string Name, string Command, string For, string GetIt)
    {
        public bool IsRequired { get; init; }
        public int MajorMin { get; init; }
    }

    /// <param name="Name">What was looked for.</param>
    /// <param name="Ok">Whether it is there and new enough.</param>
    /// <param name="Found">The version or file found.</param>
    /// <param name="For">What it is needed for.</param>
    /// <param name="Required">Whether the server cannot be started without it.</param>
    /// <param name="GetIt">How to get it.</param>
    internal sealed record Check(string Name, bool Ok, string Found, string For, bool Required, string GetIt);
}
