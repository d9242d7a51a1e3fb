using System.Diagnostics;

namespace Egregore.EndToEnd.Tests;

/// <summary><c>egregore schema</c> and <c>egregore types</c> as a person calls them.</summary>
public sealed class SchemaCommandTests
{
    [Fact]
    public async Task It_prints_the_schema_of_a_game_and_rejects_other_files()
    {
        Assert.Equal((0, CoinRush.Schema, ""), await RunAsync(typeof(CoinRush).Assembly.Location));
        var (code, output, error) = await RunAsync(typeof(PeerId).Assembly.Location);
        Assert.Equal((69, ""), (code, output));
        Assert.Contains("derived from Egregore.Game", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_prints_the_TypeScript_types_of_a_game()
    {
        var (code, output, _) = await RunAsync(typeof(CoinRush).Assembly.Location, "types");
        Assert.Equal(0, code);
        Assert.Contains("take(id: number): Promise<void>;", output, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Output, string Error)> RunAsync(string game, string command = "schema")
    {
        string[] arguments = [ServerProcess.Cli, command, game];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var error = process.StandardError.ReadToEndAsync();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output, await error);
    }
}
