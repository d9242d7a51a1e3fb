using System.Text;
using System.Text.RegularExpressions;
using Egregore.Protocol;

// The rules of this game are wrong on purpose.
#pragma warning disable CA1031, CA1822, CA2014, CA2219

namespace Egregore.Server.Core.Tests.Support;

/// <summary>A game whose code runs away. A comment at the end of a line names the case that must fail there.</summary>
public sealed partial class Runaway : Game
{
    public StepBudget Limits { get; init; } = new() { StepsMax = 200_000, BytesMax = 8 << 20 };

    public override StepBudget Budget => Limits;

    public int CleanUps { get; private set; }

    [Table]
    public partial record Trace([Key] int Id, string Text);

    [Table]
    public partial record Secret([Key] int Id, int Step);

    [Table]
    public partial record Setting([Key] string Name);

    protected override void OnJoin(ReducerContext ctx)
    {
        while (Settings.Contains("join")) { } // join
    }

    protected override string OnChat(ReducerContext ctx, string text) => $"{Sum(10, text.Length - 1)}";

    [Reducer(EveryMs = 50)]
    private void Tick(ReducerContext ctx)
    {
        while (Settings.Contains("tick")) { } // tick
    }

    [Reducer]
    private void Set(ReducerContext ctx, string name) => Settings.Put(new(name));

    [Reducer]
    private void Hide(ReducerContext ctx, int id, int step) => Secrets.Put(new(id, step));

    [Visibility]
    private static bool Sees(PeerId viewer, Secret secret) => Sum(10, secret.Step) > 0;

    [Query]
    private int Total(int step) => Sum(10 + Traces.Count, step);

    [Reducer(Predicted = true)]
    private void Walk(ReducerContext ctx, int count, int step) => Traces.Put(new(0, $"{Sum(count, step)}"));

    [Reducer]
    private void Later(ReducerContext ctx, int step) => ctx.Schedule(Calls.Walk(10, step), ctx.WorldTimeMs + 100);

    [Reducer]
    private int Dive(ReducerContext ctx, int depth) => Depth(depth + Traces.Count);

    [Reducer]
    private long UseTable(ReducerContext ctx) => Primes.Total + Traces.Count;

    [Reducer]
    private int Chain(ReducerContext ctx, string kind, int count)
    {
        IEnumerable<int> numbers = [1, 2];
        for (var i = 0; i < count; i++)
        {
            _ = numbers.Zip(numbers);
            numbers = kind switch
            {
                "select" => numbers.Select(number => number + 1),
                "where" => numbers.Where(number => number > 0),
                "order" => numbers.OrderBy(number => number),
                "then" => (numbers as IOrderedEnumerable<int> ?? numbers.Order()).ThenBy(number => number),
                _ => numbers.Distinct(),
            };
        }
        return numbers.Sum();
    }

    [Reducer]
    private void Match(ReducerContext ctx, string text, int times)
    {
        for (var i = 0; i < times; i++)
            _ = Regex.IsMatch(text, "^(a|aa)+$", RegexOptions.None, TimeSpan.FromMilliseconds(times * 20)); // match
    }

    /// <summary>Ordinary code of each kind that the weaver rewrites.</summary>
    [Reducer]
    private string Behave(ReducerContext ctx, int n)
    {
        var text = new StringBuilder(n);
        for (var i = 0; i < 2 * Limits.DepthMax && i < 60; i++)
        {
            try
            {
                Throw<FormatException>(Limits.DepthMax / 20);
            }
            catch (ArgumentException)
            {
                text.Append("wrong type");
            }
            catch (FormatException) when (i == 0)
            {
                text.Append('a');
            }
            catch (FormatException error)
            {
                text.Append(i == 1 ? error.GetType().Name[..1] : "");
            }
        }
        Span<int> stack = stackalloc int[n];
        var numbers = new int[n];
        Array.Resize(ref numbers, n + 1);
        var names = new Dictionary<string, int>(n, StringComparer.OrdinalIgnoreCase) { ["X"] = new int[n, 2].Length };
        text.Append(string.Create(2, 'c', static (span, letter) => span.Fill(letter))).Append("d".PadLeft(3, '.'));
        var first = Enumerable.Range(n, int.MaxValue - n).First(number => number % 7 == 0);
        return $"{text} {stack.Length} {numbers.Length} {names["x"]} {first} {Catch<FormatException>()}";
    }

