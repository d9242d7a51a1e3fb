using Egregore.Protocol.Tests.Oracle;

namespace Egregore.Protocol.Tests.Hostile;

/// <summary>
/// Describes one table for the fuzz tests: how to build a valid buffer, and how to read a buffer as that table.
/// </summary>
internal sealed record Specimen(string Name, Func<RandomValues, byte[]> Make, Func<byte[], VerifyError> Read);

/// <summary>All tables of three schemas, found by reflection so that no new one is missed.</summary>
internal static class Corpus
{
    public static Specimen[] All { get; } =
    [
        .. new[] { typeof(Hello), typeof(Wire.Tests.Everything.Root), typeof(Photos.Server.PhotoRequest) }
            .SelectMany(TypesOf)
            .Select(Of),
    ];

    /// <summary>The object forms in the namespace of <paramref name="one"/>, by name.</summary>
    public static IEnumerable<Type> TypesOf(Type one) =>
        one
            .Assembly.GetTypes()
            .Where(t => t.Namespace?.StartsWith(one.Namespace!, StringComparison.Ordinal) == true)
            .Where(t =>
                t.GetInterfaces().Any(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IFlatTable<>))
            )
            .OrderBy(t => t.FullName, StringComparer.Ordinal);

    /// <summary>The table that is the payload of <paramref name="kind"/>; null if the payload is not a table.</summary>
    public static Specimen? Of(Kind kind) =>
        kind switch
        {
            Kind.None or Kind.Motion or Kind.Inputs or Kind.Chat or Kind.Batch or Kind.Prediction => null,
            Kind.Snapshot or Kind.SnapshotAck or Kind.Announcement or Kind.Delta or Kind.DeltaAck => null,
            Kind.Strangers or Kind.Seat => null,
            Kind.RollbackInputs or Kind.Confirmation or Kind.Keyframe or Kind.Part or Kind.Replay => null,
            _ when kind.ToString().StartsWith("Reserved", StringComparison.Ordinal) => null,
            Kind.Call => Of(typeof(CallRequest)),
            Kind.Introductions => Of(typeof(Neighbours)),
            Kind.Module or Kind.Event => Of(typeof(ModuleMessage)),
            Kind.Trust => Of(typeof(TrustSnapshot)),
            _ => Of(
                typeof(Hello).Assembly.GetType("Egregore.Protocol." + kind)
                    ?? throw new InvalidOperationException($"no table is named after {kind}")
            ),
        };

    private static Specimen Of(Type type) =>
        (Specimen)
            typeof(Corpus)
                .GetMethod(
                    nameof(OfTable),
                    System.Reflection.BindingFlags.NonPublic | System.Reflection.BindingFlags.Static
                )!
                .MakeGenericMethod(type)
                .Invoke(null, null)!;

    private static Specimen OfTable<T>()
        where T : class, IFlatTable<T> => new(T.Schema.Name, random => random.Table<T>().ToArray(), Read<T>);

    /// <summary>
    /// Any buffer that the verifier accepts must survive copying, writing and reading with the same value.
    /// </summary>
    private static VerifyError Read<T>(byte[] buffer)
        where T : class, IFlatTable<T>
    {
        var error = T.TryRead(buffer, out var value);
        Assert.Equal(error == VerifyError.None, value is not null);
        if (value is not null)
        {
            var again = value.ToArray();
            Assert.True(again.Length <= value.SizeMax);
            Assert.Equal(VerifyError.None, T.TryRead(again, VerifyLimits.OfSize(1 << 20), out var second));
            Assert.Equal(value, second);
            Assert.Equal(value.GetHashCode(), second!.GetHashCode());
        }
        return error;
    }
}
