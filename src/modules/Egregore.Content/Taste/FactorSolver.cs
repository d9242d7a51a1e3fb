namespace Egregore.Content.Taste;

/// <summary>
/// Finds the factors of one player, or of one creation, from those of the others: the least squares with a penalty, by
/// Cholesky's decomposition.
/// </summary>
internal sealed class FactorSolver
{
    /// <summary>Factors of each player and creation.</summary>
    public const int Length = 10;

    private const double Penalty = 8;
    private const double PenaltyEach = 0.05;

    private readonly double[] _matrix = new double[Length * Length];
    private readonly double[] _vector = new double[Length];
    private double _weight;

    /// <summary>Adds what is known of one rating.</summary>
    public void Add(ReadOnlySpan<double> factors, double rest, double weight)
    {
        _weight += weight;
        for (var row = 0; row < Length; row++)
        {
            var weighted = weight * factors[row];
            _vector[row] += weighted * rest;
            for (var column = 0; column <= row; column++)
                _matrix[(row * Length) + column] += weighted * factors[column];
        }
    }

    /// <summary>Writes the factors that fit best, and forgets what was added.</summary>
    public void Solve(Span<double> factors)
    {
        for (var row = 0; row < Length; row++)
            _matrix[(row * Length) + row] += Penalty + (PenaltyEach * _weight);
        Decompose();
        for (var row = 0; row < Length; row++)
            factors[row] = (_vector[row] - Dot(row, factors)) / _matrix[(row * Length) + row];
        for (var row = Length - 1; row >= 0; row--)
        {
            var sum = factors[row];
            for (var below = row + 1; below < Length; below++)
                sum -= _matrix[(below * Length) + row] * factors[below];
            factors[row] = sum / _matrix[(row * Length) + row];
        }
        Array.Clear(_matrix);
        Array.Clear(_vector);
        _weight = 0;
    }

    private void Decompose()
    {
        for (var row = 0; row < Length; row++)
        {
            for (var column = 0; column <= row; column++)
            {
                var sum = _matrix[(row * Length) + column] - Dot(row, _matrix.AsSpan(column * Length, column));
                _matrix[(row * Length) + column] =
                    row == column ? Math.Sqrt(sum) : sum / _matrix[(column * Length) + column];
            }
        }
    }

    // Only what stands before the row's own place; a shorter span ends it earlier.
    private double Dot(int row, ReadOnlySpan<double> with)
    {
        var sum = 0.0;
        for (var i = 0; i < Math.Min(row, with.Length); i++)
            sum += _matrix[(row * Length) + i] * with[i];
        return sum;
    }
}
