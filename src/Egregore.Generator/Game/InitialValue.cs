using System.Globalization;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>Finds the value that a member has in a new record or struct, which a migration gives to old ones.</summary>
internal static class InitialValue
{
    private const string NotConstant = "?";

    /// <summary>
    /// A number, a string in quotes, or <c>?</c> if it is no constant. Empty if an absent field is read as that value.
    /// </summary>
    /// <param name="part">The member.</param>
    /// <param name="isInStruct">Whether it is stored in a struct, whose fields have no defaults in the schema.</param>
    public static string Of(Part part, bool isInStruct)
    {
        if (part.Symbol is IParameterSymbol parameter)
            return isInStruct && parameter.HasExplicitDefaultValue ? Text(parameter.ExplicitDefaultValue, part) : "";
        if (part.Symbol is not (IPropertySymbol or IFieldSymbol) || part.Symbol.ContainingType.IsTupleType)
            return "";
        // The compiler does not see a library's initializers. .NET's vectors have none.
        var member = part.Symbol.OriginalDefinition;
        if (member.ContainingAssembly is not ISourceAssemblySymbol { Compilation: var compilation })
            return TypeNames.IsOfSystem(member.ContainingType) ? "" : NotConstant;
        if (IsAssignedByConstructor(member))
            return NotConstant;
        var initializer = member.DeclaringSyntaxReferences.Select(InitializerOf).FirstOrDefault(one => one is not null);
        if (initializer is null)
            return "";
        var value = compilation.GetSemanticModel(initializer.SyntaxTree).GetOperation(initializer);
        return Describe((value as ISymbolInitializerOperation)?.Value, part);
    }

    private static EqualsValueClauseSyntax? InitializerOf(SyntaxReference declaration) =>
        declaration.GetSyntax() switch
        {
            PropertyDeclarationSyntax property => property.Initializer,
            VariableDeclaratorSyntax field => field.Initializer,
            _ => null,
        };

    /// <summary>By its name, which may mistake another assignment for one, but misses no direct one.</summary>
    private static bool IsAssignedByConstructor(ISymbol member) =>
        member
            .ContainingType.InstanceConstructors.SelectMany(constructor => constructor.DeclaringSyntaxReferences)
            .Select(reference => reference.GetSyntax())
            .OfType<ConstructorDeclarationSyntax>()
            .SelectMany(constructor => constructor.DescendantNodes().OfType<AssignmentExpressionSyntax>())
            .Any(assignment => assignment.Left.DescendantTokens().Any(token => token.ValueText == member.Name));

    private static string Describe(IOperation? value, Part part) =>
        value switch
        {
            { ConstantValue: { HasValue: true, Value: var constant } } => Text(constant, part),
            IConversionOperation { OperatorMethod: null } conversion => Describe(conversion.Operand, part),
            IFieldReferenceOperation { Field: var field } when IsEmpty(field) => EmptyText(part),
            ICollectionExpressionOperation { Elements.IsEmpty: true } => EmptyText(part),
            IDefaultValueOperation => "",
            _ => NotConstant,
        };

    private static bool IsEmpty(IFieldSymbol field) =>
        field is { IsStatic: true, Name: "Empty" } && TypeNames.IsOfSystem(field.ContainingType);

    /// <summary>An absent field of a nullable type is null, and not empty.</summary>
    private static string EmptyText(Part part) =>
        !TypeGraph.Unwrap(part.Type).IsNullable ? ""
        : part.Type.SpecialType == SpecialType.System_String ? Defaults.OfString("")
        : NotConstant;

    private static string Text(object? constant, Part part)
    {
        var (type, isNullable) = TypeGraph.Unwrap(part.Type);
        var text = constant switch
        {
            null => "",
            string words => words.Length == 0 ? EmptyText(part) : Defaults.OfString(words),
            _ when !TypeNames.IsNumber(type) => NotConstant,
            bool flag => flag ? "1" : "0",
            char letter => $"{(int)letter}",
            float or double => Convert.ToDouble(constant).ToString("R", CultureInfo.InvariantCulture),
            _ => Convert.ToString(constant, CultureInfo.InvariantCulture),
        };
        return text == "0" && !isNullable ? "" : text;
    }
}
