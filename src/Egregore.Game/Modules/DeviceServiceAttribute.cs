using System.Diagnostics.CodeAnalysis;

namespace Egregore.Modules;

/// <summary>
/// Names the class that provides a service in a room that a player hosts, where no <c>ServerModule</c> runs. Put it on
/// the type that a module requests from <see cref="IWorldModuleContext.Services"/>.
/// </summary>
/// <remarks>
/// The host creates one instance, at the first request. The class needs one public constructor, with no parameter or
/// with an <see cref="IServiceProvider"/>, which provides the room's clock as a <see cref="TimeProvider"/>. A hosting
/// browser downloads the class's assembly, so that must hold no secret. The class cannot use ASP.NET Core or threads.
/// </remarks>
/// <param name="typeName">As in <c>Shop.LocalShop, Shop.Server</c>.</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Interface, Inherited = false)]
public sealed class DeviceServiceAttribute(
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] string typeName
) : Attribute
{
    /// <summary>The assembly-qualified name of the class.</summary>
    [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)]
    public string TypeName { get; } = typeName;
}
