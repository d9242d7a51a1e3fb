namespace Egregore.Content.Learning;

/// <summary>A network with its examples. It trains in slices, so that a page stays responsive.</summary>
/// <param name="inputs">The number of symbols in a context.</param>
/// <param name="symbols">The size of the alphabet.</param>
/// <param name="steps">The number of training steps.</param>
internal abstract class LearnedModel(int inputs, int symbols, int steps)
{
    private const int FirstRate = IntegerNet.One / 32;

    private readonly DeterministicRandom _random = new(2);
    private int _step;

    public IntegerNet Net { get; } = new(inputs, symbols);

    /// <summary>How much of the training is done, 0 to 100.</summary>
    public int Percent => (int)(100L * _step / steps);

    /// <summary>Learns from up to this number of random examples. The result does not depend on the slices.</summary>
    public void Train(int count = int.MaxValue)
    {
        Span<byte> context = stackalloc byte[inputs];
        for (; count > 0 && _step < steps; count--, _step++)
            Net.Learn(context, DrawExample(_random, context), (int)((long)FirstRate * (steps - _step) / steps));
    }

    /// <summary>Generates an asset, which may be invalid.</summary>
    public abstract Asset Make(Recipe recipe);

    /// <summary>Fills in a context, and returns the symbol that followed it.</summary>
    protected abstract byte DrawExample(DeterministicRandom random, Span<byte> context);
}
