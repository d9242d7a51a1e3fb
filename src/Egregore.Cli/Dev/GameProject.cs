using System.Diagnostics;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Egregore.Server;

namespace Egregore.Cli.Dev;

/// <summary>What a changed file needs.</summary>
internal enum SourceKind
{
    /// <summary>A reload of the pages.</summary>
    Page,

    /// <summary>The compiler alone, which already has the file on its command line.</summary>
    Compiled,

    /// <summary>MSBuild: a new or deleted file, the project, another project, a map or the settings.</summary>
    Other,
}

/// <summary>
/// A game's project. MSBuild takes seconds, so most edits repeat only the compiler's last command line, which
/// <c>Egregore.Weaver.targets</c> has recorded, and then run the weaver in this process.
/// </summary>
internal sealed partial class GameProject : IAsyncDisposable
{
    /// <summary>Added to the name of a built library of rules, it names the file with its build settings.</summary>
    public const string Extension = ".egregore-dev";

    private const int ErrorsMax = 10;

    /// <summary>If this process is killed, its compiler server exits after so long without work.</summary>
    private const int CompilerIdleSeconds = 1_800;

    private static readonly TimeSpan BuildTimeout = TimeSpan.FromMinutes(10);

    private readonly string _file;
    private readonly string _compilerPipe = $"egregore-dev-{Environment.ProcessId}";
    private readonly FileStream _lock;
    private ILookup<string, string> _settings = null!;
    private HashSet<string> _inputs = [];
    private HashSet<string> _assets = [];
    private MethodInfo? _weaver;
    private int _copies;

    private GameProject(string file, string library)
    {
        (_file, Library, Folder) = (file, library, Path.GetDirectoryName(file)!);
        ReadSettings();
        var work = Directory.CreateDirectory(Setting("work"));
        try
        {
            _lock = File.Open(work.FullName + ".lock", FileMode.Create, FileAccess.Write, FileShare.None);
        }
        catch (IOException e)
        {
            throw new EgregoreEnvironmentException($"egregore dev is already running in {Folder}", e);
        }

        work.Delete(recursive: true);
    }

    public string Folder { get; }

    /// <summary>The library that MSBuild writes. It is never loaded, since Windows would lock it.</summary>
    public string Library { get; }

    /// <summary>The folders of this project, and of the projects that it references.</summary>
    public IEnumerable<string> SourceFolders =>
        _settings["reference"]
            .Where(project => !Path.GetFileName(project).StartsWith("Egregore.", StringComparison.Ordinal))
            .Select(project => Path.GetDirectoryName(project)!)
            .Prepend(Folder);

    /// <summary>The tests, and a page that Vite serves.</summary>
    public IEnumerable<string> IgnoredFolders => _settings["ignored"];

    /// <summary>The files that get the game's TypeScript declarations.</summary>
    public IEnumerable<string> TypeFiles => _settings["types"];

    /// <summary>Whether code that browsers cannot run is refused.</summary>
    public bool IsChecked => !_settings["check"].Contains("false");

    /// <summary>Such a page contains the rules, so each edit needs MSBuild.</summary>
    private bool HasCSharpPage => _settings.Contains("page");

    /// <summary>Finds the project, and builds it unless <c>dotnet run</c> has just done so.</summary>
    /// <exception cref="EgregoreEnvironmentException">There is no game's project, or it does not build.</exception>
    public static async Task<GameProject> OpenAsync(string path, CancellationToken cancel)
    {
        path = Path.GetFullPath(path);
        var found = Directory.Exists(path) ? Directory.GetFiles(path, "*.csproj") : [path];
        if (found is not [var file] || !File.Exists(file))
        {
            throw new EgregoreEnvironmentException(
                $"{path} is not one game's project; name its .csproj with --project"
            );
        }
        var library = Environment.GetEnvironmentVariable(GameLibrary.Variable);
        if (!File.Exists(library + Extension) || !File.ReadLines(library + Extension).Contains($"project={file}"))
        {
            Console.WriteLine($"Building {Path.GetFileName(file)}");
            string[] build = ["build", file, "-t:Build", "-getProperty:TargetPath"];
            var (isBuilt, output) = await RunDotnetAsync(Path.GetDirectoryName(file)!, build, cancel);
            library = isBuilt ? output[0] : throw new EgregoreEnvironmentException(string.Join('\n', output));
        }

        return File.Exists(library + Extension)
            ? new GameProject(file, library!)
            : throw new EgregoreEnvironmentException(
                $"{file} is not a game: a class library with the package Egregore"
            );
    }

