using System.Numerics;

/// <summary>The values with which probes call their members.</summary>
internal static class Edges
{
    public static readonly double[] Doubles =
    [
        0,
        -0.0,
        1,
        -1,
        0.5,
        -1.5,
        2.5,
        0.125,
        0.1,
        1 / 3.0,
        0.49999999999999994,
        1e-5,
        123456.789,
        -1e7,
        16777217,
        1e15,
        3e9,
        1e21,
        1e-320,
        double.MaxValue,
        double.PositiveInfinity,
        double.NegativeInfinity,
        double.NaN,
    ];

    public static readonly float[] Singles =
    [
        0,
        -0f,
        1,
        -1,
        0.5f,
        -1.5f,
        2.5f,
        0.125f,
        0.1f,
        1 / 3f,
        0.49999997f,
        1e-5f,
        123456.79f,
        -1e7f,
        16777216,
        1e15f,
        3e9f,
        1e21f,
        float.Epsilon,
        float.MaxValue,
        float.PositiveInfinity,
        float.NegativeInfinity,
        float.NaN,
    ];

    public static readonly decimal[] Decimals =
    [
        0,
        -0m,
        1,
        -1.50m,
        2.5m,
        0.1m,
        1 / 3m,
        123456.789m,
        1e-28m,
        decimal.MaxValue,
    ];

    /// <summary>For counts and indexes.</summary>
    public static readonly int[] Small = [0, 1, 2, 3, 5, 16, -1];

    public static readonly long[] Whole =
    [
        0,
        1,
        -1,
        2,
        7,
        -7,
        12,
        64,
        127,
        128,
        255,
        2024,
        65535,
        16777217,
        int.MaxValue,
        int.MinValue,
        9007199791611905,
        long.MaxValue,
        long.MinValue,
    ];

    public static readonly char[] Characters =
    [
        'a',
        'A',
        'b',
        'z',
        '1',
        ' ',
        ',',
        '\0',
        '\n',
        '\u00A7',
        '\u00AA',
        '\u00AD',
        '\u00B5',
        '\u00DF',
        '\u00E9',
        '\u0130',
        '\u0131',
        '\u017F',
        '\u0660',
        '\u10D0',
        '\u180E',
        '\u20BF',
        '\u2167',
        '\uD83D',
        '\uDE00',
        '\uFFFD',
    ];

    public static readonly string?[] Strings =
    [
        "",
        "a",
        "A",
        "b",
        "ab",
        "aB, b ,, c ",
        " 12 ",
        "-7",
        "+1,000.50",
        "1e400",
        "-0",
        "0.1",
        "16777217.000000001",
        "NaN",
        "-Infinity",
        "true",
        "ff",
        "QUJD",
        "1.02:03:04.5",
        "2024-02-29T12:34:56",
        "Monday",
        "\u00E9\u00DF\u0131\u017F\u10D0",
        "\u00C9\u00DFIS\u1C90",
        "e\u0301\u00AD",
        "\uD801\uDC28\uD83D",
        "a\r\nb\n",
        "a b&c/\u00E9~*",
        "0f8fad5b-d9cb-469f-a165-70867728950e",
        null,
    ];

    public static readonly string?[] Formats =
    [
        null,
        "",
        "G",
        "g3",
        "G17",
        "R",
        "F",
        "F0",
        "F2",
        "F20",
        "N1",
        "E",
        "e2",
        "P0",
        "C",
        "D3",
        "X",
        "x1",
        "B",
        "0.##",
        "00.0",
        "#,##0",
        "0.0;(0.0)",
        "c",
        "O",
        "s",
        "N",
        "yyyy-MM-dd HH:mm",
        @"mm\:ss",
        "{0}",
        "{0,8:F1}|{1}",
    ];

    /// <summary>Pairs of these make the other values.</summary>
    public static float SingleAt(int choice, int part) =>
        choice % 2 == 0
            ? Singles[((choice / 2 * (part + 1)) + part) % Singles.Length]
            : new Dice((8 * choice) + part).NextSingle();

    public static Vector4 VectorAt(int choice) =>
        choice switch
        {
            0 => default,
            2 => new(-0f),
            _ => new(SingleAt(choice, 0), SingleAt(choice, 1), SingleAt(choice, 2), SingleAt(choice, 3)),
        };

    /// <summary>
    /// No items, one, a few, and enough to leave the shortcuts of sorting; the longer ones have duplicates.
    /// </summary>
    public static T[] Items<T>(int choice, int count, Func<int, T> item)
    {
        var dice = new Dice(choice + 1);
        int[] lengths = [0, 1, 2, 3, 4, 8, 16, 40];
        var items = new T[lengths[choice]];
        for (var i = 0; i < items.Length; i++)
            items[i] = item(choice == 2 ? i % count : dice.Next(count));
        return items;
    }

    /// <summary>Hides that a sequence is an array.</summary>
    public static IEnumerable<T> Lazy<T>(T[] items)
    {
        foreach (var item in items)
            yield return item;
    }

    /// <summary>Fills a collection that has had some of its items removed, or all of them.</summary>
    public static TCollection Used<TCollection, T>(TCollection collection, T[] items)
        where TCollection : ICollection<T>
    {
        foreach (var item in items.Where(item => !collection.Contains(item)))
            collection.Add(item);
        foreach (var item in items.Take(4))
            collection.Remove(item);
        foreach (var item in items.Take(3).Where(item => !collection.Contains(item)))
            collection.Add(item);
        return collection;
    }

    public static KeyValuePair<TKey, TValue>[] Unique<TKey, TValue>(KeyValuePair<TKey, TValue>[] pairs) =>
        [.. pairs.Where(pair => pair.Key is not null).GroupBy(pair => pair.Key).Select(group => group.First())];
}
