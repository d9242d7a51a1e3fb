using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>A named value: a field of a record, an element of a tuple, or a parameter.</summary>
/// <param name="Name">Its name in C#.</param>
/// <param name="Type">Its type.</param>
/// <param name="Symbol">The declaration that has its attributes and its default.</param>
internal sealed record Part(string Name, ITypeSymbol Type, ISymbol Symbol)
{
    /// <summary>The member from which generated code reads it.</summary>
    public string Member { get; init; } = Name;

    public static Part Of(IParameterSymbol parameter) => new(parameter.Name, parameter.Type, parameter);
}

/// <summary>How generated code takes a record, a struct or a tuple apart, and puts it together again.</summary>
/// <param name="Constructor">The code before the constructor's arguments.</param>
/// <param name="Parts">The constructor's parameters, and then the members that an object initializer sets.</param>
/// <param name="ParameterCount">The number of these parameters.</param>
internal sealed record RecordShape(string Constructor, Part[] Parts, int ParameterCount)
{
    private const int TupleElementsMax = 7;

    /// <summary>Null unless the type is an immutable value whose whole state is accessible.</summary>
    public static RecordShape? Of(ITypeSymbol type) => Of(type, out _);

    /// <param name="type">A type that is not nullable.</param>
    /// <param name="advice">What would give the type a shape; null if it has one, or is no record at all.</param>
    public static RecordShape? Of(ITypeSymbol type, out string? advice)
    {
        advice = null;
        if (type is not INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false } named)
        {
            return null;
        }
        if (named is { IsTupleType: true, TupleElements: { Length: > 1 and <= TupleElementsMax } elements })
        {
            return new("", [.. elements.Select(one => new Part(one.Name, one.Type, one))], elements.Length);
        }
        if (TypeNames.CSharp(type) == TypeNames.Position)
        {
            var axes = type.GetMembers("FromRaw").OfType<IMethodSymbol>().First().Parameters;
            var raw = axes.Select(axis => Part.Of(axis) with { Member = "Raw" + GameNames.Pascal(axis.Name) });
            return new(TypeNames.Position + ".FromRaw", [.. raw], axes.Length);
        }
        if (type.IsUnion)
        {
            advice = $"declare 'closed record {type.Name}' in place of the union, and derive its cases from that";
            return null;
        }
        // The compiler does not see the private fields of a library's class.
        var isOpaque = type is { IsReferenceType: true, IsRecord: false, DeclaringSyntaxReferences.IsEmpty: true };
        if (
            isOpaque
            || type.IsRefLikeType
            || (TypeNames.IsOfSystem(type) && type.Name is not ("Vector2" or "Vector3" or "Vector4" or "Quaternion"))
        )
        {
            return null;
        }
        return OfMembers(named, [.. StateOf(named)], out advice);
    }

    /// <summary>Whether it is a number, an enum, or a struct of such types.</summary>
    public static bool IsFixed(ITypeSymbol type) => IsFixed(type, depthLeft: 16);

    /// <summary>Code that creates a value. A part whose code is null keeps its default.</summary>
    public string Create(IEnumerable<string?> values)
    {
        var pairs = Parts.Zip(values, (part, code) => (Part: part, Code: code)).ToArray();
        var arguments = pairs
            .Take(ParameterCount)
            .Where(one => one.Code is not null)
            .Select(one => Constructor.Length == 0 ? one.Code : $"@{one.Part.Symbol.Name}: {one.Code}");
        var members = string.Join(
            ", ",
            pairs
                .Skip(ParameterCount)
                .Where(one => one.Code is not null)
                .Select(one => $"@{one.Part.Name} = {one.Code}")
        );
        return $"{Constructor}({string.Join(", ", arguments)}){(members.Length == 0 ? "" : $" {{ {members} }}")}";
    }

    private static bool IsFixed(ITypeSymbol type, int depthLeft) =>
        TypeNames.IsNumber(type)
        || (
            type.IsValueType
            && depthLeft > 0
            && Of(type) is { Parts.Length: > 0 } shape
            && shape.Parts.All(part => IsFixed(part.Type, depthLeft - 1))
        );

    private static RecordShape? OfMembers(INamedTypeSymbol type, ISymbol[] state, out string? advice)
    {
        var constructor = type
            .InstanceConstructors.Where(one =>
                IsAccessible(one) && one.Parameters.All(part => MemberOf(part) is not null)
            )
            .OrderByDescending(one => one.Parameters.Length)
            .FirstOrDefault();
        var parameters = constructor?.Parameters ?? [];
        var others = Array.FindAll(state, member => !parameters.Any(one => ReferenceEquals(MemberOf(one), member)));
        advice =
            type.IsReferenceType && Array.Find(state, IsMutable) is { } mutable
                ? $"{mutable.Name} can change, which no rollback would undo. Make {type.Name} a record, declare "
                    + $"{mutable.Name} with {{ get; init; }}, and change it with a 'with' expression"
            : Array.Find(others, member => !IsSettable(member)) is { } lost
                ? $"{lost.Name} would be lost. Make it a parameter or a public {{ get; init; }} property, or compute "
                    + "it with =>"
            : constructor is null ? "give it a public constructor whose parameters are named as its properties"
            : null;
        if (advice is not null)
        {
            return null;
        }
        Part[] parts =
        [
            .. parameters.Select(parameter => new Part(MemberOf(parameter)!.Name, parameter.Type, parameter)),
            .. others.Select(member => new Part(member.Name, Symbols.TypeOf(member), member)),
        ];
        return new("new " + TypeNames.CSharp(type), parts, parameters.Length);

        ISymbol? MemberOf(IParameterSymbol parameter) =>
            Array.Find(state, member => IsAccessible(member) && Matches(member, parameter.Name, parameter.Type));
    }

    /// <summary>The properties and fields that hold a type's data, beginning with the inherited ones.</summary>
    public static IEnumerable<ISymbol> StateOf(INamedTypeSymbol type)
    {
        var members = type.GetMembers().Where(member => !member.IsStatic).ToArray();
        var own =
            type.IsReferenceType && type.DeclaringSyntaxReferences.IsEmpty
                ? members.Where(member => member is IFieldSymbol || HoldsData(member as IPropertySymbol))
                : members.OfType<IFieldSymbol>().Select(field => IsAccessible(field) ? field : PropertyOf(field));
        var inherited = type.BaseType is { SpecialType: SpecialType.None } parent ? StateOf(parent) : [];
        return inherited.Concat(own).GroupBy(member => member.Name).Select(same => same.Last());

        ISymbol PropertyOf(IFieldSymbol field)
        {
            // As in <X>k__BackingField, or _x.
            var name = field.Name.Split('>')[0].TrimStart('<').Replace("_", "");
            return field.AssociatedSymbol
                ?? Array.Find(members, member => member is IPropertySymbol && Matches(member, name, field.Type))
                ?? field;
        }

        static bool HoldsData(IPropertySymbol? property) =>
            property is { IsIndexer: false, Name: not "EqualityContract", GetMethod: { } getter }
            && (
                property.SetMethod is not null
                || getter.GetAttributes().Any(one => one.AttributeClass?.Name == "CompilerGeneratedAttribute")
            );
    }

    private static bool Matches(ISymbol member, string name, ITypeSymbol type) =>
        member.Name.Equals(name, StringComparison.OrdinalIgnoreCase)
        && SymbolEqualityComparer.Default.Equals(Symbols.TypeOf(member), type);

    private static bool IsAccessible(ISymbol member) =>
        member.DeclaredAccessibility == Accessibility.Public
        || (member.DeclaredAccessibility == Accessibility.Internal && member.Locations[0].IsInSource);

    private static bool IsMutable(ISymbol member) =>
        member is IFieldSymbol { IsReadOnly: false } or IPropertySymbol { SetMethod.IsInitOnly: false };

    private static bool IsSettable(ISymbol member) =>
        member is IPropertySymbol { SetMethod: { } setter }
            ? IsAccessible(setter)
            : IsMutable(member) && IsAccessible(member);
}
