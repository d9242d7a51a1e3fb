using System.Reflection;
using System.Runtime.CompilerServices;
using Egregore.Server.Core.Shared;
using Egregore.World.Journal;

namespace Egregore;

/// <summary>
/// Estimates the bytes that an object keeps alive, by the field of the engine that holds them. Unlike the size of the
/// heap, that does not depend on the tests that run meanwhile, and it names a leak.
/// </summary>
internal sealed class Census
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly Dictionary<string, long> _bytes = [];
    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly Queue<(object Value, string Holder)> _open = [];

    public Census(params object[] roots)
    {
        foreach (var root in roots)
            Add(root, "root");
        while (_open.TryDequeue(out var next))
            _bytes[next.Holder] = _bytes.GetValueOrDefault(next.Holder) + Visit(next.Value, next.Holder);
        _seen.Clear();
    }

    public void AssertLike(Census earlier, long growthBytesMax)
    {
        var growth = _bytes.Select(now => (now.Key, Bytes: now.Value - earlier._bytes.GetValueOrDefault(now.Key)));
        var (before, after) = (earlier._bytes.Values.Sum(), _bytes.Values.Sum());
        var largest = string.Join('\n', growth.OrderByDescending(field => field.Bytes).Take(16));
        Assert.True(after - before <= growthBytesMax, $"{before} bytes became {after}:\n{largest}");
    }

    private void Add(object? value, string holder)
    {
        // The stores stand in for the disk.
        if (value is null or MemberInfo or TimeProvider or IJournalStore or ISharedStore)
            return;
        if (IsFollowed(value.GetType()) && _seen.Add(value))
            _open.Enqueue((value, holder));
    }

    /// <summary>Timers, meters and other objects of the framework lead to the whole process.</summary>
    private static bool IsFollowed(Type type) =>
        !type.IsPrimitive
        && (type.Namespace ?? "").Split('.') switch
        {
            ["System"] or ["System", "Collections", ..] or [_, _, "DependencyInjection", ..] => true,
            ["System" or "Microsoft", ..] or ["Egregore", "Testing"] => false,
            _ => true,
        };

    private long Visit(object value, string holder)
    {
        if (value is string text)
            return 2 * text.Length;
        if (value is Array array)
        {
            var element = array.GetType().GetElementType()!;
            foreach (var item in element.IsPrimitive || element.IsPointer ? Array.Empty<object>() : array)
                Add(item, holder);
            return array.LongLength * RuntimeHelpers.SizeOf(element.TypeHandle);
        }

        var bytes = 16;
        for (var type = value.GetType(); type is not null; type = type.BaseType)
        {
            var isOurs = !type.IsValueType && type.Namespace?.StartsWith("System", StringComparison.Ordinal) != true;
            foreach (var field in type.GetFields(Declared))
            {
                bytes += RuntimeHelpers.SizeOf(field.FieldType.TypeHandle);
                Add(field.GetValue(value), isOurs ? $"{type.Name}.{field.Name}" : holder);
            }
        }

        // A struct is counted with what contains it.
        return value is ValueType ? 0 : bytes;
    }
}
