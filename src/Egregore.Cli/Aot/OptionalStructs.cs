using Mono.Cecil;

namespace Egregore.Cli.Aot;

/// <summary>Removes the signatures at which Mono can abort, such as <c>Send(PeerId to = default)</c>.</summary>
/// <remarks>
/// A call between interpreted and compiled code needs a compiled wrapper, which Mono finds by a name that it makes of
/// the signature. For a packed struct or one with explicit layout, that name includes the parameter's flags, although
/// signatures that differ only in them share one wrapper. C# passes every argument, so the flags can go.
/// </remarks>
internal static class OptionalStructs
{
    /// <summary>Returns whether the module has changed.</summary>
    public static bool MakeRequired(ModuleDefinition module)
    {
        var optional = module
            .GetTypes()
            .SelectMany(type => type.Methods)
            .SelectMany(method => method.Parameters)
            .Where(parameter => parameter is { IsOptional: true, Constant: null })
            .Where(parameter =>
                parameter.ParameterType is { IsValueType: true, Name: not "Nullable`1" } or GenericParameter
            )
            .ToList();
        foreach (var parameter in optional)
        {
            parameter.HasConstant = false;
            parameter.Attributes &= ~(ParameterAttributes.Optional | ParameterAttributes.HasDefault);
        }

        return optional.Count > 0;
    }
}