    [Reducer]
    private void Run(ReducerContext ctx, string kind, int huge)
    {
        Traces.Put(new(1, kind));
        var text = "ab";
        List<long> items = [1];
        switch (kind)
        {
            case "loop":
                Sum(1, 0);
                break;
            case "insert":
                new StringBuilder().Insert(0, text, huge / 4); // insert
                break;
            case "goto":
                again:
                goto again; // goto
            case "short-loops":
                Cubes(30);
                break;
            case "recursion":
                Depth(huge);
                break;
            case "mutual":
                new Ping().Hit(new Pong());
                break;
            case "lambda":
                Func<int, int> next = null!;
                next = n => next(n + 1) + 1; // lambda
                next(0);
                break;
            case "local":
                Local(0);
                break;
            case "property":
                _ = new Ping().Size;
                break;
            case "constructor":
                _ = new Nest<Egg>();
                break;
            case "iterator":
                _ = Forever().Count();
                break;
            case "nested-iterator":
                _ = Deeper().Count();
                break;
            case "linq":
                var few = new int[1_000];
                _ = few.Count(a => few.All(b => few.All(c => a + b + c == 0))); // linq
                break;
            case "range":
                _ = Enumerable.Range(0, huge).ToList(); // range
                break;
            case "repeat":
                _ = Enumerable.Repeat(1L, huge).Max(); // repeat
                break;
            case "infinite":
                _ = Enumerable.InfiniteSequence(1, 0).Contains(2); // infinite
                break;
            case "catch":
                Swallow();
                break;
            case "filter":
                Filter();
                break;
            case "finally":
                Finally();
                break;
            case "replace":
                Replace();
                break;
            case "rethrow":
                Rethrow(0);
                break;
            case "wrapped":
                new List<int> { 2, 1 }.Sort((a, b) => Sum(1, 0));
                break;
            case "task":
                _ = SpinAsync();
                break;
            case "array":
                _ = new long[huge]; // array
                break;
            case "grid":
                _ = new byte[huge / 50_000, huge / 50_000]; // grid
                break;
            case "list":
                _ = new List<long>(huge); // list
                break;
            case "string":
                _ = new string('x', huge / 4); // string
                break;
            case "pad":
                _ = text.PadLeft(huge / 4, ' '); // pad
                break;
            case "double":
                while (true)
                    text += text; // double
            case "add-range":
                while (true)
                    items.AddRange(items); // add-range
            case "objects":
                for (object? chain = null; ; chain = Tuple.Create(chain, 1m, 2m, 3m, 4m, 5m)) { } // objects
            case "stackalloc":
                Stack(huge / 4, 1);
                break;
            case "stackalloc-loop":
                Stack(4_000, huge);
                break;
            default:
                break;
        }

        static int Local(int n) => Local(n + 1) + 1; // local
    }

    /// <summary>No loop of these methods runs long enough to report its steps before it ends.</summary>
    private static void Cubes(int count)
    {
        for (var i = 0; i < count; i++)
            Squares(count);
    }

    private static void Squares(int count)
    {
        for (var i = 0; i < count; i++)
            Sums(count);
    }

    private static void Sums(int count)
    {
        for (var i = 0; i < count; i++)
            Sum(count, 1);
    }

    private static int Sum(int count, int step)
    {
        var sum = 0;
        for (var i = 0; i < count; i += step) // loop
        {
            sum += i;
        }
        return sum;
    }

    private static int Depth(int n) => n == 0 ? 0 : 1 + Depth(n - 1); // recursion

    private static void Stack(int bytes, int times)
    {
        for (var i = 0; i < times; i++)
        {
            Span<byte> span = stackalloc byte[bytes]; // stackalloc
            span[0] = 1;
        }
    }

    private static IEnumerable<int> Forever()
    {
        while (true)
            yield return 1;
    }

    private static IEnumerable<int> Deeper()
    {
        foreach (var item in Deeper())
            yield return item;
    }

    private static async Task SpinAsync()
    {
        await Task.CompletedTask;
        Sum(1, 0);
    }

    private static void Swallow()
    {
        while (true)
        {
            try
            {
                Sum(1, 0);
            }
            catch (StepBudgetException) { }
            catch { }
        }
    }

    private static void Filter()
    {
        try
        {
            Sum(1, 0);
        }
        catch (Exception) when (Sum(1, 0) == 0) { }
    }

    private static void Finally()
    {
        try
        {
            Finally();
        }
        finally
        {
            Finally();
        }
    }

    private void Replace()
    {
        try
        {
            Sum(1, 0);
        }
        finally
        {
            CleanUps++;
            throw new ReducerRejectedException("All is well.");
        }
    }

    private static void Rethrow(int depth)
    {
        try
        {
            Rethrow(depth + 1);
        }
        catch (Exception error)
        {
            throw new InvalidOperationException("Deeper down.", error);
        }
    }

    private static void Throw<T>(int depth)
        where T : Exception, new()
    {
        if (depth == 0)
            throw new T();
        Throw<T>(depth - 1);
    }

    private static string Catch<T>()
        where T : Exception, new()
    {
        try
        {
            Throw<T>(0);
            return "";
        }
        catch (T error)
        {
            return error.GetType().Name;
        }
    }

    private interface IPaddle
    {
        int Hit(IPaddle other);
    }

    private sealed class Ping : IPaddle
    {
        public int Size => Size + 1; // property

        public int Hit(IPaddle other) => other.Hit(this) + 1; // mutual
    }

    private sealed class Pong : IPaddle
    {
        public int Hit(IPaddle other) => other.Hit(this) + 1;
    }

    private sealed class Nest<T>
        where T : new()
    {
        public T Content { get; } = new();
    }

    private sealed class Egg
    {
        public Nest<Egg> Next { get; } = new();
    }

    /// <summary>Takes more steps than a call may.</summary>
    private static class Primes
    {
        public static readonly long Total;

#pragma warning disable CA1810 // An explicit constructor runs at the first use, inside the reducer.
        static Primes() => Total = Enumerable.Range(0, 1_000_000).Sum(n => (long)n % 2);
#pragma warning restore CA1810
    }
}
