using Mono.Cecil;

namespace Egregore.Server.Pages;

/// <summary>What a copy of a game must not contain, depending on who gets that copy.</summary>
internal sealed class Secrecy
{
    private const string ServerResources = "server/";

    private Secrecy(bool isHost) => IsHost = isHost;

    /// <summary>For a client, which only predicts.</summary>
    public static Secrecy OfClient { get; } = new(isHost: false);

    /// <summary>For a player's device that hosts rooms, and so runs all rules and effects.</summary>
    public static Secrecy OfHost { get; } = new(isHost: true);

    public bool IsHost { get; }

    public bool Hides(MethodDefinition method) =>
        method == method.Module.EntryPoint
        || FindMarked(method) is not null
        || (!IsHost && method.Parameters.Any(one => one.ParameterType.FullName == typeof(EffectContext).FullName));

    public bool Hides(TypeDefinition? type) => FindMarked(type) is not null;

    public bool HidesResource(ModuleDefinition module, string name) =>
        name.StartsWith(ServerResources, StringComparison.Ordinal)
        && Has(module, name)
        && !(IsHost && IsDialogOrNavMesh(module, name[ServerResources.Length..]));

    /// <summary>The member itself, its property or a class around it, whichever has the mark that hides it.</summary>
    public IMemberDefinition? FindMarked(IMemberDefinition? member) =>
        member is null
            ? null
            : FindMarked(member.DeclaringType)
                ?? (
                    IsMarked(member)
                        ? member
                        : member.DeclaringType?.Properties.FirstOrDefault(one => Hides(one, member))
                );

    private static bool Has(ModuleDefinition module, string resource) =>
        module.Resources.Any(one => one.Name == resource);

    /// <summary>A host runs dialogs and finds paths. A navigation mesh is made from a public level.</summary>
    private static bool IsDialogOrNavMesh(ModuleDefinition module, string path) =>
        path.EndsWith(".yarn", StringComparison.Ordinal)
        || (path.StartsWith("levels/", StringComparison.Ordinal) && Has(module, path));

    private bool Hides(PropertyDefinition property, IMemberDefinition member) =>
        IsMarked(property)
        && (
            property.GetMethod == member
            || property.SetMethod == member
            || member.Name == $"<{property.Name}>k__BackingField"
        );

    private bool IsMarked(ICustomAttributeProvider owner) =>
        owner.HasCustomAttributes
        && owner.CustomAttributes.Any(attribute =>
            attribute.AttributeType.FullName == typeof(ServerOnlyAttribute).FullName
            && !(IsHost && Marks.IsSet(attribute, nameof(ServerOnlyAttribute.VisibleToHosts)))
        );
}
