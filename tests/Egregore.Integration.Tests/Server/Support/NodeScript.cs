using System.Diagnostics;
using System.Text.Json;
using Egregore.EndToEnd.Tests;
using Egregore.Server.Pages;

namespace Egregore.Server.Tests.Support;

internal static class NodeScript
{
    /// <summary>Runs a script in the folder <c>web</c>, with JSON as its standard input and output.</summary>
    public static async Task<T> RunAsync<T>(string script, object input)
    {
        var start = new ProcessStartInfo("node", [script])
        {
            WorkingDirectory = Path.Combine(Guide.Root(), "web"),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var node = Process.Start(start)!;
        var (output, errors) = (node.StandardOutput.ReadToEndAsync(), node.StandardError.ReadToEndAsync());
        await node.StandardInput.WriteAsync(JsonSerializer.Serialize(input, GameFiles.Json));
        node.StandardInput.Close();
        await node.WaitForExitAsync();
        Assert.True(node.ExitCode == 0, await errors);
        return JsonSerializer.Deserialize<T>(await output, GameFiles.Json)!;
    }
}
