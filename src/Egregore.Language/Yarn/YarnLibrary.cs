namespace Egregore.Language;

/// <summary>The functions and the command that Yarn Spinner has built in.</summary>
internal static class YarnLibrary
{
    private const int RandomSteps = 1 << 30;
    private static readonly Type Number = typeof(double);

    public static readonly Dictionary<string, Function> Functions = new(StringComparer.Ordinal)
    {
        ["wait"] = new(new(typeof(void), [Number]), (runner, a) => runner.Wait((double)a[0])),
        ["visited"] = new(new(typeof(bool), [typeof(string)]), (runner, a) => runner.Visits((string)a[0]) > 0),
        ["visited_count"] = new(new(Number, [typeof(string)]), (runner, a) => runner.Visits((string)a[0])),
        ["random"] = new(new(Number, []), (runner, _) => (double)runner.NextRandom(RandomSteps) / RandomSteps),
        ["random_range"] = new(new(Number, [typeof(int), typeof(int)]), (runner, a) =>
            (double)(int)a[0] + runner.NextRandom((long)(int)a[1] - (int)a[0] + 1)
        ),
        ["dice"] = new(new(Number, [typeof(int)]), (runner, a) => 1.0 + runner.NextRandom((int)a[0])),
        ["round"] = Of(Math.Round),
        ["round_places"] = Of((number, places) => Math.Round(number, (int)Math.Clamp(places, 0, 10))),
        ["floor"] = Of(Math.Floor),
        ["ceil"] = Of(Math.Ceiling),
        ["inc"] = Of(number => Math.Floor(number) + 1),
        ["dec"] = Of(number => Math.Ceiling(number) - 1),
        ["int"] = Of(Math.Truncate),
        ["decimal"] = Of(number => number - Math.Truncate(number)),
        ["min"] = Of(Math.Min),
        ["max"] = Of(Math.Max),
        ["string"] = Conversion(typeof(string)),
        ["number"] = Conversion(Number),
        ["bool"] = Conversion(typeof(bool)),
    };

    private static Function Of(Func<double, double> run) => new(new(Number, [Number]), (_, a) => run((double)a[0]));

    private static Function Of(Func<double, double, double> run) =>
        new(new(Number, [Number, Number]), (_, a) => run((double)a[0], (double)a[1]));

    private static Function Conversion(Type type) =>
        new(new(type, [typeof(object)]), (runner, a) => runner.Convert(type, a[0]));

    public sealed record Function(YarnSignature Signature, Func<YarnRunner, object[], object> Run);
}
