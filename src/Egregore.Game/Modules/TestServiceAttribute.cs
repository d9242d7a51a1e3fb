namespace Egregore.Modules;

/// <summary>
/// Names the class that provides a service in a <c>TestWorld</c>, where no <c>ServerModule</c> runs. Put it on the type
/// that a module requests from <see cref="IWorldModuleContext.Services"/>.
/// </summary>
/// <remarks>
/// Each <c>TestWorld</c> creates one instance, at the first request, and keeps it when its server restarts. The class
/// needs a constructor that takes an <see cref="IServiceProvider"/>, which also provides the virtual clock as a
/// <see cref="TimeProvider"/>.
/// </remarks>
/// <param name="typeName">As in <c>Shop.TestShop, Shop.Server</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Interface, Inherited = false)]
public sealed class TestServiceAttribute(string typeName) : Attribute
{
    /// <summary>The assembly-qualified name of the class.</summary>
    public string TypeName => typeName;
}
