using Egregore.Weaver;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Cli.Retargeting;

/// <summary>
/// Redirects the few members that have another signature in some builds of Mono, such as Debian's, so that no call
/// finds them everywhere. Unlike other substitutes, these also apply to the polyfills and to the libraries.
/// </summary>
internal static class MonoSignatures
{
    /// <summary>The methods of the polyfills' class <c>Runtime</c>, by the type and the name of a member.</summary>
    private static readonly Dictionary<(string Type, string Member), string> Substitutes = new()
    {
        [("System.ReadOnlySpan`1", "get_Item")] = "ItemOf",
        [("System.ReadOnlySpan`1", "GetPinnableReference")] = "StartOf",
        [("System.ReadOnlySpan`1/Enumerator", "get_Current")] = "CurrentOf",
        [("System.Buffers.BuffersExtensions", "CopyTo")] = "CopyTo",
        [("System.Buffers.BuffersExtensions", "ToArray")] = "ToArray",
    };

    public static void Redirect(ModuleDefinition module, Polyfills polyfills)
    {
        var methods = module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody);
        foreach (var instruction in methods.SelectMany(method => method.Body.Instructions))
        {
            if (
                instruction.Operand is MethodReference call
                && Substitutes.TryGetValue((call.DeclaringType.GetElementType().FullName, call.Name), out var name)
            )
            {
                var arguments = (call as IGenericInstance ?? (IGenericInstance)call.DeclaringType).GenericArguments;
                instruction.OpCode = OpCodes.Call;
                instruction.Operand = Instructions.Instantiate(
                    module.ImportReference(polyfills.RuntimeMethod(name)),
                    arguments
                );
            }
        }
    }
}
