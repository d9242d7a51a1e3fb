using Xunit.Abstractions;

namespace Egregore.Sandbox.Tests.Suite;

/// <summary>
/// Runs the official suite in Wasmtime with every valid module metered, its call depth counted and its NaNs
/// canonicalized. No behaviour that the suite checks may change.
/// </summary>
public sealed class SuiteTests(ITestOutputHelper output)
{
    public static TheoryData<string> Files() =>
        SuiteArchive.Path is null ? new TheoryData<string>("") : new TheoryData<string>(SuiteArchive.Files());

    [SuiteTheory]
    [MemberData(nameof(Files))]
    [Trait("Suite", "Full")]
    public void Every_command_of_a_file_passes_after_metering(string file)
    {
        using var runner = new SuiteRunner(SuiteArchive.Read(file));
        runner.Run(file);
        output.WriteLine($"{file}: {runner.Passed} passed, {runner.Failures.Count} failed, {runner.Others} not run");
        Assert.True(runner.Failures.Count == 0, string.Join('\n', runner.Failures.Take(20)));
        Assert.True(runner.Passed + runner.Others > 0);
    }
}
