using Egregore.Content.Kernels;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// What the game adds: all its players have the same kernels and the same fuel, so all come to the same result.
public sealed partial class ContentClient
{
    /// <summary>Whether this machine can judge all that the others judge.</summary>
    private bool CanJudge => _options.Validators.IsEmpty || Host.RunsKernels;

    /// <summary>Judges by everybody's rules, and then by the game's.</summary>
    private string? CheckAll(ReadOnlySpan<byte> bytes, out Creation creation)
    {
        if (_catalog.Check(bytes, out creation).Problems is [var problem, ..])
            return problem.Message;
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

    /// <summary>One thing of each of the game's generators that makes such things.</summary>
    private IEnumerable<Creation> MakeByGame(byte[] input)
    {
        if (!Host.RunsKernels)
            yield break;
        foreach (var generator in _options.Generators)
        {
            var answer = Host.RunKernel(generator, input, ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
            if (answer is not null && TryTake(input, answer, out var made) is null)
                yield return made!;
        }
    }

    private string? TryTake(ReadOnlySpan<byte> input, ReadOnlySpan<byte> output, out Creation? made) =>
        ContentKernel.TryRead(input, output, out made)
        ?? _catalog.Check(made!.ToArray(), out _).Problems.FirstOrDefault()?.Message;

    private Answer Answer(Adopt adopt) =>
        TryTake(adopt.Input.Span, adopt.Creation.Span, out var made) is { } wrong
            ? new Answer { Text = wrong }
            : new Answer { Listed = [_studio.Describe(made!)] };
}
