using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>
/// Finds code that depends on the order of an immutable or frozen hash collection. That order follows hash codes, which
/// differ between processes for strings, and the order of insertion where they collide.
/// </summary>
internal static class HashOrder
{
    public const string Advice =
        "sort it first, with OrderBy(pair => pair.Key) or Order(), or use ImmutableSortedDictionary or "
        + "ImmutableSortedSet. A key that is a record must implement IComparable<T> for that";

    public static bool IsObserved(IOperation value) =>
        IsUnordered(value.Type)
        && value.Parent switch
        {
            ISpreadOperation or IForEachLoopOperation or IConversionOperation { Parent: IForEachLoopOperation } => true,
            IInvocationOperation { TargetMethod.Name: "GetEnumerator" or "CopyTo" } => true,
            IConversionOperation { Type.TypeKind: TypeKind.Interface } => !IsOrderIgnored(value, hasUniqueKeys: true),
            IPropertyReferenceOperation { Property.Name: "Keys" or "Values" or "Items" } items => !IsOrderIgnored(
                items,
                hasUniqueKeys: items.Property.Name != "Values"
            ),
            _ => false,
        };

    private static bool IsUnordered(ITypeSymbol? type) =>
        type is INamedTypeSymbol named
        && named.Name switch
        {
            "Builder" => IsUnordered(named.ContainingType),
            "FrozenDictionary" or "FrozenSet" => true,
            "ImmutableDictionary" or "ImmutableHashSet" => named.Arity > 0 && !IsOwnHashCode(named.TypeArguments[0]),
            _ => false,
        };

    /// <summary>Such keys never collide, and have the same order everywhere.</summary>
    private static bool IsOwnHashCode(ITypeSymbol key) =>
        ((key as INamedTypeSymbol)?.EnumUnderlyingType ?? key).SpecialType
            is >= SpecialType.System_Boolean
                and <= SpecialType.System_UInt32;

    /// <summary>Whether a sequence ends in a call whose result is the same for any order.</summary>
    private static bool IsOrderIgnored(IOperation items, bool hasUniqueKeys)
    {
        if (items.Parent is IConversionOperation conversion)
            return IsOrderIgnored(conversion, hasUniqueKeys);
        if (
            items.Parent is not IArgumentOperation { Parent: IInvocationOperation { TargetMethod: var method } call }
            || !AllowedApis.OwnerOf(method).StartsWith("System.", StringComparison.Ordinal)
            || call.Arguments.Any(one => one.Value is IDelegateCreationOperation && one.Descendants().Any(HasEffect))
        )
        {
            return false;
        }
        var lambda =
            (call.Arguments.ElementAtOrDefault(1)?.Value as IDelegateCreationOperation)?.Target
            as IAnonymousFunctionOperation;
        return method.Name switch
        {
            "All" or "Any" or "Contains" or "Count" or "LongCount" or "Single" or "SingleOrDefault" => true,
            // A sum of floats is rounded after each item.
            "Sum" => HostDifferences.IsInteger(method.ReturnType),
            "Min" or "Max" => method.ReturnType.SpecialType != SpecialType.None,
            "Order" or "OrderDescending" => hasUniqueKeys || method.TypeArguments[0].SpecialType != SpecialType.None,
            "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" => (hasUniqueKeys && SelectsKey(lambda))
                || IsOrderIgnored(call, hasUniqueKeys),
            "Where" or "Select" => lambda?.Symbol.Parameters.Length == 1
                && IsOrderIgnored(call, hasUniqueKeys && (method.Name == "Where" || SelectsKey(lambda))),
            "SetItems" when !hasUniqueKeys => false,
            _ => method.ContainingType.Name
                is "ImmutableDictionary"
                    or "ImmutableHashSet"
                    or "ImmutableSortedDictionary"
                    or "ImmutableSortedSet",
        };
    }

    /// <summary>Whether it is <c>item => item</c> or <c>pair => pair.Key</c>.</summary>
    private static bool SelectsKey(IAnonymousFunctionOperation? lambda)
    {
        var value = (lambda?.Body.Operations.FirstOrDefault() as IReturnOperation)?.ReturnedValue;
        if (value is IPropertyReferenceOperation { Property: { Name: "Key", ContainingType.Name: "KeyValuePair" } } key)
            value = key.Instance;
        return value is IParameterReferenceOperation { Parameter.ContainingSymbol: var owner }
            && SymbolEqualityComparer.Default.Equals(owner, lambda!.Symbol);
    }

    private static bool HasEffect(IOperation operation) =>
        operation
            is IExpressionStatementOperation
                or IIncrementOrDecrementOperation
                or ICompoundAssignmentOperation
                or { Type.Name: "DeterministicRandom" or "Random" }
                or IArgumentOperation { Value.Type.Name: "ReducerContext" };
}
