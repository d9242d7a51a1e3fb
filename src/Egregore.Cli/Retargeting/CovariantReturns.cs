using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>Mono refuses an override with another return type, as each record that derives from another has.</summary>
internal static class CovariantReturns
{
    public static void Convert(TypeDefinition type)
    {
        foreach (var method in type.Methods.Where(IsCovariant).ToArray())
        {
            foreach (var overridden in method.Overrides.ToArray())
                Bridges.Add(method, overridden);
        }
    }

    private static bool IsCovariant(MethodDefinition method) =>
        method.CustomAttributes.Any(one => one.AttributeType.Name == "PreserveBaseOverridesAttribute");
}
