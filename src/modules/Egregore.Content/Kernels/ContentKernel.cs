using System.Text;
using Egregore.Language;
using Egregore.Wire;

namespace Egregore.Content.Kernels;

/// <summary>
/// Generators and validators that a game or a player adds as WebAssembly kernels (docs/guides/content-kernels.md): what
/// they get, and what becomes of their answers. A host runs them. A kernel can only be stricter than
/// <see cref="ContentValidator"/>: whatever it makes has to pass that, too.
/// </summary>
public static class ContentKernel
{
    /// <summary>
    /// Fuel of one run, some 5 ms. The same on every machine, since a validator decides votes.
    /// </summary>
    public const long FuelMax = 20_000_000;

    /// <summary>Bytes that one run may answer.</summary>
    public const int OutputBytesMax = 4 * ContentValidator.SizeBytesMax;

    private const int SentenceLengthMax = 200;

    /// <summary>What a generator gets for a recipe.</summary>
    public static byte[] InputOf(Recipe recipe) =>
        InputOf(recipe, Words.Names.Kinds.ElementAtOrDefault((int)recipe.Kind) ?? "");

    internal static byte[] InputOf(Recipe recipe, string kind) =>
        new GeneratorInput
        {
            Kind = (byte)recipe.Kind,
            KindName = kind,
            Theme = recipe.Theme,
            Level = (byte)Math.Clamp(recipe.Level, 1, Recipe.LevelMax),
            Seed = recipe.Seed,
            Wishes = recipe.Wanted,
        }.ToArray();

    /// <summary>Takes what a generator gave: any bytes.</summary>
    /// <param name="input">What it got. Theme, level and seed come from here.</param>
    /// <param name="output">Its answer; empty: it does not make such things.</param>
    /// <param name="made">The thing; not to be used unless all is right.</param>
    /// <returns>Null if all is right, else one sentence.</returns>
    public static string? TryTake(ReadOnlySpan<byte> input, ReadOnlySpan<byte> output, out Creation? made) =>
        TryRead(input, output, out made) ?? ContentValidator.Check(made!.ToArray(), out _);

    /// <summary>The same without validating the asset.</summary>
    internal static string? TryRead(ReadOnlySpan<byte> input, ReadOnlySpan<byte> output, out Creation? made)
    {
        made = null;
        if (GeneratorInput.TryRead(input, out var asked) != VerifyError.None)
            return "The generator's input is damaged.";
        if (output.IsEmpty)
            return "It does not make such things.";
        if (output.Length > OutputBytesMax)
            return $"It gave {output.Length} bytes; it may give {OutputBytesMax}.";
        var error = Creation.TryRead(output, out var raw);
        if (error != VerifyError.None || raw is null)
            return $"The bytes that it gave are not a creation ({error}).";
        if ((byte)raw.Thing.Type != asked!.Kind)
            return "It made something else than it was asked for.";
        made = raw with { Theme = asked.Theme, Level = asked.Level, Seed = asked.Seed };
        return null;
    }

    /// <summary>What a validator says: null if it finds nothing wrong, else one sentence.</summary>
    /// <param name="output">Its answer: nothing, or text in UTF-8.</param>
    public static string? ReadVerdict(ReadOnlySpan<byte> output)
    {
        if (output.IsEmpty)
            return null;
        var text = Encoding.UTF8.GetString(output[..Math.Min(output.Length, 4 * SentenceLengthMax)]);
        return text.Length <= SentenceLengthMax && LanguageFilter.Default.Check(text) is null
            ? text
            : "A rule of this game refuses it.";
    }
}
