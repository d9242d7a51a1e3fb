namespace Egregore.Content.Taste;

/// <summary>Pearson's correlation of what the biases do not explain, of two players or two creations.</summary>
/// <param name="Common">How much both have in common: each rating counts as its voice.</param>
/// <param name="Product">The sum of the products.</param>
/// <param name="Own">The sum of the one's squares.</param>
/// <param name="Other">The sum of the other's squares.</param>
internal readonly record struct Likeness(double Common, double Product, double Own, double Other)
{
    /// <summary>With so much in common, half of the correlation counts; the rest may be chance.</summary>
    private const double CommonShrinkage = 50;

    /// <summary>0 to 1; opposites tell nothing.</summary>
    public double Value => Product > 0 ? Product / Math.Sqrt(Own * Other) * Common / (Common + CommonShrinkage) : 0;

    /// <summary>The same with one more thing in common.</summary>
    public Likeness With(double own, double other, double voice) =>
        new(
            Common + voice,
            Product + (voice * own * other),
            Own + (voice * own * own),
            Other + (voice * other * other)
        );
}
