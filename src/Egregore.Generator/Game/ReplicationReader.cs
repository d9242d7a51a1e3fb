using System.Globalization;
using System.Text;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads how far, how exactly and how urgently a table's rows are sent.</summary>
internal static class ReplicationReader
{
    /// <summary>The attributes that only a table's fields can have.</summary>
    public static readonly string[] Attributes =
    [
        "Private",
        "WasPrivate",
        "Precision",
        "Nearby",
        "Controlled",
        "Radius",
    ];

    /// <summary>The attributes whose fields clients need.</summary>
    private static readonly string[] Public =
    [
        "Key",
        "Owner",
        "Nearby",
        "Cell",
        "Radius",
        "Smooth",
        "Precision",
        "Ranked",
    ];

    /// <summary>The error for one of these attributes outside of a table, where it would do nothing.</summary>
    public static GameError? Misplaced(ISymbol parameter, string attribute) =>
        VisibilityReader.IsField(parameter)
        || (parameter is IPropertySymbol && Find(parameter.ContainingType, "Table") is not null)
            ? null
            : new GameError(
                GameErrorKind.Replication,
                SourceLocation.Of(parameter),
                $"[{attribute}] does nothing on {parameter.Name}: put it on a field of a [Table] record"
            );

    /// <summary>The calls on the table's definition, as code.</summary>
    /// <param name="context">Receives errors.</param>
    /// <param name="record">The table.</param>
    /// <param name="members">Its fields and computed properties.</param>
    /// <param name="table">Its attribute.</param>
    public static string Of(DeclarationContext context, INamedTypeSymbol record, ISymbol[] members, AttributeData table)
    {
        var code = new StringBuilder(Argument(table, "Atomic") is true ? ".Atomic()" : "");
        code.Append(SizeReader.Of(context, record, table));
        var isValid = true;
        var hasCell = With("Cell").Any() || members.Any(member => ManagedFields.Managed(TypeOf(member)) is not null);
        if (Argument(table, "Fast") is true)
        {
            code.Append(".Fast()");
            var isAtomic = Argument(table, "Atomic") is true;
            Check(record, !isAtomic, $"the fast rows of {record.Name} arrive one by one: remove Fast or Atomic");
        }

        if (Argument(table, "Exported") is true)
        {
            code.Append(".Exported()");
            var isOfAccount = Argument(table, "Scope") is 1;
            Check(record, isOfAccount, $"only an account's rows are exported: give {record.Name} Scope.Account");
        }

        if (Argument(table, "Range") is int range)
        {
            code.Append($".WithinRange({range})");
            Check(record, hasCell, $"the Range of {record.Name} needs a [Cell] on a vector, a Position or a Cell");
            Check(record, range is >= 1 and <= 256, $"the Range of {record.Name} is {range}: use 1 to 256");
        }

        foreach (var (field, i) in With("Nearby").Select((field, i) => (field, i)))
        {
            var isKey = With("Key").SequenceEqual([field], SymbolEqualityComparer.Default);
            code.Append(isKey ? ".NearPlayer()" : $".NearPlayer(static row => row.@{field.Name})");
            Check(
                field,
                TypeOf(field).ToDisplayString() == PlayerType,
                $"{field.Name} must be a PeerId to be [Nearby]"
            );
            var hasOnePlace = i == 0 && (!hasCell || Find(field, "Controlled") is not null);
            Check(field, hasOnePlace, $"a row of {record.Name} has one place: use one [Nearby] or one [Cell]");
        }

        foreach (var (member, i) in With("Priority").Select((member, i) => (member, i)))
        {
            code.Append($".Priority(static row => row.@{member.Name})");
            Check(member, i == 0 && IsNumber(member), $"give {record.Name} one [Priority], on a number");
        }

        foreach (var (member, i) in With("Radius").Select((member, i) => (member, i)))
        {
            code.Append($".Radius(static row => row.@{member.Name})");
            Check(member, i == 0 && IsNumber(member), $"give {record.Name} one [Radius], on a number");
            Check(
                member,
                hasCell && !With("Cell").Any(cell => TypeOf(cell).ToDisplayString() == "Egregore.Cell"),
                $"the [Radius] of {record.Name} needs a centre: write [Cell] before a vector, a Position or a Body"
            );
        }

        foreach (var field in With("Precision"))
        {
            var step = Find(field, "Precision")!.ConstructorArguments.FirstOrDefault().Value as double? ?? 0;
            var path = Smoothing.SchemaPath(TypeNames.MarkedPath(field));
            code.Append($".Precision(\"{path}\", {step.ToString("R", CultureInfo.InvariantCulture)})");
            Check(field, step is > 0 and < double.PositiveInfinity, $"the precision of {field.Name} must be above 0");
            Check(
                field,
                Find(field, "Key") is null && Smoothing.Blend(TypeOf(field), field.Name) is not null,
                $"{field.Name} cannot be quantized: use float, double, an integer of up to 32 bits, or a struct of "
                    + "these such as Position, not nullable and not the key"
            );
        }

        foreach (var field in With("Private"))
        {
            var other = Public.FirstOrDefault(name => Find(field, name) is not null);
            other ??= ManagedFields.Managed(TypeOf(field)) is null ? null : "Smooth";
            Check(field, other is null, $"clients need {field.Name}, because it is [{other}]: remove [Private]");
            Check(field, Find(field, "WasPrivate") is null, $"{field.Name} is private again: remove [WasPrivate]");
        }

        var cleared = string.Join(
            ", ",
            With("Private").Select(field => $"@{field.Name} = {context.Graph.EmptyOf(TypeOf(field)) ?? "default"}")
        );
        if (cleared.Length > 0)
            code.Append($".PrivateFields([{NamesWith("Private")}], static row => row with {{ {cleared} }})");
        if (With("WasPrivate").Any())
            code.Append($".FormerlyPrivateFields([{NamesWith("WasPrivate")}])");
        return isValid ? code.ToString() : "";

        string NamesWith(string attribute) =>
            string.Join(", ", With(attribute).Select(field => $"\"{GameNames.Snake(field.Name)}\""));

        IEnumerable<ISymbol> With(string attribute) => members.Where(member => Find(member, attribute) is not null);

        void Check(ISymbol symbol, bool holds, string problem)
        {
            isValid &= holds;
            if (!holds)
                context.Fail(GameErrorKind.Replication, symbol, problem);
        }
    }

    private static bool IsNumber(ISymbol member) =>
        TypeOf(member).SpecialType
            is >= SpecialType.System_SByte
                and <= SpecialType.System_Double
                and not SpecialType.System_Decimal;
}
