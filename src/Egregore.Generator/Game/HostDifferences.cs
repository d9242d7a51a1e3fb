using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>
/// Finds what a list of members cannot express: conversions, and uses of allowed members, whose result depends on the
/// processor, the culture or the process.
/// </summary>
internal static class HostDifferences
{
    private const string Convert = "use a cast, such as (int)x";

    private const string Sort =
        "sort with OrderBy and ThenBy, one string at a time, or pass a comparer that compares each string by itself";

    private const string Canonical =
        "the sign and bits of NaN differ, so pass DeterministicMath.Canonical(x), one number at a time";

    private const string Ordinal = "pass StringComparison.Ordinal, or compare with StringComparer.Ordinal";

    /// <summary>The largest coordinate of a <c>Position</c>.</summary>
    private const double CoordinateMax = 1 << 23;

    /// <summary>Describes an operation's host-dependent part and what to write instead; null if it has none.</summary>
    public static (string Name, string Advice)? Find(IOperation operation, ISymbol? member)
    {
        if (IsUndefinedCast(operation) && !Substitutions.IsWoven(operation))
        {
            return ("a cast from floating point to an integer", Substitutions.NotWoven);
        }
        if (
            operation is IConversionOperation
            {
                Type.SpecialType: SpecialType.System_IntPtr or SpecialType.System_UIntPtr
            }
        )
        {
            return ("a native integer", "use int or long");
        }
        if (HashOrder.IsObserved(operation))
        {
            return ($"the order of {operation.Type!.Name}", HashOrder.Advice);
        }
        if (member?.ContainingNamespace?.ToDisplayString().StartsWith("System", StringComparison.Ordinal) != true)
        {
            return null;
        }
        var advice =
            IsUndefinedConversion(member) ? Convert
            : RevealsNaN(operation, member) ? Canonical
            : ComparesByCulture(member) ? Ordinal
            : SortsByCulture(operation, member)
                ? (Substitutions.IsWoven(operation) ? Sort : "pass StringComparer.Ordinal")
            : member is IMethodSymbol { Name: "ToUpper" or "ToLower" } method && !HasParameter(method, "CultureInfo")
                ? $"use {member.Name}Invariant"
            : null;
        return advice is null ? null : (Nondeterminism.NameOf(member), advice);
    }

    /// <summary>
    /// What to write instead of a floating-point function that is not allowed; null for other members.
    /// </summary>
    public static string? Replace(ISymbol member)
    {
        var owner = AllowedApis.OwnerOf(member);
        if (owner is "System.Math" or "System.MathF" or "System.Single" or "System.Double")
        {
            return member.Name.StartsWith("ConvertTo", StringComparison.Ordinal)
                ? Convert
                : "compute it with + - * / and Math's Sqrt, Pow, Exp, Log, Sin, Cos or Atan2";
        }
        return owner.StartsWith("System.Numerics.", StringComparison.Ordinal)
            ? "compute it with floats, Vector2, Vector3 and Quaternion, one coordinate at a time if necessary"
            : null;
    }

    private static bool IsUndefinedCast(IOperation operation) =>
        operation switch
        {
            // A checked cast throws on every host.
            IConversionOperation { IsChecked: false, OperatorMethod: null, ConstantValue.HasValue: false } cast =>
                Truncates(cast.Operand.Type, cast.Type) && !(Bound(cast.Operand) < Range(cast.Type)),
            IForEachLoopOperation { Syntax: ForEachStatementSyntax syntax, Locals.Length: > 0 } loop => Truncates(
                loop.SemanticModel.GetForEachStatementInfo(syntax).ElementType,
                loop.Locals[0].Type
            ),
            _ => false,
        };

    private static bool Truncates(ITypeSymbol? from, ITypeSymbol? to) =>
        (Unwrap(from), Unwrap(to)) switch
        {
            (INamedTypeSymbol { IsTupleType: true } a, INamedTypeSymbol { IsTupleType: true } b) => a
                .TupleElements.Zip(b.TupleElements, (one, other) => Truncates(one.Type, other.Type))
                .Contains(true),
            var (a, b) => IsFloat(a) && (IsInteger(b) || b?.TypeKind == TypeKind.Enum),
        };

    /// <summary>An upper bound of an expression's magnitude; null if there is none, or if it can be NaN.</summary>
    private static double? Bound(IOperation value) =>
        value switch
        {
            { ConstantValue: { HasValue: true, Value: double or float or int or long } constant } => Math.Abs(
                System.Convert.ToDouble(constant.Value, null)
            ),
            IPropertyReferenceOperation { Property: { Name: "X" or "Y" or "Z", ContainingType: var type } }
                when type.ToDisplayString() == "Egregore.Position" => CoordinateMax,
            { Type.SpecialType: >= SpecialType.System_Char and <= SpecialType.System_UInt16 } => ushort.MaxValue,
            { Type.SpecialType: SpecialType.System_Int32 } => -(double)int.MinValue,
            IConversionOperation { OperatorMethod: null } conversion when IsFloat(conversion.Type) => Bound(
                conversion.Operand
            ),
            IInvocationOperation
            {
                TargetMethod: { Name: "Abs" or "Ceiling" or "Floor" or "Round" or "Truncate" } method,
                Arguments.Length: 1,
            } call when AllowedApis.OwnerOf(method) is "System.Math" or "System.MathF" => Bound(call.Arguments[0].Value)
                + 1,
            IBinaryOperation { LeftOperand: var a, RightOperand: var b } binary when IsFloat(binary.Type) =>
                binary.OperatorKind switch
                {
                    BinaryOperatorKind.Add or BinaryOperatorKind.Subtract => Bound(a) + Bound(b),
                    BinaryOperatorKind.Multiply => Bound(a) * Bound(b),
                    BinaryOperatorKind.Divide when b.ConstantValue.HasValue => Bound(a) / Bound(b),
                    _ => null,
                },
            _ => null,
        };

