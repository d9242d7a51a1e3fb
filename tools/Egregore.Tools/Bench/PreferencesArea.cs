using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using Egregore.Content.Preferences;
using Egregore.Content.Sharing;

namespace Egregore.Tools.Bench;

/// <summary>Measures the accuracy of rating predictions, with five-fold cross-validation.</summary>
public sealed class PreferencesArea : IBenchArea
{
    private const int Folds = 5;

    /// <inheritdoc/>
    public string Name => "preferences";

    /// <inheritdoc/>
    public AreaHelp Help =>
        new(
            "predicting ratings that players will give",
            "MovieLens 100k: --folds DIR, or --ratings u.data",
            Seconds: 20
        );

    /// <inheritdoc/>
    public async IAsyncEnumerable<Measure> RunAsync(
        BenchContext context,
        [EnumeratorCancellation] CancellationToken cancellation
    )
    {
        await Task.CompletedTask.ConfigureAwait(false);
        var (errors, learnMs) = (new double[Folds], new double[Folds]);
        var all = context.FoldsDirectory is null ? Read(context.RatingsFile ?? "") : [];
        for (var fold = 0; fold < Folds; fold++)
        {
            cancellation.ThrowIfCancellationRequested();
            var (known, heldOut) = context.FoldsDirectory is { } folder
                ? (Read(Path.Combine(folder, $"u{fold + 1}.base")), Read(Path.Combine(folder, $"u{fold + 1}.test")))
                : (Where(all, i => i % Folds != fold), Where(all, i => i % Folds == fold));
            (errors[fold], learnMs[fold]) = Run(known, heldOut);
            context.Log($"fold {fold + 1}: {errors[fold]:0.0000}, learned in {learnMs[fold]:0} ms");
        }

        var folds = context.FoldsDirectory is null ? "every fifth rating is a fold" : "the mean of the folds' errors";
        yield return Measure.Alone("preferences.rmse", "stars", errors.Average(), folds);
        yield return Measure.Alone("preferences.learn_ms", "ms", learnMs.Average(), "to learn from all ratings");
    }

    private static (double Rmse, double LearnMs) Run(Line[] known, Line[] heldOut)
    {
        var preferences = new PreferenceModel();
        foreach (var line in known)
            preferences.Rate(line.Player, 1, line.Asset, [], line.Stars);
        var started = Stopwatch.GetTimestamp();
        preferences.FitIfDue();
        var learnMs = Stopwatch.GetElapsedTime(started).TotalMilliseconds;
        var squares = heldOut.Sum(line => Square(preferences.Predict(line.Player, line.Asset, []) - line.Stars));
        return (Math.Sqrt(squares / heldOut.Length), learnMs);
    }

    private static double Square(double value) => value * value;

    private static Line[] Where(Line[] all, Func<int, bool> isIn) => [.. all.Where((_, i) => isIn(i))];

    /// <summary>User, item, stars and time, with tabs between them.</summary>
    private static Line[] Read(string path)
    {
        if (!File.Exists(path))
        {
            throw new BenchException(
                $"{(path.Length > 0 ? path : "The data set")} was not found: get MovieLens 100k (ml-100k.zip) from "
                    + "grouplens.org, and specify its folder with --folds."
            );
        }
        try
        {
            return
            [
                .. File.ReadLines(path)
                    .Where(line => line.Length > 0)
                    .Select(line => line.Split('\t'))
                    .Select(fields => new Line(Number(fields[0]), Number(fields[1]), (int)Number(fields[2]))),
            ];
        }
        catch (Exception e) when (e is FormatException or IndexOutOfRangeException or OverflowException)
        {
            throw new BenchException($"{path} is not a ratings file: each line needs user, item, stars and time.", e);
        }
    }

    private static ulong Number(string text) => ulong.Parse(text, CultureInfo.InvariantCulture);

    private readonly record struct Line(ulong User, ulong Item, int Stars)
    {
        public PeerId Player => new(0, User);

        public ContentId Asset => new(Item, 0, 0, 0);
    }
}
