using System.Diagnostics;

namespace Egregore.Architecture.Tests;

/// <summary>The README's commands explain a missing or wrong .NET SDK or Node in one line.</summary>
public sealed class ToolchainTests : IDisposable
{
    private readonly string _path = Directory.CreateTempSubdirectory("egregore-path-").FullName;

    [Theory]
    [InlineData("node", "", "node is not on PATH; install Node 26 or later")]
    [InlineData("npm", "", "npm is not on PATH; install Node 26 or later")]
    [InlineData("dotnet", "", "dotnet is not on PATH; install the .NET 11 SDK")]
    [InlineData("dotnet", "true", "dotnet has no SDK; install the .NET 11 SDK")]
    [InlineData("dotnet", "echo '10.0.300 [/sdk]'; echo '12.0.100 [/sdk]'", "only the SDK 10.0.300, 12.0.100; install")]
    public void A_missing_program_or_SDK_is_named(string program, string standIn, string advice)
    {
        LinkPrograms(except: program);
        if (standIn != "")
            WriteScript(program, standIn);

        AssertEachScriptSays(advice);
    }

    [Theory]
    [InlineData("18.20.0")]
    [InlineData("25.9.0")]
    public void An_old_Node_is_named(string version)
    {
        LinkPrograms(except: "node");
        var disguise = Path.Combine(_path, "disguise.cjs");
        File.WriteAllText(disguise, $"Object.defineProperty(process.versions, 'node', {{ value: '{version}' }});");
        WriteScript("node", $"exec '{Find("node")}' --require '{disguise}' \"$@\"");

        AssertEachScriptSays($"this is Node {version}, but the build needs 26; install");
    }

    // With another version's name, no game could be compiled, and only the soak has the workload.
    [Fact]
    public void Games_ask_for_the_WebAssembly_workload_of_this_version_of_dotnet()
    {
        var targets = File.ReadAllText(Path.Combine(Repository.Root, "packages/Egregore/build/Egregore.targets"));

        Assert.Contains($"$(WasmNativeWorkload{Environment.Version.Major})", targets, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_path, recursive: true);

    private void AssertEachScriptSays(string advice)
    {
        foreach (var script in (string[])["run", "test", "egregore", "pack", "release"])
        {
            var start = new ProcessStartInfo(Path.Combine(Repository.Root, script)) { RedirectStandardError = true };
            start.Environment["PATH"] = _path;
            using var process = Process.Start(start)!;
            var errors = process.StandardError.ReadToEnd();
            process.WaitForExit();

            Assert.Contains(advice, Assert.Single(errors.TrimEnd().Split('\n')), StringComparison.Ordinal);
            Assert.Equal(1, process.ExitCode);
        }
    }

    /// <summary>The scripts get no further programs, so none of them can delete or build anything.</summary>
    private void LinkPrograms(string except)
    {
        string[] programs = ["bash", "basename", "dirname", "grep", "dotnet", "node", "npm"];
        foreach (var program in programs.Except([except]))
            File.CreateSymbolicLink(Path.Combine(_path, program), Find(program));
    }

    private void WriteScript(string name, string text)
    {
        var path = Path.Combine(_path, name);
        File.WriteAllText(path, $"#!/bin/sh\n{text}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private static string Find(string program) =>
        Environment
            .GetEnvironmentVariable("PATH")!
            .Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, program))
            .First(File.Exists);
}