    /// <summary>The magnitude below which a cast to a type is defined for both signs.</summary>
    private static double Range(ITypeSymbol? type) =>
        type?.SpecialType switch
        {
            SpecialType.System_Int32 => int.MaxValue,
            SpecialType.System_Int64 => long.MaxValue,
            _ => 0,
        };

    private static bool IsUndefinedConversion(ISymbol member) =>
        member is IMethodSymbol { Name: "CreateSaturating" or "CreateTruncating", TypeArguments.Length: 1 } method
        && Truncates(method.TypeArguments[0], method.ReturnType);

    /// <summary>Whether it reads the sign or the bits of a number that can be NaN.</summary>
    private static bool RevealsNaN(IOperation operation, ISymbol member)
    {
        if (member is not IMethodSymbol { Parameters.Length: > 0 } method)
        {
            return false;
        }
        var last = method.Parameters.Length - 1;
        var value = (operation as IInvocationOperation)?.Arguments.First(one => one.Parameter!.Ordinal == last).Value;
        var read = (method.ContainingType.Name, method.Name) switch
        {
            ("MemoryMarshal", "AsBytes" or "Cast" or "Write" or "TryWrite") => method.TypeArguments[0],
            ("BitConverter" or "BinaryPrimitives" or "BinaryWriter", _)
            or (_, "CopySign" or "IsNegative" or "IsPositive") when method.Parameters[last].RefKind != RefKind.Out =>
                method.Parameters[last].Type,
            _ => null,
        };
        var isCanonical =
            value is IInvocationOperation
            {
                TargetMethod: { Name: "Canonical", ContainingType.Name: "DeterministicMath" }
            };
        return HasFloat(read) && !isCanonical && (value is null || Bound(value) is null or double.NaN);
    }

    private static bool HasFloat(ITypeSymbol? type) =>
        IsFloat(type)
        || (
            type is { TypeKind: TypeKind.Struct, SpecialType: SpecialType.None, IsUnmanagedType: true }
            && type.GetMembers().Any(member => member is IFieldSymbol { IsStatic: false } field && HasFloat(field.Type))
        );

    private static bool ComparesByCulture(ISymbol member) =>
        member switch
        {
            IFieldSymbol { ContainingType.Name: "StringComparison" }
            or IPropertySymbol { ContainingType.Name: "StringComparer" } => !member.Name.StartsWith(
                "Ordinal",
                StringComparison.Ordinal
            ),
            IPropertySymbol { Name: "Default", ContainingType: { Name: "Comparer" } comparer } => HasText(
                comparer.TypeArguments[0]
            ),
            IMethodSymbol
            {
                Name: "Compare" or "CompareTo" or "StartsWith" or "EndsWith" or "IndexOf" or "LastIndexOf"
            } method => HasText(ComparedBy(method))
                && !HasParameter(method, "StringComparison")
                && !HasParameter(method, "Char"),
            _ => false,
        };

    private static ITypeSymbol ComparedBy(IMethodSymbol method) =>
        method.ContainingType is { Name: "IComparable", TypeArguments.Length: 1 } comparable
            ? comparable.TypeArguments[0]
            : method.ContainingType;

    /// <summary>Whether it orders strings with the default comparer.</summary>
    private static bool SortsByCulture(IOperation operation, ISymbol member)
    {
        var method = member as IMethodSymbol;
        var name = member.Name == ".ctor" ? member.ContainingType.Name : member.Name;
        var types = method is { IsGenericMethod: true } ? method.TypeArguments : member.ContainingType.TypeArguments;
        var key = name switch
        {
            "Sort" or "BinarySearch" or "SortedDictionary" or "SortedList" or "SortedSet" or "ToImmutableSortedSet" =>
                types.FirstOrDefault(),
            "Order" or "OrderDescending" or "OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending" =>
                types.LastOrDefault(),
            "MinBy" or "MaxBy" or "PriorityQueue" => types.LastOrDefault(),
            "Min" or "Max" => method?.ReturnType,
            "ToImmutableSortedDictionary" => types[types.Length - 2],
            _ when Substitutions.CreatesSorted(member) => types[0],
            _ => null,
        };
        var arguments = (operation as IInvocationOperation)?.Arguments
            ?? (operation as IObjectCreationOperation)?.Arguments
            ?? [];
        return HasText(key)
            && !(key!.SpecialType == SpecialType.System_String && Substitutions.GetsComparer(operation, member))
            && operation.Parent is not IInvocationOperation { TargetMethod.Name: "WithComparer" or "WithComparers" }
            && !arguments.Any(argument =>
                argument is { ArgumentKind: ArgumentKind.Explicit, Parameter.Type.Name: "IComparer" or "Comparison" }
            );
    }

    private static bool HasParameter(IMethodSymbol method, string type) =>
        method.Parameters.Any(parameter => parameter.Type.Name == type);

    private static bool HasText(ITypeSymbol? type) =>
        type?.SpecialType == SpecialType.System_String
        || (type is INamedTypeSymbol { IsTupleType: true } tuple && tuple.TupleElements.Any(one => HasText(one.Type)));

    private static ITypeSymbol? Unwrap(ITypeSymbol? type) =>
        type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable
            ? nullable.TypeArguments[0]
            : type;

    private static bool IsFloat(ITypeSymbol? type) =>
        type?.SpecialType is SpecialType.System_Single or SpecialType.System_Double;

    public static bool IsInteger(ITypeSymbol? type) =>
        type?.SpecialType is >= SpecialType.System_Char and <= SpecialType.System_UInt64;
}
