using System.Text.RegularExpressions;
using Egregore.Cli.Commands;
using Egregore.Cluster;

namespace Egregore.EndToEnd.Tests;

/// <summary>The files of the folder deploy start the server with options that it has.</summary>
public sealed partial class DeployTests
{
    [Theory]
    [InlineData("compose.yaml", 2)]
    [InlineData("kubernetes.yaml", 1)]
    public void Servers_are_started_as_the_program_understands(string file, int servers)
    {
        var text = File.ReadAllText(Path.Combine(ServerProcess.Root(), "deploy", file));
        var commands = Commands().Matches(text).Select(match => Item().Replace(match.Groups[1].Value, " ")).ToArray();
        Assert.Equal(servers, commands.Length);
        foreach (var command in commands)
        {
            var result = new ServeCommand([new ClusterServer()]).Parse(command);
            Assert.Empty(result.Errors);
            Assert.Empty(result.UnmatchedTokens);
            Assert.Contains("--node-endpoint", command, StringComparison.Ordinal);
        }
    }

    /// <summary>A block of YAML, up to the next key.</summary>
    [GeneratedRegex(@"^ *(?:command: >-|args:)\n(.*?)^ *\w+:", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Commands();

    /// <summary>What makes it a list, or a remark.</summary>
    [GeneratedRegex(@"^ *(?:- |#.*$)", RegexOptions.Multiline)]
    private static partial Regex Item();
}
