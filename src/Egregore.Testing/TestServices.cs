using System.Reflection;
using Egregore.Modules;

namespace Egregore.Testing;

/// <summary>The test's own services, the virtual clock, and the classes that modules name for tests.</summary>
internal sealed class TestServices(TestWorld test) : IServiceProvider
{
    private const BindingFlags Constructors =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DoNotWrapExceptions;

    private readonly Dictionary<Type, object> _created = [];

    public object? GetService(Type serviceType)
    {
        if (test.Options.Services?.GetService(serviceType) is { } own)
            return own;
        if (serviceType == typeof(TimeProvider))
            return test.Clock;
        if (serviceType.GetCustomAttribute<TestServiceAttribute>() is not { } attribute)
            return null;
        if (Type.GetType(attribute.TypeName) is not { } type)
            return null;
        return _created.TryGetValue(type, out var service)
            ? service
            : _created[type] = Activator.CreateInstance(type, Constructors, binder: null, [this], culture: null)!;
    }
}
