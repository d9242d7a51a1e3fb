using System.Security.Cryptography;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Games that a developer builds from the packages and exports, each at most once: CoinRush from the template, for .NET
/// 8, Football and Scramble from their templates, tests/games/Hoard and tests/engines/Pantry.cs.
/// </summary>
public sealed class ExportedGames : IAsyncLifetime, IDisposable
{
    private readonly Maker _maker = new() { Name = "CoinRush" };
    private readonly Dictionary<string, Task> _steps = [];

    public static string Source(string path) => Path.Combine(ServerProcess.Root(), path);

    public string PathOf(string path) => Path.Combine(_maker.Folder, path);

    public async Task InitializeAsync()
    {
        await _maker.NewGameAsync();
        await _maker.RunAsync("new", "egregore-football", "-n", "Football");
        File.Copy(Source("tests/engines/Siren.cs"), PathOf("Football/Siren.cs"));
        await _maker.ChangeAsync("../Football/Football.cs", text =>
            text.Replace("new Bots()", "new Bots(), new Siren()", StringComparison.Ordinal)
        );
        await _maker.RunAsync("new", "egregore-scramble", "-n", "Scramble");
        Directory.CreateDirectory(PathOf("Pantry"));
        File.Copy(PathOf("CoinRush/CoinRush.csproj"), PathOf("Pantry/Pantry.csproj"));
        File.Copy(Source("tests/engines/Pantry.cs"), PathOf("Pantry/Pantry.cs"));
        Directory.CreateDirectory(PathOf("Hoard"));
        File.Copy(PathOf("CoinRush/CoinRush.csproj"), PathOf("Hoard/Hoard.csproj"));
        File.Copy(Source("tests/games/Hoard/Hoard.cs"), PathOf("Hoard/Hoard.cs"));
        File.Copy(Source("tests/games/Hoard/spells.json"), PathOf("Hoard/spells.json"));
        // Clients need Calls.Take, even if only server code of the game uses it.
        await File.WriteAllTextAsync(
            PathOf("CoinRush/Leaving.cs"),
            "partial class CoinRush { protected override void OnLeave(ReducerContext ctx) => Calls.Take(0); }"
        );
        await _maker.ChangeAsync("CoinRush.csproj", text =>
            text.Replace("net11.0", "net8.0", StringComparison.Ordinal)
        );
    }

    /// <summary>Returns the export's folder.</summary>
    public async Task<string> ExportAsync(string game, string target, string? folder = null)
    {
        folder ??= PathOf($"{game} for {target}");
        await OnceAsync("build", game, "-p:EgregoreBuildPage=false");
        string[] export = ["export", SharedBuildOf(game), "--for", target, "--out", folder];
        await OnceAsync(["run", "--no-build", "--project", game, "--", .. export]);
        return folder;
    }

    /// <summary>Compiles a C program against an export, with all warnings, and returns its path.</summary>
    public async Task<string> BuildCAsync(string export, string source)
    {
        var program = PathOf(Path.GetFileNameWithoutExtension(source) + ".out");
        string[] link = ["-L", export, "-legregore_client", "-lm", "-pthread", $"-Wl,-rpath,{export}"];
        await RunAsync("gcc", ["-Wall", "-Wextra", Source(source), "-I", export, "-o", program, .. link]);
        return program;
    }

    /// <summary>Runs a program, which must succeed without a warning.</summary>
    public async Task RunAsync(string program, params string[] arguments)
    {
        using var command = Start(program, arguments);
        await command.EndsAsync();
        Assert.False(command.Output.Contains("warning", StringComparison.Ordinal), command.Output);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _maker.Dispose();

    internal MakerCommand Start(string program, string[] arguments, string display = "") =>
        new(_maker.Folder, _maker.Folder, arguments, program, new() { ["DISPLAY"] = display });

    internal Task<ServerProcess> ServeAsync(string game, params string[] options) =>
        ServerProcess.StartAsync([$"{OutputOf(game)}/{game}.dll", .. options]);

    /// <summary>Serves an edited game of one file: for Release, from another folder, with other line endings.</summary>
    internal async Task<ServerProcess> ServeEditedAsync(string game, string before, string after)
    {
        Maker.Copy(new DirectoryInfo(PathOf(game)), PathOf("Edited"));
        await _maker.ChangeAsync($"../Edited/{game}.cs", text =>
            text.Replace(before, after, StringComparison.Ordinal).ReplaceLineEndings("\r\n")
        );
        await RunAsync("dotnet", "build", "Edited", "-c", "Release");
        return await ServerProcess.StartAsync(PathOf($"Edited/bin/Release/net11.0/{game}.dll"));
    }

    private string OutputOf(string game) => Directory.GetDirectories(PathOf($"{game}/bin/Debug")).Single();

    /// <summary>
    /// A copy of the first build of these sources. Each soak case has a process of its own, and Native AOT takes
    /// minutes, but a further export of the same file is incremental.
    /// </summary>
    private string SharedBuildOf(string game)
    {
        var hash = SHA256.HashData([.. Directory.GetFiles(PathOf(game)).Order().SelectMany(File.ReadAllBytes)]);
        var folder = Path.Combine(Maker.Shared, $"{game}-{Convert.ToHexString(hash, 0, 8)}");
        var settings = Path.Combine(folder, "nuget.config");
        if (!File.Exists(settings))
        {
            Maker.Copy(new DirectoryInfo(OutputOf(game)), folder);
            File.Copy(PathOf("nuget.config"), settings);
        }

        return Path.Combine(folder, $"{game}.dll");
    }

    private Task OnceAsync(params string[] arguments)
    {
        var key = string.Join(' ', arguments);
        return _steps.TryGetValue(key, out var step) ? step : _steps[key] = RunAsync("dotnet", arguments);
    }
}
