namespace Egregore.Modules;

/// <summary>
/// Names a class that adds services, routes, pages and commands to the server. It derives from
/// <c>Egregore.Server.ServerModule</c>, and clients never load it.
/// </summary>
/// <remarks>
/// On a <see cref="Module"/>, the attribute applies to every game that lists the module. On the assembly of a game or
/// of an application, it adds a module that only the server needs.
/// </remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Assembly, AllowMultiple = true)]
public sealed class ServerModuleAttribute : Attribute
{
    /// <summary>Names a class that this assembly can refer to.</summary>
    public ServerModuleAttribute(Type type) => TypeName = type.AssemblyQualifiedName!;

    /// <summary>Names a class in another assembly, which keeps server libraries out of the browser.</summary>
    /// <param name="typeName">As in <c>Shop.Server.ShopServer, Shop.Server</c>.</param>
    public ServerModuleAttribute(string typeName) => TypeName = typeName;

    /// <summary>The assembly-qualified name of the class.</summary>
    public string TypeName { get; }
}
