using System.Collections.Immutable;
using System.Numerics;
using System.Reflection;
using System.Reflection.Emit;
using Egregore.Internal.Substitutes;

namespace Egregore.Server.Core.Tests;

/// <summary>This assembly is woven as a game's is.</summary>
public sealed class RedirectTests
{
    [Fact]
    public void Calls_operators_and_method_groups_reach_their_substitutes()
    {
        Assert.Equal(typeof(Numbers), ((Func<double, double>)Math.Sin).Method.DeclaringType);
        Assert.Equal(["Pow", "SinCos"], SubstitutesIn((float x) => float.SinCos(MathF.Pow(x, x))));
        Assert.Equal(
            ["Multiply", "Transform", "Length"],
            SubstitutesIn((Vector3 v, Quaternion q) => Vector3.Transform(v, q * q).Length())
        );
        Assert.Equal(5, new Vector2(3, 4).Length());
        Assert.Equal(["Create"], SubstitutesIn((float x) => new Vector3(x, x, x)));
        var inPlace = new Vector2(3, 4);
        inPlace.X++;
        Assert.Equal((4f, 4f), (inPlace.X, inPlace.Y));
    }

    [Fact]
    public void A_cast_is_redirected_wherever_its_float_comes_from()
    {
        Delegate[] casts =
        [
            (float x) => (byte)-x,
            (ref double x) => (int)x,
            (double? x) => (int?)x,
            (object x) => (int)(float)x,
            (float[] x) => (short)x[0],
            (float[,] x) => (int)x[0, 0],
            (List<float> x) => (DayOfWeek)x[0],
            (List<double> x) => (int)x.Last(),
            (ReadOnlySpan<float> x) => (int)x[0],
            ((int, float) x) => (int)x.Item2,
            (Vector2 v, bool isX) => (int)(isX ? v.X : v.Y),
            (float[] x, int i) => (int)(x[i] += i),
            (uint n) => (int)(n * 1.5),
        ];
        Assert.All(casts, cast => Assert.Equal(["ToInt"], SubstitutesIn(cast)));
        Assert.Equal(["ToUInt", "ToLong", "ToULong"], SubstitutesIn((double x) => ((uint)x, (long)x, (ulong)x)));
        Assert.Empty(SubstitutesIn((long n, float[] x) => x[0] + (int)n + x.Length + (byte)(x[1] > 0 ? n : 1)));
    }

    [Fact]
    public void Strings_are_sorted_ordinally()
    {
        ImmutableSortedSet<string> tags = ["b", "a"];
        object[] comparers =
        [
            tags.KeyComparer,
            new SortedDictionary<string, int>().Comparer,
            ImmutableSortedDictionary<string, int>.Empty.KeyComparer,
            ImmutableSortedSet.CreateBuilder<string>().KeyComparer,
            tags.ToImmutableSortedDictionary(tag => tag, tag => tag.Length).KeyComparer,
        ];
        Assert.All(comparers, comparer => Assert.Same(StringComparer.Ordinal, comparer));
        Assert.Equal(["OrdinalComparer"], SubstitutesIn((List<string> names) => names.Sort()));
        Assert.Equal(
            ["OrdinalComparer"],
            SubstitutesIn((string[] names) => names.OrderBy(name => name.Length).ThenBy(name => name))
        );
        Assert.Single(ImmutableSortedSet.Create(StringComparer.OrdinalIgnoreCase, "a").Add("A"));
    }

    /// <summary>The engine's methods that a lambda calls. Most results are equal on x64, so this reads IL.</summary>
    private static string[] SubstitutesIn(Delegate lambda)
    {
        const byte MemberReferenceTable = 0x0A;
        var code = lambda.Method.GetMethodBody()!.GetILAsByteArray()!;
        return
        [
            .. Enumerable
                .Range(0, code.Length - 4)
                .Where(at => code[at] == OpCodes.Call.Value && code[at + 4] == MemberReferenceTable)
                .Select(at => lambda.Method.Module.ResolveMethod(BitConverter.ToInt32(code, at + 1)))
                .OfType<MethodInfo>()
                .Where(method => method.Module == typeof(Game).Module)
                .Select(method => method.Name),
        ];
    }
}