    public SourceKind KindOf(string path) =>
        _assets.Contains(path) || HasCSharpPage ? SourceKind.Other
        : _inputs.Contains(path) ? (File.Exists(path) ? SourceKind.Compiled : SourceKind.Other)
        : Path.GetExtension(path) is ".tmx" or ".tmj" or ".tsx" or ".tsj" or ".tx" or ".tj" or ".glb" or ".gltf"
            ? SourceKind.Other
        : path.StartsWith(Path.Combine(Folder, "wwwroot") + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            ? SourceKind.Page
        : SourceKind.Other;

    /// <summary>Copies MSBuild's output into a new folder, and returns the library in it.</summary>
    public string CopyOutput(bool hasRuntimes = false)
    {
        var (from, to) = (Path.GetDirectoryName(Library)!, Path.Combine(Setting("work"), $"{++_copies}"));
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var name = Path.GetRelativePath(from, file);
            var top = name.Split(Path.DirectorySeparatorChar)[0];
            if (top == "publish" || (top == "runtimes" && !hasRuntimes))
                continue;
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(to, name))!);
            File.Copy(file, Path.Combine(to, name));
        }

        return Path.Combine(to, Path.GetFileName(Library));
    }

    /// <summary>Deletes the folder of a copied library, if the operating system has released it.</summary>
    public static void DeleteCopy(string library)
    {
        try
        {
            Directory.Delete(Path.GetDirectoryName(library)!, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next start deletes it.
        }
    }

    /// <summary>Runs MSBuild. Returns a copy of the library, or else the errors.</summary>
    public async Task<(string? Library, string Errors)> BuildAsync(CancellationToken cancel)
    {
        Console.WriteLine($"Building {Path.GetFileName(_file)}");
        var (isBuilt, output) = await RunDotnetAsync(
            Folder,
            [
                "build",
                _file,
                "-c",
                Setting("configuration"),
                "-v:q",
                "-nologo",
                "-clp:NoSummary",
                "-p:_EgregoreEdit=true",
            ],
            cancel
        );
        ReadSettings();
        PrintWarnings(output);
        return isBuilt ? (CopyOutput(), "") : (null, Describe(output));
    }

    /// <summary>Runs the compiler and the weaver. Returns a copy of the library, or else the errors.</summary>
    public async Task<(string? Library, string Errors)> CompileAsync(CancellationToken cancel)
    {
        var library = CopyOutput();
        string[] arguments = [.. File.ReadLines(Setting("arguments")).Where(line => !IsOmitted().IsMatch(line))];
        await File.WriteAllLinesAsync(library + ".rsp", [.. arguments, $"/out:\"{library}\""], cancel);
        string[] shared = [$"/shared:{_compilerPipe}", $"/keepalive:{CompilerIdleSeconds}", "/noconfig"];
        var (isCompiled, output) = await RunDotnetAsync(
            Folder,
            ["exec", Path.Combine(Setting("compiler"), "csc.dll"), .. shared, $"@{library}.rsp"],
            cancel
        );
        PrintWarnings(output);
        if (isCompiled && Weave(library))
            return (library, "");
        DeleteCopy(library);
        return (null, isCompiled ? "The step budget could not be added; see the terminal." : Describe(output));
    }

    /// <summary>Starts the compiler server, so that the first edit is as fast as later ones.</summary>
    public async Task WarmUpAsync(CancellationToken cancel)
    {
        if (await CompileAsync(cancel) is ({ } library, _))
            DeleteCopy(library);
    }

    public async ValueTask DisposeAsync()
    {
        var server = Path.Combine(Setting("compiler"), "VBCSCompiler.dll");
        await RunDotnetAsync(Folder, ["exec", server, "-shutdown", $"-pipename:{_compilerPipe}"], default);
        await _lock.DisposeAsync();
    }

    private static async Task<(bool Succeeded, string[] Output)> RunDotnetAsync(
        string folder,
        string[] arguments,
        CancellationToken cancel
    )
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            // The SDK writes UTF-8, but the default on Windows is the console's code page.
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        // An installed tool has a launcher of its own.
        if (Path.GetFileNameWithoutExtension(start.FileName) != "dotnet")
            start.FileName = "dotnet";
        using var process = Process.Start(start)!;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(BuildTimeout);
        try
        {
            var texts = await Task.WhenAll(
                process.StandardOutput.ReadToEndAsync(limit.Token),
                process.StandardError.ReadToEndAsync(limit.Token)
            );
            await process.WaitForExitAsync(limit.Token);
            return (
                process.ExitCode == 0,
                string.Concat(texts).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            );
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            cancel.ThrowIfCancellationRequested();
            return (false, [$"The build has not finished in {BuildTimeout.TotalMinutes} minutes."]);
        }
    }

    /// <summary>Prints Egregore's own warnings, such as those about a map. An editor shows the compiler's.</summary>
    private static void PrintWarnings(string[] output)
    {
        var warnings = output.Where(line => line.Contains(": warning EGGAME", StringComparison.Ordinal));
        foreach (var line in warnings.Distinct().Take(ErrorsMax))
            Console.WriteLine(line);
    }

    private string Setting(string name) => _settings[name].First();

    private void ReadSettings()
    {
        _settings = File.ReadLines(Library + Extension)
            .Select(line => line.Split('=', 2))
            .ToLookup(parts => parts[0], parts => parts[1]);
        _inputs =
        [
            .. File.ReadLines(Setting("arguments"))
                .Select(line => Input().Match(line).Groups["path"].Value)
                .Where(path => path.Length > 0)
                .Select(path => Path.GetFullPath(path, Folder)),
        ];
        // A build step, such as that of Tiled maps, lists the files that it has read.
        var lists = Directory
            .GetDirectories(Path.GetDirectoryName(Setting("arguments"))!)
            .Select(step => Path.Combine(step, "inputs.txt"));
        _assets = [.. lists.Where(File.Exists).SelectMany(File.ReadLines)];
    }

    private bool Weave(string library)
    {
        var weaver = Setting("weaver");
        _weaver ??= new GameLoadContext(weaver).LoadFromAssemblyPath(weaver).EntryPoint!;
        return _weaver.Invoke(null, [(string[])[library, Setting("references"), .. _settings["budget"]]]) is 0;
    }

    /// <summary>The first errors, each with its line of source code.</summary>
    private string Describe(string[] output)
    {
        var errors = Array.FindAll(output, line => line.Contains("error ", StringComparison.Ordinal));
        var lines = (errors.Length > 0 ? errors : output)
            .Distinct()
            .Take(ErrorsMax)
            .Select(line =>
                Diagnostic().Match(line) is { Success: true, Groups: var at }
                    ? $"{at["message"]}\n{SourceLine.Quote(Folder, at["path"].Value, at["line"].Value)}"
                    : line
            );
        return string.Join("\n\n", lines);
    }

    /// <summary>Outputs that only other builds need, and .NET's analyzers, which would double the time.</summary>
    [GeneratedRegex(@"^/(noconfig$|out:|refout:|doc:|pdb:|errorlog:|analyzer:.*(NetAnalyzers|CodeStyle))")]
    private static partial Regex IsOmitted();

    /// <summary>A source file, which is any argument that is no option, or a generator's input.</summary>
    [GeneratedRegex(@"^(/additionalfile:|(?!/[\w-]+[+-]?(:|$)))""?(?<path>[^""]+)""?$")]
    private static partial Regex Input();

    [GeneratedRegex(@"^(?<path>.+?)\((?<line>\d+)[\d,]*\): error (?<message>.+?)( \[[^\]]+proj\])?$")]
    private static partial Regex Diagnostic();
}

/// <summary>Quotes source code for an error message.</summary>
internal static class SourceLine
{
    /// <summary>The path within the project and the line's number, followed by the line if the file has it.</summary>
    public static string Quote(string folder, string path, string number)
    {
        path = Path.GetFullPath(path, folder);
        var index = int.Parse(number, System.Globalization.CultureInfo.InvariantCulture) - 1;
        var line = File.Exists(path) ? File.ReadLines(path).ElementAtOrDefault(index) : null;
        return $"{Path.GetRelativePath(folder, path)}:{number}" + (line is null ? "" : $"\n    {line.Trim()}");
    }
}
