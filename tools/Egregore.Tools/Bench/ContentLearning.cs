using System.Diagnostics;
using Egregore.Content;
using Egregore.Content.Learning;
using Egregore.Protocol;

namespace Egregore.Tools.Bench;

/// <summary>Compares the neural network that learns maps with a Markov model that can use the same inputs.</summary>
internal static class ContentLearning
{
    private const int Maps = 60;
    private const int Samples = 300;

    private sealed record Example(byte[] Context, byte Tile);

    public static IEnumerable<Measure> Run()
    {
        var sets = Enumerable
            .Range(0, 3 * Maps)
            .Select(i => ContentGenerator.Make(ContentArea.RecipeOf(AssetDataType.Map, i)))
            .Chunk(Maps)
            .ToArray();
        var (training, tuning, heldOut) = (Examples(sets[0]), Examples(sets[1]), Examples(sets[2]));
        var model = new MapModel(sets[0]);
        model.Train();

        var started = Stopwatch.GetTimestamp();
        var valid = Enumerable
            .Range(0, Samples)
            .Count(i =>
                ContentValidator.Check(model.Make(ContentArea.RecipeOf(AssetDataType.Map, i)).ToArray(), out _) is null
            );
        yield return Measure.Alone(
            "content.learned_ms",
            "ms",
            Stopwatch.GetElapsedTime(started).TotalMilliseconds / valid,
            $"for a valid map, with repair and validation; {valid} of {Samples} were valid"
        );

        var network = heldOut.Average(one =>
            -Math.Log2(model.Net.Predict(one.Context)[one.Tile] / (double)IntegerNet.One)
        );
        var (inputs, smoothing) = Tune(training, tuning);
        var markov = MarkovBits(training, heldOut, inputs, smoothing);
        yield return Measure.Alone(
            "content.learned_gain",
            "times",
            markov / network,
            $"{markov:0.000} bits/tile for the best Markov model (order {inputs.Length}) against {network:0.000}; "
                + $"trained on {Maps} generated maps, and tested on {Maps} others"
        );
    }

    private static Example[] Examples(Asset[] maps) => [.. maps.SelectMany(Examples)];

    private static IEnumerable<Example> Examples(Asset asset)
    {
        var map = (Map)asset.Data.Value;
        for (var cell = 0; cell < map.Tiles.Length; cell++)
        {
            var context = new byte[MapModel.Inputs];
            MapModel.ReadContext(map.Tiles.Span, map.Width, asset.Theme, cell, context);
            yield return new(context, map.Tiles.Span[cell]);
        }
    }

    /// <summary>Greedily adds the input, with the smoothing, that helps most.</summary>
    private static (int[] Inputs, int Smoothing) Tune(Example[] training, Example[] tuning)
    {
        (int[] Inputs, int Smoothing, double Bits) best = ([], 1, double.MaxValue);
        while (true)
        {
            var next = (
                from input in Enumerable.Range(0, MapModel.Inputs).Except(best.Inputs)
                from smoothing in (int[])[3, 10, 30]
                let inputs = best.Inputs.Append(input).ToArray()
                select (inputs, smoothing, Bits: MarkovBits(training, tuning, inputs, smoothing))
            )
                .Append(best)
                .MinBy(one => one.Bits);
            if (next.Bits >= best.Bits)
                return (best.Inputs, best.Smoothing);
            best = next;
        }
    }

    /// <summary>Each order is interpolated with the one below it.</summary>
    private static double MarkovBits(Example[] training, Example[] test, int[] inputs, int smoothing)
    {
        var root = new Node();
        foreach (var (context, tile) in training)
        {
            var node = root;
            foreach (var input in inputs)
                (node = node.Children[context[input]] ??= new()).Counts[tile]++;
        }

        return test.Average(example =>
        {
            var (node, probability) = ((Node?)root, 1.0 / MapModel.Symbols);
            for (var i = 0; i < inputs.Length && (node = node!.Children[example.Context[inputs[i]]]) is not null; i++)
                probability = (node.Counts[example.Tile] + (smoothing * probability)) / (node.Counts.Sum() + smoothing);
            return -Math.Log2(probability);
        });
    }

    private sealed class Node
    {
        public int[] Counts { get; } = new int[MapModel.Symbols];

        public Node?[] Children { get; } = new Node?[MapModel.Symbols];
    }
}
