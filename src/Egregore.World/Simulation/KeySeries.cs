namespace Egregore.World;

/// <summary>Automatic keys for the rows that simulated code inserts in a rollback room.</summary>
/// <remarks>
/// With one counter, a rival's late shot would take the key of a bullet that is already drawn. So each player has
/// its own series of keys, and rows that no player has caused are numbered by their tick. A key's high bits name its
/// series.
/// </remarks>
internal static class KeySeries
{
    /// <summary>For code that only the server runs: 1, 2, 3 and so on.</summary>
    public const int Server = 0;

    public const int Ownerless = 1;
    public const int FirstSlot = 2;

    // 258 series fit a positive int, or the integers of JavaScript.
    private const int IntNumberBits = 22;
    private const int LongNumberBits = 44;

    /// <summary>Takes the next key of a series.</summary>
    public static long Next(ref KeyCounter counter, int series, long worldTimeMs, bool isInt)
    {
        if (series == Server)
        {
            counter = counter with { Last = counter.Last + 1 };
            return counter.Last;
        }

        var numbers = new long[Math.Max(series, counter.Predicted.Length)];
        counter.Predicted.AsSpan().CopyTo(numbers);
        ref var number = ref numbers[series - 1];
        number = Math.Max(number + 1, series == Ownerless ? worldTimeMs : 0);
        counter = counter with { Predicted = [.. numbers] };
        var bits = isInt ? IntNumberBits : LongNumberBits;
        return ((long)series << bits) | (number & ((1L << bits) - 1));
    }
}
