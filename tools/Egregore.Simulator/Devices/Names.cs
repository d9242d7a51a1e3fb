namespace Egregore.Simulator.Devices;

/// <summary>Draws what players type as their names.</summary>
internal static class Names
{
    private static readonly string[] Parts =
    [
        "Ada",
        "7",
        " ",
        "-",
        "(!)",
        "`",
        "\u05E9", // Hebrew
        "\u0DC1\u0DCA\u200D\u0DBB\u0DD3", // Sinhala, with a joiner
        "\u1000\u102C", // Burmese
        "\u845B\U000E0100", // Han, with a variation selector
        "\U0001F469\U0001F3FD\u200D\U0001F680", // emoji
        "\u2764\uFE0F",
        "\u0301\u0301\u0301", // combining marks
        "\u200D", // joiner
        "\uFE0F", // variation selector
        "\u202E", // right-to-left override
        "\u3164", // invisible letter
        "\u2800", // invisible symbol
        "\uD800", // half of a surrogate pair
        "\n",
    ];

    public static string Draw(DeterministicRandom random) =>
        string.Concat(Enumerable.Range(0, random.Pick([1, 3, 6, 20])).Select(_ => random.Pick(Parts)));
}
