using System.Text.RegularExpressions;

namespace Egregore.Architecture.Tests;

/// <summary>No test can run a workflow, so workflows have no logic of their own.</summary>
public sealed partial class WorkflowTests
{
    [Fact]
    public void Workflows_only_call_scripts_that_the_tests_run()
    {
        var commands = Directory
            .GetFiles(Path.Combine(Repository.Root, ".github", "workflows"))
            .SelectMany(path => RunKey().Matches(File.ReadAllText(path)))
            .Select(match => match.Groups[1].Value)
            .ToList();

        Assert.Contains("./test --full", commands);
        Assert.All(commands, command => Assert.True(IsTested(command), "Move it into a step that ./test runs."));
    }

    [Theory]
    [InlineData("|")]
    [InlineData("dotnet test")]
    [InlineData("./test && curl localhost")]
    [InlineData("node build/make.mjs unknown")]
    public void Any_other_command_is_found(string command) => Assert.False(IsTested(command));

    private static bool IsTested(string command) =>
        !command.AsSpan().ContainsAny("&|;`(")
        && command.Split(' ') switch
        {
            ["./test" or "./soak", ..] => true,
            ["node", "build/make.mjs", var step, ..] => File.ReadLines(Path.Combine(Repository.Root, "test"))
                .Any(line => Regex.IsMatch(line, $@"^[^#]*\bbuild {Regex.Escape(step)}( |;|$)")),
            _ => false,
        };

    [GeneratedRegex(@"\brun: *(.*)")]
    private static partial Regex RunKey();
}
