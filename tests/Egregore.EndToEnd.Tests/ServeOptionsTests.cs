using System.CommandLine;
using System.Diagnostics;
using Egregore.Cli.Commands;
using Egregore.Helpers;
using Egregore.Server;

namespace Egregore.EndToEnd.Tests;

/// <summary>How <c>egregore serve</c> finds its options.</summary>
public sealed class ServeOptionsTests : IDisposable
{
    private readonly string _project = Directory.CreateTempSubdirectory("egregore-options-").FullName;

    public ServeOptionsTests()
    {
        Write("Game.csproj", "");
        Directory.CreateDirectory(Path.Combine(_project, "bin"));
    }

    public void Dispose() => Directory.Delete(_project, recursive: true);

    [Fact]
    public void Set_overrides_flags_and_flags_override_files()
    {
        Write(
            "appsettings.json",
            """{ "Egregore": { "World": "a", "RoomsMax": 1, "SessionsMax": 1, "Seed": 1, "HostNames": ["a", "b"] } }"""
        );
        Write("appsettings.Production.json", """{ "Egregore": { "RoomsMax": 2, "SessionsMax": 2 } }""");
        var options = Read("--set Seed=4 --seed 3 --sessions 3 --host-name c");
        Assert.Equal(("a", 2, 3, 4UL), (options.World, options.RoomsMax, options.SessionsMax, options.Seed));
        Assert.Equal(["c"], options.HostNames);

        Write("bin/appsettings.json", """{ "Egregore": { "World": "published" } }""");
        Assert.Equal("published", Read("").World);
    }

    [Fact]
    public void Flags_convert_their_arguments()
    {
        var options = Read(
            "--lan --quiet --full-rate --no-helpers --journal-mib 4096 --zone-seconds 7 --ice stun:a --turn turn:b "
                + $"--turn-user ada:p:w --turn-secret {Write("secret", "hush\n")}"
        );
        Assert.Equal((5171, false, 4L << 30), (options.LanPort, options.Log, options.JournalBytesMax));
        Assert.Equal((128, 65_536), (options.Interest.Focus, options.Interest.BytesPerSecond));
        Assert.Equal((7, 7), (options.ZoneLoad.BusySeconds, options.ZoneLoad.CalmSeconds));
        Assert.Equal(["stun:a", "turn:b"], options.IceServers);
        Assert.Equal(("ada", "p:w", "hush"), (options.TurnUsername, options.TurnPassword, options.TurnSecret));
        Assert.False(options.ReadSection<HelpersOptions>("Helpers").Enabled);
    }

    [Fact]
    public void An_error_names_its_source()
    {
        Assert.Equal("SessionsMax is 0; it must be 1 to 65535 (set by --sessions)", Error("--sessions 0"));
        Assert.Equal("Wrld is not an option; the nearest name is World (set by --set)", Error("--set Wrld=a"));
        Assert.Contains(
            "KEY=VALUE",
            Assert.Single(new ServeCommand([]).Parse("--set World").Errors).Message,
            StringComparison.Ordinal
        );
        var file = Write("appsettings.json", """{ "Egregore": { "Helpers": { "Enabled": 3 } } }""");
        Assert.Equal($"Helpers:Enabled is '3'; it must be true or false (set by {file})", Error(""));
        Write("appsettings.json", "{\n\"Egregore\": { oops } }");
        Assert.Matches("appsettings.json.* Line 2, column 15: ", Error(""));
    }

    [Fact]
    public void Other_commands_read_the_same_files()
    {
        var library = Path.Combine(_project, "bin", "Game.dll");
        Assert.Equal(("data", "http://127.0.0.1:5170"), Of(new CommandSettings(library)));
        Write(
            "appsettings.json",
            """{ "Egregore": { "DataFolder": "saves", "Url": "http://0.0.0.0:80", "Helpers": { "Enabled": false } } }"""
        );
        Assert.Equal(("saves", "http://127.0.0.1:80"), Of(new CommandSettings(library)));
        Assert.False(new CommandSettings(library).ReadSection<HelpersOptions>("Helpers").Enabled);

        static (string, string) Of(CommandSettings settings) => (settings.DataFolder, settings.Url);
    }

    [Theory]
    [Trait("Suite", "Full")]
    [InlineData("backup copy", "there is no world in saves")]
    [InlineData("restore old", "saves already exists")]
    [InlineData("replay", "no journal at saves")]
    [InlineData("bots", "the URL must be")]
    [InlineData("lend", "http://HOST")]
    [InlineData("doctor", "Url (--url) is 'nonsense'")]
    public async Task A_command_uses_the_games_configuration(string line, string expected)
    {
        Write("appsettings.json", """{ "Egregore": { "DataFolder": "saves", "Url": "nonsense" } }""");
        Directory.CreateDirectory(Path.Combine(_project, "saves"));
        Directory.CreateDirectory(Path.Combine(_project, "old"));
        Write("saves/notes.txt", "");
        Write("old/world.db", "a journal");
        var game = Path.Combine(_project, "bin", "CoinRush.dll");
        File.Copy(ServerProcess.Game("CoinRush"), game);
        var start = new ProcessStartInfo("dotnet", [ServerProcess.Cli, game, .. line.Split(' ')])
        {
            WorkingDirectory = _project,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var output = Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        try
        {
            var text = string.Concat(await output.WaitAsync(Patience.Time));
            Assert.Contains(expected, text, StringComparison.Ordinal);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    [Fact]
    public async Task The_server_reads_the_environment()
    {
        var variables = new Dictionary<string, string> { ["Egregore__Photos__SideMax"] = "1" };
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => ServerProcess.StartAsync(variables));
        Assert.Contains(
            "error: Photos:SideMax is 1; it must be 16 to 4096 "
                + "(set by the environment variable Egregore__Photos__SideMax)",
            error.Message,
            StringComparison.Ordinal
        );
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_project, name);
        File.WriteAllText(path, text);
        return path;
    }

    private ServerOptions Read(string line)
    {
        var command = new ServeCommand([new HelpersServer()]);
        var parsed = command.Parse(line);
        Assert.Empty(parsed.Errors);
        return command.ReadOptions(parsed, Path.Combine(_project, "bin", "Game.dll"));
    }

    private string Error(string line) => Assert.Throws<EgregoreEnvironmentException>(() => Read(line)).Message;
}
