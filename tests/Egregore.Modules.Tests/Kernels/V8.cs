using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Egregore.Kernels.Tests;

/// <summary>Runs the same modules in Node's V8, through modules/Helpers/kernels/run.mjs.</summary>
internal static class V8
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Fails if a run differs from V8's in its output, its error code or its fuel.</summary>
    public static async Task AgreesAsync(string name, IReadOnlyList<byte[]> tasks, IReadOnlyList<KernelRun> runs)
    {
        var folder = Directory.CreateTempSubdirectory("egregore-kernels-").FullName;
        try
        {
            var lines = new List<string>();
            for (var i = 0; i < tasks.Count; i++)
            {
                var file = Path.Combine(folder, i.ToString(CultureInfo.InvariantCulture));
                await File.WriteAllBytesAsync(file, tasks[i]);
                lines.Add(
                    JsonSerializer.Serialize(
                        new
                        {
                            name,
                            input = file,
                            output = file + ".out",
                        }
                    )
                );
            }
            var answers = (await NodeAsync("run.mjs", string.Join('\n', lines) + "\n")).Split(
                '\n',
                StringSplitOptions.RemoveEmptyEntries
            );
            Assert.Equal(tasks.Count, answers.Length);
            for (var i = 0; i < tasks.Count; i++)
            {
                var answer = JsonSerializer.Deserialize<JsonElement>(answers[i]);
                Assert.True(answer.GetProperty("trap").ValueKind == JsonValueKind.Null, $"{name} {i}: {answers[i]}");
                Assert.Equal(runs[i].Code, answer.GetProperty("code").GetInt64());
                Assert.Equal(
                    runs[i].Fuel,
                    long.Parse(answer.GetProperty("fuel").GetString()!, CultureInfo.InvariantCulture)
                );
                if (runs[i].Code != 0)
                    continue;
                var output = await File.ReadAllBytesAsync(Path.Combine(folder, $"{i}.out"));
                Assert.True(runs[i].Output.AsSpan().SequenceEqual(output), $"{name} {i}: different bytes in V8");
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>Runs a script in modules/Helpers/kernels/, and returns its output.</summary>
    public static async Task<string> NodeAsync(string script, string input, params string[] arguments)
    {
        var start = new ProcessStartInfo("node", [script, .. arguments])
        {
            WorkingDirectory = Checkout.Kernels,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(limit.Token);
            var errors = process.StandardError.ReadToEndAsync(limit.Token);
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
            await process.WaitForExitAsync(limit.Token);
            Assert.True(process.ExitCode == 0, await errors);
            return await output;
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }
}
