using Egregore.Kernels.Work;
using Egregore.Sandbox;

namespace Egregore.Kernels.Tests;

/// <summary>The kernel that docs/guides/kernels.md shows compiles, is metered and runs as documented.</summary>
[Trait("Suite", "Full")]
public sealed class DocumentedKernelTests
{
    [Fact]
    public async Task The_example_sums_numbers_and_rejects_malformed_input()
    {
        var text = await File.ReadAllTextAsync(Checkout.InRoot("docs/guides/kernels.md"));
        var from = text.IndexOf("```ts\n", StringComparison.Ordinal) + 6;
        var source = text[from..text.IndexOf("```", from, StringComparison.Ordinal)];
        var folder = Directory.CreateTempSubdirectory("egregore-kernels-").FullName;
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, "sum.ts"), source);
            await V8.NodeAsync(
                Path.Combine("node_modules", "assemblyscript", "bin", "asc.js"),
                "",
                "sum.ts",
                "--baseDir",
                folder,
                "-O3",
                "--noAssert",
                "--runtime",
                "stub",
                "--use",
                "abort=",
                "--initialMemory",
                "1",
                "--maximumMemory",
                "16",
                "-o",
                "sum.wasm"
            );
            var metered = KernelModule.Meter(await File.ReadAllBytesAsync(Path.Combine(folder, "sum.wasm")));
            using var sandbox = new KernelSandbox(null, TimeProvider.System);
            var kernel = KernelHash.Of(metered);
            sandbox.Load(kernel, metered);
            byte[] task = [1, 0, 0, 0, 2, 0, 0, 0, 0, 1, 0, 0];
            Assert.Equal(1, sandbox.Run(kernel, [], task.AsSpan(1), 10_000, 4).RefusalCode);
            Assert.Equal(259, BitConverter.ToInt32(sandbox.Run(kernel, [], task, 10_000, 4).Output));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
