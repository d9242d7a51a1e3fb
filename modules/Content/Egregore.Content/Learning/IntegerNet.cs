namespace Egregore.Content.Learning;

/// <summary>
/// A neural network that predicts a symbol from a few others: an embedding for each input, one hidden layer with ReLU,
/// and a softmax. It computes and learns in fixed point, so every host gets the same weights and the same samples.
/// </summary>
internal sealed class IntegerNet
{
    /// <summary>1.0 in weights, activations and probabilities.</summary>
    public const int One = 1 << Bits;

    private const int Bits = 16;
    private const int Hidden = 24;

    // With this bound, no sum overflows, whatever the examples are.
    private const int WeightMax = 8 * One;

    private readonly int _symbols;
    private readonly int[] _embeddings;
    private readonly int[] _outputs;
    private readonly int[] _hidden = new int[Hidden];
    private readonly long[] _logits;
    private readonly int[] _probabilities;

    /// <param name="inputs">The number of symbols in a context.</param>
    /// <param name="symbols">The size of the alphabet.</param>
    public IntegerNet(int inputs, int symbols)
    {
        var random = new DeterministicRandom(1);
        (_symbols, _logits, _probabilities) = (symbols, new long[symbols], new int[symbols]);
        _embeddings = [.. Enumerable.Range(0, inputs * symbols * Hidden).Select(_ => random.Next(-One / 5, One / 4))];
        _outputs = [.. Enumerable.Range(0, symbols * Hidden).Select(_ => random.Next(-One / 4, One / 4))];
    }

    /// <summary>The probability of each symbol, at least 1. Valid until the next call.</summary>
    public ReadOnlySpan<int> Predict(ReadOnlySpan<byte> context)
    {
        Array.Clear(_hidden);
        for (var input = 0; input < context.Length; input++)
        {
            var weights = Embedding(input, context[input]);
            for (var unit = 0; unit < Hidden; unit++)
                _hidden[unit] += weights[unit];
        }

        Array.Clear(_logits);
        for (var unit = 0; unit < Hidden; unit++)
        {
            for (var symbol = 0; _hidden[unit] > 0 && symbol < _symbols; symbol++)
                _logits[symbol] += (long)_hidden[unit] * _outputs[(unit * _symbols) + symbol];
        }

        var (highest, sum) = (_logits.Max(), 0);
        for (var symbol = 0; symbol < _symbols; symbol++)
            sum += _probabilities[symbol] = PowerOfHalf((highest - _logits[symbol]) >> Bits);
        for (var symbol = 0; symbol < _symbols; symbol++)
            _probabilities[symbol] = 1 + (int)((long)_probabilities[symbol] * (One - _symbols) / sum);
        return _probabilities;
    }

    public byte Sample(ReadOnlySpan<byte> context, DeterministicRandom random)
    {
        Predict(context);
        byte symbol = 0;
        for (var draw = random.Next(_probabilities.Sum()); draw >= _probabilities[symbol]; symbol++)
            draw -= _probabilities[symbol];
        return symbol;
    }

    /// <summary>One step of stochastic gradient descent on the cross-entropy.</summary>
    /// <param name="context">The inputs.</param>
    /// <param name="next">The symbol that followed them.</param>
    /// <param name="rate">The learning rate, in fixed point.</param>
    public void Learn(ReadOnlySpan<byte> context, int next, int rate)
    {
        Predict(context);
        _probabilities[next] -= One;
        for (var unit = 0; unit < Hidden; unit++)
        {
            if (_hidden[unit] <= 0)
                continue;
            var gradient = 0L;
            for (var symbol = 0; symbol < _symbols; symbol++)
            {
                ref var weight = ref _outputs[(unit * _symbols) + symbol];
                gradient += (long)_probabilities[symbol] * weight;
                Descend(ref weight, (long)_probabilities[symbol] * _hidden[unit], rate);
            }
            for (var input = 0; input < context.Length; input++)
                Descend(ref Embedding(input, context[input])[unit], gradient, rate);
        }
    }

    private Span<int> Embedding(int input, int symbol) =>
        _embeddings.AsSpan(((input * _symbols) + symbol) * Hidden, Hidden);

    // The gradient is a product, with twice the fractional bits. The step is rounded to the nearest.
    private static void Descend(ref int weight, long gradient, int rate) =>
        weight = (int)Math.Clamp(weight - (((gradient * rate) + (1L << 31)) >> 32), -WeightMax, WeightMax);

    // Interpolates linearly between integer exponents. Training compensates for the error.
    private static int PowerOfHalf(long exponent) =>
        exponent >= Bits * One ? 0 : (One - (int)(exponent % One / 2)) >> (int)(exponent / One);
}
