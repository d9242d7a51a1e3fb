using System.Globalization;
using System.Text.Json;
using Egregore.Kernels.Work;
using Egregore.Sandbox.Wasm;

namespace Egregore.Kernels.Tests;

/// <summary>Properties that every standard kernel must have.</summary>
public sealed class EveryKernelTests
{
    /// <summary>
    /// The metering options affect a kernel's hash, so they must match those in build/meter-kernels.cs.
    /// </summary>
    private static readonly MeterOptions Metering = new() { CallDepthMax = 256, CanonicalizeNaN = true };

    public static TheoryData<string> Names => KernelCase.Names;

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Golden_bytes_and_fuel_are_the_same_in_both_engines(string name)
    {
        var folder = Checkout.Of(name, "golden");
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_GOLDEN") == "1")
        {
            var generated = KernelCase.Of(name).Make(new Random(1), 1);
            var ran = KernelRun.Of(name, generated.Bytes);
            Directory.CreateDirectory(folder);
            await File.WriteAllBytesAsync(Path.Combine(folder, "input.bin"), generated.Bytes);
            await File.WriteAllBytesAsync(Path.Combine(folder, "output.bin"), ran.Output);
            await File.WriteAllTextAsync(
                Path.Combine(folder, "golden.json"),
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{{\"sharedBytes\":{generated.Shared.Length},\"fuel\":{ran.Fuel}}}\n"
                )
            );
        }

        var task = await File.ReadAllBytesAsync(Path.Combine(folder, "input.bin"));
        var output = await File.ReadAllBytesAsync(Path.Combine(folder, "output.bin"));
        var golden = JsonSerializer.Deserialize<JsonElement>(
            await File.ReadAllTextAsync(Path.Combine(folder, "golden.json"))
        );
        var run = KernelRun.Of(name, task);
        Assert.Equal((0, null), (run.Code, run.Trap));
        Assert.Equal(golden.GetProperty("fuel").GetInt64(), run.Fuel);
        Assert.True(run.Output.AsSpan().SequenceEqual(output));
        await V8.AgreesAsync(name, [task], [run]);
        var shared = golden.GetProperty("sharedBytes").GetInt32();
        Assert.Equal(
            InvariantVerdict.Held,
            KernelCase.Of(name).Manifest.Invariant!.Check(task.AsSpan(0, shared), task.AsSpan(shared), output)
        );
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Correct_results_pass_their_check_and_both_engines_agree_within_the_fuel_bound(string name)
    {
        var kernel = KernelCase.Of(name);
        var tasks = new List<byte[]>();
        var runs = new List<KernelRun>();
        for (var seed = 0; seed < 60; seed++)
        {
            var task = kernel.Make(
                new Random(seed),
                seed < 40 ? 0
                    : seed < 55 ? 1
                    : seed < 58 ? 2
                    : 3
            );
            var run = KernelRun.Of(name, task.Bytes);
            Assert.True(run.Trap is null && run.Code == 0, $"seed {seed}: {run.Trap} {run.Code}");
            Assert.True(
                (ulong)run.Fuel <= kernel.FuelMax(task.Shared, task.Input)!.Value,
                $"seed {seed}: {run.Fuel} fuel, promised {kernel.FuelMax(task.Shared, task.Input)}"
            );
            Assert.True(run.Output.Length <= kernel.Manifest.OutputBytesMax);
            var verdict = kernel.Manifest.Invariant!.Check(task.Shared, task.Input, run.Output);
            Assert.True(verdict.Holds, $"seed {seed}: {verdict.Reason}");
            var salted = StandardKernels
                .Salted((ulong)seed * 77 + 5)
                .Single(manifest => manifest.Name == name)
                .Invariant!;
            Assert.True(salted.Check(task.Shared, task.Input, run.Output).Holds, $"seed {seed}, salted");
            tasks.Add(task.Bytes);
            runs.Add(run);
        }
        await V8.AgreesAsync(name, tasks, runs);
    }

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Suite", "Full")]
    public async Task Hostile_inputs_are_refused_by_kernel_and_binding_alike_and_never_trap(string name)
    {
        var kernel = KernelCase.Of(name);
        var tasks = new List<byte[]>();
        var runs = new List<KernelRun>();
        var refused = 0;
        for (var seed = 0; seed < 2000; seed++)
        {
            var random = new Random(seed);
            var task = Break(random, kernel.Make(random, 0), seed % 5);
            var run = KernelRun.Of(name, task.Bytes, (long)kernel.Manifest.FuelMax);
            var promised = kernel.FuelMax(task.Shared, task.Input);
            Assert.True(run.Trap is null, $"seed {seed}: {run.Trap}");
            Assert.True(
                promised is null == (run.Code != 0),
                $"seed {seed}: the kernel says {run.Code}, the binding {(promised is null ? "refuses" : "accepts")}"
            );
            Assert.True(
                run.Code is 0 or 1 && (ulong)run.Fuel <= (promised ?? kernel.Manifest.FuelMax),
                $"seed {seed}: {run.Fuel} fuel"
            );
            refused += run.Code != 0 ? 1 : 0;
            var verdict = kernel.Manifest.Invariant!.Check(task.Shared, task.Input, run.Output);
            Assert.True(verdict.Holds == (run.Code == 0), $"seed {seed}: {verdict.Reason}");
            if (seed % 20 == 0)
            {
                tasks.Add(task.Bytes);
                runs.Add(run);
            }
        }
        Assert.True(refused > 1000, $"only {refused} were refused");
        await V8.AgreesAsync(name, tasks, runs);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Checking_a_hostile_output_never_throws(string name)
    {
        var kernel = KernelCase.Of(name);
        var broken = 0;
        var task = kernel.Make(new Random(0), 0);
        var right = KernelRun.Of(name, task.Bytes).Output;
        for (var seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            if (seed % 100 == 0)
            {
                task = kernel.Make(random, 0);
                right = KernelRun.Of(name, task.Bytes).Output;
            }
            var corrupted = Break(random, right, seed % 5);
            var verdict = kernel.Manifest.Invariant!.Check(task.Shared, task.Input, corrupted);
            Assert.Equal(verdict.Holds, verdict.Reason is null);
            Assert.True(verdict.Holds || !corrupted.AsSpan().SequenceEqual(right));
            broken += verdict.Holds ? 0 : 1;
        }
        Assert.True(broken > 1700, $"only {broken} of 3000 were rejected");
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task The_committed_modules_are_what_their_sources_compile_to()
    {
        var folder = Directory.CreateTempSubdirectory("egregore-kernels-").FullName;
        try
        {
            await V8.NodeAsync("build.mjs", "", "--compile", folder);
            var files = KernelCase.All.Select(kernel => Checkout.Of(kernel.Name, kernel.Name + ".wasm"));
            foreach (
                var file in files.Concat(Directory.GetFiles(Checkout.InRoot("samples/VoxelArena/Kernels"), "*.wasm"))
            )
            {
                var name = Path.GetFileName(file);
                var metered = Meter.Instrument(await File.ReadAllBytesAsync(Path.Combine(folder, name)), Metering);
                var committed = await File.ReadAllBytesAsync(file);
                Assert.True(
                    metered.AsSpan().SequenceEqual(committed),
                    $"{name} is not what its source compiles to: node modules/Helpers/kernels/build.mjs"
                );
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void The_list_matches_the_modules_embedded_in_the_assembly()
    {
        var list = JsonSerializer.Deserialize<JsonElement[]>(
            File.ReadAllText(Path.Combine(Checkout.Kernels, "kernels.json"))
        )!;
        foreach (var manifest in StandardKernels.All)
        {
            var entry = list.Single(each => each.GetProperty("name").GetString() == manifest.Name);
            Assert.Equal(entry.GetProperty("sha256").GetString(), manifest.Hash.ToString());
            Assert.Equal(entry.GetProperty("version").GetInt32(), manifest.Version);
            Assert.True(StandardKernels.TryGetModule(manifest.Hash, out var module));
            Assert.Equal(entry.GetProperty("bytes").GetInt32(), module.Length);
            Assert.Equal(manifest.Hash, KernelHash.Of(module.Span));
            Assert.Equal((uint?)manifest.MemoryPagesMax, KernelRun.MemoryPagesMax(manifest.Name));
            Assert.True(manifest.FuelMax <= 4_000_000_000, $"{manifest.Name} may need {manifest.FuelMax} fuel");
        }
        Assert.False(StandardKernels.TryGetModule(default, out _));
    }

    private static KernelTask Break(Random random, KernelTask task, int mode) =>
        task.Shared.Length > 0 && random.Next(2) == 0
            ? task with
            {
                Shared = Break(random, task.Shared, mode),
            }
            : task with
            {
                Input = Break(random, task.Input, mode),
            };

    private static byte[] Break(Random random, byte[] bytes, int mode)
    {
        if (bytes.Length == 0)
            return [1];
        byte[] broken = [.. bytes];
        switch (mode)
        {
            case 0:
                return broken[..random.Next(bytes.Length)];
            case 1:
                return [.. broken, .. new byte[random.Next(1, 64)]];
            case 2:
                random.NextBytes(broken);
                return broken;
            case 3:
                broken[random.Next(Math.Min(24, bytes.Length))] ^= (byte)random.Next(1, 256);
                return broken;
            default:
                for (var i = random.Next(1, 8); i > 0; i--)
                    broken[random.Next(bytes.Length)] = (byte)random.Next(256);
                return broken;
        }
    }
}
