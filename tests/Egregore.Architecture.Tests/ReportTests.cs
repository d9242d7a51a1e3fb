using System.Diagnostics;

namespace Egregore.Architecture.Tests;

/// <summary>The last lines and the exit code of <c>./test</c> and <c>./soak</c>.</summary>
public sealed class ReportTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("egregore-results-").FullName;

    [Theory]
    [InlineData("Passed", "passed", false, "2 passed, 0 failed, 0 skipped", 0)]
    [InlineData("Failed", "passed", false, "1 passed, 1 failed, 0 skipped", 1)]
    [InlineData("Aborted", "failed", true, "0 passed, 2 failed, 0 skipped", 1)]
    [InlineData("Passed", "passed", true, "2 passed, 1 failed, 0 skipped", 1)]
    [InlineData("NotExecuted", "skipped", false, "0 passed, 0 failed, 2 skipped", 1)]
    public void Every_kind_of_failure_counts(string xunit, string vitest, bool stepFails, string counts, int exitCode)
    {
        Write("a.trx", $"""<UnitTestResult testName="A.Slow.It(x: 1.5)" duration="00:01:02.1" outcome="{xunit}" />""");
        Write("b.json", $$"""{ "testResults": [{ "name": "b", "assertionResults": [{ "status": "{{vitest}}" }] }] }""");
        if (stepFails)
            Write("failed-steps", "solution\n");

        string[] arguments = [Path.Combine(Repository.Root, "build", "make.mjs"), "report", _folder];
        using var node = Process.Start(new ProcessStartInfo("node", arguments) { RedirectStandardOutput = true })!;
        var output = node.StandardOutput.ReadToEnd();
        node.WaitForExit();

        Assert.StartsWith("slowest classes:\n    62 s  A.Slow\n", output);
        Assert.EndsWith($"\n{counts}\n", output);
        Assert.Equal(exitCode, node.ExitCode);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_folder, name), text);
}
