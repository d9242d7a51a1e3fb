using Mono.Cecil;

namespace Egregore.Weaver;

/// <summary>Identifies library calls that can do a lot of work in one step.</summary>
internal static class LibraryCalls
{
    /// <summary>The names that .NET gives a parameter that is a number of items to allocate.</summary>
    private static readonly HashSet<string> SizeParameters =
    [
        "capacity",
        "initialCapacity",
        "minimumLength",
        "newSize",
        "repeatCount",
        "totalWidth",
    ];

    /// <summary>Methods in which <c>count</c>, <c>length</c> or <c>value</c> is such a number.</summary>
    private static readonly HashSet<string> SizedMethods =
    [
        "Array.CreateInstance",
        "BitArray..ctor",
        "BitArray.set_Length",
        "Builder.set_Capacity",
        "Builder.set_Count",
        "CollectionsMarshal.SetCount",
        "GC.AllocateArray",
        "GC.AllocateUninitializedArray",
        "List`1.set_Capacity",
        "MemoryStream.SetLength",
        "MemoryStream.set_Capacity",
        "Stream.SetLength",
        "String..ctor",
        "String.Create",
        "StringBuilder.Insert",
        "StringBuilder.set_Capacity",
        "StringBuilder.set_Length",
    ];

    private static readonly HashSet<string> Copying = ["AddRange", "Clone", "InsertRange", "UnionWith", "Write"];

    /// <summary>The index of the parameter that says how many items the call allocates; -1 if it has none.</summary>
    public static int SizeParameter(MethodReference method)
    {
        if (
            !method.Parameters.Any(IsInteger)
            || !NamespaceOf(method.DeclaringType).StartsWith("System", StringComparison.Ordinal)
            || method.Resolve() is not { } resolved
        )
        {
            return -1;
        }
        var isSized = SizedMethods.Contains($"{resolved.DeclaringType.Name}.{resolved.Name}");
        return resolved
            .Parameters.FirstOrDefault(parameter =>
                IsInteger(parameter)
                && (
                    SizeParameters.Contains(parameter.Name)
                    || (isSized && parameter.Name is "count" or "length" or "value")
                )
            )
            ?.Index
            ?? -1;
    }

    /// <summary>Whether the call can allocate as much as its arguments hold, as <c>text + text</c> does.</summary>
    public static bool Copies(MethodReference method)
    {
        if (Copying.Contains(method.Name))
        {
            return true;
        }
        var isConstructor = method.Name == ".ctor";
        var result = isConstructor ? method.DeclaringType : method.ReturnType;
        var takesOnlyNumbers = method.Parameters.All(parameter => parameter.ParameterType.IsPrimitive);
        if (
            method.Name.StartsWith("get_", StringComparison.Ordinal)
            || (takesOnlyNumbers && (isConstructor || result.Name == "StringBuilder"))
        )
        {
            return false;
        }
        var isLazy = result.Name.Contains("Enumera", StringComparison.Ordinal);
        return result.IsArray
            || result.FullName is "System.String" or "System.Text.StringBuilder" or "System.Numerics.BigInteger"
            || (NamespaceOf(result).StartsWith("System.Collections", StringComparison.Ordinal) && !isLazy);
    }

    /// <summary>Whether the call generates a sequence of any length without a source collection.</summary>
    public static bool Generates(MethodReference method) =>
        method.Name is "Range" or "Repeat" or "Sequence" or "InfiniteSequence"
        && method.DeclaringType.FullName == "System.Linq.Enumerable";

    /// <summary>Whether the call wraps a sequence in a lazy one, as <c>Where</c> does.</summary>
    public static bool Chains(MethodReference method) =>
        method.DeclaringType.FullName == "System.Linq.Enumerable"
        && method.ReturnType.Name is "IEnumerable`1" or "IOrderedEnumerable`1"
        && method.Name is not ("AsEnumerable" or "Cast" or "Empty");

    /// <summary>Whether the call can take a long time without allocating much.</summary>
    public static bool IsSlow(MethodReference method) =>
        method.DeclaringType.FullName is "System.Text.RegularExpressions.Regex" or "System.Numerics.BigInteger";

    /// <summary>The first type argument of a method or its class, which is usually the type of its items.</summary>
    public static TypeReference? ItemType(MethodReference method) =>
        (method as IGenericInstance ?? method.DeclaringType as IGenericInstance)?.GenericArguments[0];

    private static bool IsInteger(ParameterDefinition parameter) =>
        parameter.ParameterType.MetadataType is MetadataType.Int32 or MetadataType.Int64;

    private static string NamespaceOf(TypeReference type) =>
        type.DeclaringType is { } outer ? NamespaceOf(outer) : type.Namespace;
}
