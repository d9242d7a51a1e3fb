using System.Numerics;
using System.Runtime.CompilerServices;
using Egregore;
using static Harness;

/// <summary>Probes of the language, and of what only many values or a long history show. Each gets 256 seeds.</summary>
internal static class Scenarios
{
    private interface IKind<TSelf>
        where TSelf : IKind<TSelf>
    {
        static abstract TSelf Of(int number);

        static virtual string Name => "unnamed";
    }

    private static ReadOnlySpan<double> Weights => [0.25, -1.5, 1e300];

    public static void Arithmetic(ReducerContext ctx, int seed)
    {
        var dice = new Dice(seed);
        for (var i = 0; i < 100; i++)
        {
            var (a, b, c, whole) = (dice.NextSingle(), dice.NextSingle(), dice.NextSingle(), (long)dice.NextBits());
            Out(((a * b) + c, (a / b) - (c * a), a % b, a * b > c * c, (double)(a + b), (int)(a * b), (long)(a / c)));
            Out(((float)whole, (double)whole, (float)(int)whole * a, (ulong)(a * c), (uint)a, MathF.Sqrt(a) * b));
            var (u, v) = (new Vector3(a, b, c), new Vector3(c, dice.NextSingle(), a));
            Out((Vector3.Normalize(Vector3.Cross(u, v)) * b, Vector3.Distance(u, v), new Vector4(u, b).Length()));
            Out(
                Vector3.Transform(u, Quaternion.Normalize(new Quaternion(v, b)) * Quaternion.CreateFromAxisAngle(u, c))
            );
        }
    }

    public static void UnsignedToFloat(ReducerContext ctx, int seed)
    {
        var whole = new Dice(seed).NextBits();
        // Rounded to a double first, this one would be a tie.
        var aboveTie = (((whole >> 39) | 1) << 39) + 1;
        Out(((float)whole, (double)whole, (float)(uint)whole, (float)aboveTie, (float)(aboveTie >> 1 | 1)));
    }

    public static void FloatsAsText(ReducerContext ctx, int seed)
    {
        var dice = new Dice(seed);
        for (var i = 0; i < 10; i++)
        {
            var (single, wide) = (dice.NextSingle(), dice.NextDouble());
            Out(
                $"{single} {wide} {single:F3} {wide, 12:N2} {single:0.##} {wide:0.0} {wide:E4} {single:G4} {-seed}"
                    + single
            );
            Out(
                (float.Parse($"{single}"), double.Parse($"{wide}"), float.Parse($"{wide}"), double.Parse($"{wide:E25}"))
            );
            Out(
                (new Shot(new(single, 1), wide).ToString(), (single, wide).ToString(), string.Join(' ', single, -seed))
            );
        }
    }

    public static void FloatsInHexadecimal(ReducerContext ctx, int seed)
    {
        const System.Globalization.NumberStyles Style = System.Globalization.NumberStyles.HexFloat;
        var culture = System.Globalization.CultureInfo.InvariantCulture;
        var number = BitConverter.UInt64BitsToDouble(new Dice(seed).NextBits());
        var text = number.ToString($"x{seed % 16}", culture);
        Out(
            (text, number.ToString("X", culture), double.Parse(text, Style, culture), float.Parse(text, Style, culture))
        );
    }

    public static void Unicode(ReducerContext ctx, int seed)
    {
        var letters = Enumerable.Range(256 * seed, 256).Select(value => (char)value).ToArray();
        foreach (var one in letters)
        {
            Out(
                (
                    char.GetUnicodeCategory(one),
                    char.ToUpperInvariant(one),
                    char.ToLowerInvariant(one),
                    char.IsLetter(one)
                )
            );
            Out(
                (
                    char.IsWhiteSpace(one),
                    char.IsControl(one),
                    char.IsSeparator(one),
                    char.IsPunctuation(one),
                    char.IsSymbol(one)
                )
            );
        }

        var text = new string(letters) + char.ConvertFromUtf32(0x10400 + seed);
        Out((text.ToUpperInvariant(), text.ToLower(), text.Equals(text.ToUpper(), StringComparison.OrdinalIgnoreCase)));
    }

