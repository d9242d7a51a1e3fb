// Runs probes, each of which calls one member of .NET with many arguments, and prints their results in a form that
// does not depend on the runtime. SameBitsTests generates the class Probes, and compares two runtimes' output.
//   hashes FILE: a line for each probe whose number is in the file
//   cases FILE:  a line for each call of those probes
using System.Collections;
using System.Globalization;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;

internal static class Harness
{
    private const int CasesMax = 700;
    private const int ItemsMax = 200;

    private static readonly StringBuilder Line = new();

    private static bool s_showsArguments;

    /// <summary>Notes an argument.</summary>
    public static T In<T>(T value)
    {
        if (s_showsArguments)
            Line.Append(Text(value)).Append(" , ");
        return value;
    }

    /// <summary>Notes a result, or an argument that the call may have changed.</summary>
    public static void Out(object? value) => Line.Append(" => ").Append(Text(value));

    /// <summary>A small number that many values have in common, for keys and orders with ties.</summary>
    public static int Rank(object? value) => Text(value).Sum(letter => letter) % 5;

    public static string Text(object? value) =>
        value switch
        {
            null => "null",
            bool flag => flag ? "true" : "false",
            string text => $"\"{string.Concat(text.Select(Escape))}\"",
            char letter => Escape(letter),
            float number => float.IsNaN(number) ? "NaN" : "f" + Hex((uint)BitConverter.SingleToInt32Bits(number)),
            double number => double.IsNaN(number) ? "NaN" : "d" + Hex((ulong)BitConverter.DoubleToInt64Bits(number)),
            decimal number => Text(decimal.GetBits(number)),
            ulong number => Hex(number),
            Enum or sbyte or byte or short or ushort or int or uint or long => Whole(
                ((IConvertible)value).ToInt64(null)
            ),
            BigInteger number => Text(number.ToByteArray()),
            Vector2 a => Text((a.X, a.Y)),
            Vector3 a => Text((a.X, a.Y, a.Z)),
            Vector4 a => Text((a.X, a.Y, a.Z, a.W)),
            Quaternion a => Text((a.X, a.Y, a.Z, a.W)),
            Matrix3x2 a => Text((a.M11, a.M12, a.M21, a.M22, a.M31, a.M32)),
            TimeSpan time => Whole(time.Ticks),
            DateTime time => Text((time.Ticks, time.Kind)),
            DateTimeOffset time => Text((time.Ticks, time.Offset)),
            Guid id => Text(id.ToByteArray()),
            Random random => Whole(random.Next()),
            MemoryStream stream => Text(stream.ToArray()),
            BinaryWriter writer => Text(writer.BaseStream),
            StringBuilder or Index or Range or Rune or Int128 or UInt128 => Text(value.ToString()),
            Type type => type.Name,
            ITuple tuple => $"({string.Join(" ", Enumerable.Range(0, tuple.Length).Select(i => Text(tuple[i])))})",
            IEnumerable items when IsUnordered(value.GetType().FullName!) => Text(
                items.Cast<object>().Select(Text).Order(StringComparer.Ordinal).ToArray()
            ),
            IEnumerable items =>
                $"{Part(value, "Key")}[{string.Join(" ", items.Cast<object>().Take(ItemsMax).Select(Text))}]",
            IEnumerator items => Text(Rest(items)),
            _ when value.GetType().Name.Contains("Memory`") => Text(
                value.GetType().GetMethod("ToArray")!.Invoke(value, null)
            ),
            _ => Part(value, "Key") + Part(value, "Value") + Part(value, "Count"),
        };

    private static void Main(string[] args)
    {
        // A phone has its owner's culture. This one has another minus sign and decimal point.
        if (Type.GetType("Mono.Runtime") is not null)
            CultureInfo.CurrentCulture = new("sv-SE") { NumberFormat = { NegativeSign = "\u2212" } };
        s_showsArguments = args[0] == "cases";
        using var output = new StreamWriter(Console.OpenStandardOutput());
        foreach (var number in File.ReadAllLines(args[1]).Select(text => int.Parse(text)))
        {
            var (counts, probe) = Probes.Find(number);
            var hash = 0UL;
            foreach (var choices in Cases(counts))
            {
                var line = Run(probe, choices);
                hash = line.Aggregate(hash, (sum, letter) => (sum ^ letter) * 0x100000001B3);
                if (s_showsArguments)
                    output.WriteLine($"{number} {line}");
            }

            if (!s_showsArguments)
                output.WriteLine($"{number} {Hex(hash)}");
        }
    }

    /// <summary>A rule that throws is rolled back, whichever exception it is.</summary>
    private static string Run(Action<Egregore.ReducerContext, int[]> probe, int[] choices)
    {
        Line.Clear();
        try
        {
            probe(null!, choices);
        }
        catch (Exception e)
        {
            var isBroken = e is InvalidProgramException or TypeLoadException or MissingMemberException;
            Line.Append(isBroken ? $" {e.GetType().Name}" : " throws");
        }

        return Line.ToString();
    }

    /// <summary>All combinations of the arguments' values, or some at random if there are too many.</summary>
    private static IEnumerable<int[]> Cases(int[] counts)
    {
        var all = counts.Aggregate(1L, (product, count) => Math.Min(product * count, int.MaxValue));
        var isAll = all <= CasesMax || counts.Length == 1;
        var dice = new Dice(seed: 1);
        for (var number = 0; number < (isAll ? all : CasesMax); number++)
        {
            var (choices, rest) = (new int[counts.Length], number);
            for (var i = 0; i < counts.Length; rest /= counts[i++])
                choices[i] = isAll ? rest % counts[i] : dice.Next(counts[i]);
            yield return choices;
        }
    }

    /// <summary>
    /// The analyzer refuses what depends on their order, except for immutable ones with integer keys.
    /// </summary>
    private static bool IsUnordered(string type) =>
        type.Contains("Frozen")
        || (
            (type.Contains("ImmutableDictionary") || type.Contains("ImmutableHashSet"))
            && !type.Contains("[[System.Int32")
        );

    private static IEnumerable<object?> Rest(IEnumerator items)
    {
        while (items.MoveNext())
            yield return items.Current;
    }

    private static string Part(object value, string name) =>
        value.GetType().GetProperty(name) is { } part ? Text(part.GetValue(value)) + ":" : "";

    private static string Escape(char letter) => letter is >= ' ' and <= '~' ? new(letter, 1) : $"\\{Hex(letter)}";

    private static string Whole(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Hex(ulong number) => number.ToString("x", CultureInfo.InvariantCulture);
}

/// <summary>Random numbers that use nothing of .NET.</summary>
internal sealed class Dice(int seed)
{
    private ulong _state = (ulong)seed * 0x9E3779B97F4A7C15;

    public ulong NextBits()
    {
        _state = (_state * 6364136223846793005) + 1442695040888963407;
        return (_state ^ (_state >> 29)) * 0xBF58476D1CE4E5B9;
    }

    public int Next(int count) => (int)((NextBits() >> 32) % (ulong)count);

    /// <summary>Any bits, or a number of the size that games have.</summary>
    public float NextSingle() =>
        Next(4) == 0 ? BitConverter.Int32BitsToSingle((int)(NextBits() >> 32)) : (Next(2_000_001) - 1_000_000) / 977f;

    public double NextDouble() =>
        Next(4) == 0 ? BitConverter.Int64BitsToDouble((long)NextBits()) : (Next(2_000_001) - 1_000_000) / 977.0;
}
