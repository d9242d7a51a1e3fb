using Egregore.Content.Kernels;

namespace Egregore.Content.Sharing;

// What the game adds: all its players have the same kernels and the same fuel, so all come to the same result.
public sealed partial class ContentClient
{
    private const int LikedMax = 8;

    /// <summary>Whether this machine can judge all that the others judge.</summary>
    private bool CanJudge => _options.Validators.IsEmpty || Host.RunsKernels;

    /// <summary>Judges by everybody's rules, and then by the game's.</summary>
    private string? CheckAll(ReadOnlySpan<byte> bytes, out Creation creation)
    {
        if (ContentValidator.Check(bytes, out creation) is { } wrong)
            return wrong;
        if (_options.Language is { } language)
        {
            foreach (var (field, text, _) in ContentTexts.Of(creation))
            {
                if (language.Complain(text) is { } complaint)
                    return $"The text {field} {complaint}";
            }
        }

        if (!Host.RunsKernels)
            return null;
        foreach (var validator in _options.Validators)
        {
            var answer = Host.RunKernel(validator, bytes, ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
            var verdict = answer is null ? "A rule of this game cannot judge it." : ContentKernel.ReadVerdict(answer);
            if (verdict is not null)
                return verdict;
        }

        return null;
    }

    /// <summary>What generators get for a wish of the page.</summary>
    private byte[] InputOf(Make make) =>
        ContentKernel.InputOf(
            new Recipe((ThingType)make.Kind, make.Seed)
            {
                Theme = ThemeOf(make, make.Seed),
                Level = make.Level,
                Wanted = [.. _taste.Wishes(Host.Self).Take(LikedMax)],
            }
        );

    /// <summary>One thing of each of the game's generators that makes such things.</summary>
    private IEnumerable<Creation> MakeByGame(byte[] input)
    {
        if (!Host.RunsKernels)
            yield break;
        foreach (var generator in _options.Generators)
        {
            var answer = Host.RunKernel(generator, input, ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
            if (answer is not null && ContentKernel.TryTake(input, answer, out var made) is null)
                yield return made!;
        }
    }

    private static Answer Answer(Adopt adopt) =>
        ContentKernel.TryTake(adopt.Input.Span, adopt.Creation.Span, out var made) is { } wrong
            ? new Answer { Text = wrong }
            : new Answer { Listed = [Describe(made!)] };
}