    public static void OrderOfCollections(ReducerContext ctx, int seed)
    {
        var (dice, set, map, queue) = (
            new Dice(seed),
            new HashSet<int>(),
            new Dictionary<int, int>(),
            new PriorityQueue<int, int>()
        );
        for (var i = 0; i < 200; i++)
        {
            var item = dice.Next(2 + (seed % 20));
            _ = set.Remove(item) || set.Add(item);
            _ = map.Remove(item) || map.TryAdd(item, i);
            queue.Enqueue(i, item);
            Out((set, map, dice.Next(3) == 0 ? queue.Dequeue() : -1));
        }
    }

    public static void ChangesWithinLoops(ReducerContext ctx, int seed)
    {
        var map = Enumerable.Range(0, 9 + seed).ToDictionary(key => $"{key}", key => key * 0.5);
        IDictionary<string, double> view = map;
        foreach (var (key, value) in map)
            map[key] = value + 1;
        foreach (var (key, value) in view)
            view[key] = value * 2;
        foreach (var key in map.Keys.Where(key => key[^1] < '4'))
        {
            Out(
                key[^1] == '1' ? map.Remove(key)
                : key[^1] == '2' ? map.Remove(key, out _)
                : view.Remove(key)
            );
        }
        Out(map);
        foreach (var value in map.Values)
        {
            Out(value);
            map.Clear();
        }

        // A new key still ends a loop.
        map["first"] = 1;
        foreach (var key in map.Keys.Take(3))
            map[key + "+"] = 2;
    }

    public static void OrderOfTies(ReducerContext ctx, int seed)
    {
        var dice = new Dice(seed);
        var items = Enumerable.Range(0, seed).Select(i => (Key: dice.Next(9), Number: i)).ToList();
        var (keys, numbers) = (items.Select(item => (float)item.Key).ToArray(), Enumerable.Range(0, seed).ToArray());
        Array.Sort(keys, numbers);
        Out(
            (numbers, items.OrderBy(item => item.Key).FirstOrDefault(), items.OrderBy(item => item.Key).LastOrDefault())
        );
        items.Sort((a, b) => a.Key - b.Key);
        Out((items, items.Count > 0 ? items.MaxBy(item => item.Key) : default));
        Out(seed > 0 ? (keys.Min(), keys.Max(), numbers.Min(), numbers.Max()) : default);
    }

    public static void Language(ReducerContext ctx, int seed)
    {
        Shape shape = new Ring(seed, "red");
        var buffer = default(Buffer);
        buffer[seed % 5] = seed;
        Func<int, Coin> create = Creator<Coin>();
        Out(((shape with { Size = 2 }).ToString(), Describe<Coin>(seed), Describe<Gem>(seed), create(seed).Value));
        Out(
            (
                ((ReadOnlySpan<int>)buffer).ToArray(),
                Weights[seed % 4],
                Longest("a", $"{seed}", "bc"),
                (double[])[.. Weights, 1]
            )
        );

        static string Describe<T>(int number)
            where T : IKind<T> => $"{T.Name} {T.Of(number)}";

        static Func<int, T> Creator<T>()
            where T : IKind<T> => T.Of;

        static string Longest(params ReadOnlySpan<string> texts) => texts.ToArray().MaxBy(text => text.Length)!;
    }

    public static void Accessors(ReducerContext ctx, int seed)
    {
        var coin = new Coin(0);
        SetValue(coin, seed);
        Out(coin.Value);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Value")]
    private static extern void SetValue(Coin coin, int value);

    private sealed record Shot(Vector2 At, double Speed);

    private abstract record Shape(int Size);

    private record Disc(int Size) : Shape(Size);

    private sealed record Ring(int Size, string Colour) : Disc(Size);

    private sealed record Coin(int Value) : IKind<Coin>
    {
        public static Coin Of(int number) => new(number + 1);
    }

    private readonly record struct Gem(float Carats) : IKind<Gem>
    {
        static string IKind<Gem>.Name => "gem";

        static Gem IKind<Gem>.Of(int number) => new(number / 3f);
    }

    [InlineArray(5)]
    private struct Buffer
    {
        private int _first;
    }
}
