using Egregore.Generator.Game;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Egregore.Architecture.Tests;

/// <summary>A rule that uses one member of .NET, with the arguments that an array <c>i</c> chooses.</summary>
/// <param name="Name">The member.</param>
/// <param name="Counts">The number of values of each argument.</param>
/// <param name="Body">Its statements; null if there are no values for an argument.</param>
internal sealed record Probe(string Name, int[] Counts, string? Body)
{
    /// <summary>The classes whose ints are numbers, and not counts or indexes.</summary>
    private static readonly string[] Numeric =
        "Int32 Int64 Math MathF BitOperations TimeSpan Decimal Single Double BinaryPrimitives Rune".Split();

    /// <summary>
    /// A probe for each public member that the analyzer may allow, and for each way to instantiate it.
    /// </summary>
    public static IEnumerable<Probe> For(Compilation compilation)
    {
        ITypeSymbol[] arguments =
        [
            compilation.GetSpecialType(SpecialType.System_Single),
            compilation.GetSpecialType(SpecialType.System_Int32),
            compilation.GetSpecialType(SpecialType.System_String),
        ];
        var system = compilation.GlobalNamespace.GetNamespaceMembers().Single(one => one.Name == nameof(System));
        return (
            from type in TypesIn(system)
            where type.ContainingAssembly.Name.StartsWith(nameof(System), StringComparison.Ordinal)
            where
                type.TypeKind is not (TypeKind.Delegate or TypeKind.Enum)
                && !type.Name.EndsWith("Exception", StringComparison.Ordinal)
            where type.GetMembers().Any(MayBeAllowed)
            from argument in arguments
            from member in Close(type, argument).GetMembers()
            where MayBeAllowed(member)
            select Of(
                member is IMethodSymbol { Arity: > 0 } method
                    ? method.Construct(Repeat(argument, method.Arity))
                    : member
            )
        ).DistinctBy(probe => probe.Name);
    }

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol owner) =>
        owner
            .GetMembers()
            .OfType<INamespaceOrTypeSymbol>()
            .Where(one => one.DeclaredAccessibility == Accessibility.Public)
            .SelectMany(one => one is INamedTypeSymbol type ? TypesIn(one).Prepend(type) : TypesIn(one));

    private static bool MayBeAllowed(ISymbol member) =>
        member is { DeclaredAccessibility: Accessibility.Public, Name: not nameof(GetHashCode) }
        // An enumerator has no defined item before its first step, nor has one that no collection has made.
        && !(
            member.Name is "Current" or ".ctor"
            && member.ContainingType.Name.EndsWith("Enumerator", StringComparison.Ordinal)
        )
        && member is IPropertySymbol or IFieldSymbol { IsConst: false } or IMethodSymbol { AssociatedSymbol: null }
        && TypeOf(member).Name is not (nameof(Task) or nameof(ValueTask) or nameof(IAsyncResult))
        && !(member.IsStatic && (member.IsAbstract || member.IsVirtual))
        && (
            AllowedApis.Contains(member)
            || SubstituteKey.Covers($"{member.ContainingNamespace}", member.ContainingType.Name)
        );

    private static INamedTypeSymbol Close(INamedTypeSymbol type, ITypeSymbol argument)
    {
        if (type.ContainingType is { } outer)
            type = Close(outer, argument).GetTypeMembers(type.Name, type.Arity)[0];
        return type.Arity == 0 ? type : type.Construct(Repeat(argument, type.Arity));
    }

    private static ITypeSymbol[] Repeat(ITypeSymbol type, int count) => [.. Enumerable.Repeat(type, count)];

    private static Probe Of(ISymbol member)
    {
        var owner = member.ContainingType;
        var parameters = (member as IMethodSymbol)?.Parameters ?? (member as IPropertySymbol)?.Parameters ?? [];
        var hasInstance = !member.IsStatic && member.Name != ".ctor";
        var inputs = parameters.Select(one => (one.Type, one.Name, one.RefKind)).ToList();
        if (hasInstance)
            inputs.Insert(0, (owner, "this", RefKind.None));
        List<int> counts = [];
        List<string> before = [];
        List<string> after = [];
        List<string> arguments = [];
        foreach (var (type, name, refKind) in inputs)
        {
            var variable = $"a{arguments.Count}";
            var stored = StoredAs(
                type,
                name,
                isCount: !Numeric.Contains(owner.Name) && name is not ("value" or "item" or "key")
            );
            if (stored is null && refKind != RefKind.Out)
                return new($"{member}", [], Body: null);
            if (refKind != RefKind.Out)
            {
                before.Add($"var {variable} = Harness.In({stored!.At($"i[{counts.Count}]")});");
                counts.Add(stored.Count);
            }

            if (refKind is RefKind.Out or RefKind.Ref || MayChange(type))
                after.Add($"Harness.Out({variable});");
            arguments.Add(
                refKind switch
                {
                    RefKind.Out => $"out {type} {variable}",
                    RefKind.Ref => $"ref {variable}",
                    RefKind.RefReadOnlyParameter => $"in {variable}",
                    _ => $"(({type}){variable})",
                }
            );
        }

        var use = UseOf(member, hasInstance ? arguments[0] : $"{owner}", [.. arguments.Skip(hasInstance ? 1 : 0)]);
        return new($"{member}", [.. counts], string.Join(' ', [.. before, Note(member, use), .. after]));
    }

    /// <summary>A span is an array, whose items show what a member has written.</summary>
    private static ProbeValues? StoredAs(ITypeSymbol type, string name, bool isCount)
    {
        if (type is INamedTypeSymbol { Name: "Span" or "ReadOnlySpan", TypeArguments: [var item] })
        {
            if (item.SpecialType == SpecialType.System_Char)
                return ProbeValues.OfText(name);
            return ProbeValues.Items(item);
        }

        // A nested type, such as an enumerator or a builder, comes from the collection around it.
        var source = type.ContainingType?.GetMembers().FirstOrDefault(one => IsSourceOf(one, type));
        return source is null
            ? ProbeValues.Of(type, name, isCount)
            : StoredAs(type.ContainingType!, name, isCount)
                ?.Select(outer => UseOf(source, $"(({type.ContainingType}){outer})", []));
    }

    private static bool IsSourceOf(ISymbol member, ITypeSymbol type) =>
        member is { IsStatic: false, DeclaredAccessibility: Accessibility.Public }
        && member is IPropertySymbol or IMethodSymbol { Parameters: [], AssociatedSymbol: null }
        && SymbolEqualityComparer.Default.Equals(TypeOf(member), type);

    private static bool MayChange(ITypeSymbol type) =>
        type.Name is "Span" or "Memory"
        || (
            type
                is {
                    IsReferenceType: true,
                    SpecialType: not SpecialType.System_String,
                    TypeKind: not TypeKind.Delegate
                }
            && !type.Name.StartsWith("Immutable", StringComparison.Ordinal)
            && !type.Name.StartsWith("Frozen", StringComparison.Ordinal)
        );

    private static ITypeSymbol TypeOf(ISymbol member) =>
        member switch
        {
            IMethodSymbol { Name: ".ctor" } => member.ContainingType,
            IMethodSymbol method => method.ReturnType,
            IPropertySymbol property => property.Type,
            _ => ((IFieldSymbol)member).Type,
        };

    private static string Note(ISymbol member, string use) =>
        TypeOf(member) switch
        {
            { SpecialType: SpecialType.System_Void } => $"{use};",
            { Name: "Span" or "ReadOnlySpan" } => $"Harness.Out({use}.ToArray());",
            { IsRefLikeType: true } type when type.GetMembers("GetEnumerator").Length > 0 =>
                $"foreach (var one in {use}) Harness.Out(one.ToString());",
            { IsRefLikeType: true } => $"_ = {use};",
            // Only the sign of an order is defined.
            { SpecialType: SpecialType.System_Int32 } when member.Name.Contains("Compare", StringComparison.Ordinal) =>
                $"Harness.Out(Math.Sign({use}));",
            _ => $"Harness.Out({use});",
        };

    private static string UseOf(ISymbol member, string receiver, string[] arguments)
    {
        var list = string.Join(", ", arguments);
        return member switch
        {
            IPropertySymbol { IsIndexer: true } => $"{receiver}[{list}]",
            not IMethodSymbol => $"{receiver}.{member.Name}",
            IMethodSymbol { MethodKind: MethodKind.Constructor } => $"new {receiver}({list})",
            IMethodSymbol { MethodKind: MethodKind.Conversion } cast => Checked(cast, $"({cast.ReturnType}){list}"),
            IMethodSymbol { MethodKind: MethodKind.UserDefinedOperator or MethodKind.BuiltinOperator } one => Checked(
                one,
                arguments is [var a, var b]
                    ? $"{a} {SignOf(one)} {b}"
                    : $"{SignOf(one)}{(SignOf(one) is "++" or "--" ? "a0" : list)}"
            ),
            IMethodSymbol { Arity: > 0 } generic =>
                $"{receiver}.{member.Name}<{string.Join(", ", generic.TypeArguments)}>({list})",
            _ => $"{receiver}.{member.Name}({list})",
        };

        static string SignOf(IMethodSymbol one) => SyntaxFacts.GetText(SyntaxFacts.GetOperatorKind(one.Name));

        static string Checked(IMethodSymbol one, string use) =>
            SyntaxFacts.IsCheckedOperator(one.Name) ? $"checked({use})" : $"({use})";
    }
}
