using Egregore.Sandbox.Wasm;

namespace Egregore.Sandbox.Tests;

/// <summary>
/// Modules with a few bytes changed: invalid ones are refused, and valid ones are still valid after metering.
/// </summary>
public sealed class HostileModuleTests
{
    private const int Mutants = 4_000;
    private const int Programs = 20;

    [Fact]
    public void A_mutant_is_refused_or_metered_and_a_valid_one_stays_valid()
    {
        byte[][] sources =
        [
            .. Directory.GetFiles(TestFolders.Corpus, "*.wasm").Order(StringComparer.Ordinal).Select(File.ReadAllBytes),
            .. Enumerable.Range(0, Programs).Select(seed => MeteringProgram.Write((ulong)seed)),
        ];
        var options = new MeterOptions { CallDepthMax = 100, CanonicalizeNaN = true };
        var (valid, refused) = (0, 0);
        for (var seed = 0; seed < Mutants; seed++)
        {
            var random = new Random(seed);
            byte[] mutant = [.. sources[random.Next(sources.Length)]];
            for (var mutations = random.Next(1, 4); mutations > 0; mutations--)
                mutant[random.Next(8, mutant.Length)] = (byte)random.Next(256);
            if (random.Next(20) == 0)
                mutant = mutant[..random.Next(mutant.Length)];
            var isValid = WasmtimeEngine.Validate(mutant) is null;
            try
            {
                var metered = Meter.Instrument(mutant, options);
                Assert.True(isValid && Meter.IsMetered(metered), $"seed {seed}");
                valid++;
                Assert.True(
                    WasmtimeEngine.Validate(metered) is null,
                    $"seed {seed}: {WasmtimeEngine.Validate(metered)}"
                );
            }
            catch (KernelRefusedException e)
            {
                refused++;
                Assert.False(isValid, $"seed {seed}: {e.Message}");
            }
        }

        Assert.True(valid > Mutants / 20 && refused > Mutants / 20, $"{valid} were valid, {refused} refused");
    }
}
