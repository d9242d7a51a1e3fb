using System.Diagnostics;

namespace Egregore.Sandbox.Tests;

/// <summary>The modules of tools/bench/kernels.</summary>
public sealed class BenchKernelTests
{
    [Fact]
    [Trait("Suite", "Full")]
    public async Task The_committed_modules_are_what_their_sources_compile_to()
    {
        var start = new ProcessStartInfo("node", ["kernels.mjs", "--check"])
        {
            WorkingDirectory = TestFolders.Peers,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, output);
    }
}
