using System.Collections.Immutable;
using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <content>Game loops, events and smoothed fields.</content>
internal sealed partial class GameReader
{
    private const int EveryMsMin = 10;
    private const int EveryMsMax = 86_400_000;

    private readonly List<EventModel> _events = [];

    /// <summary>A loop's period in milliseconds; 0 if the reducer is not a loop, or has an error.</summary>
    private int PeriodOf(IMethodSymbol method, AttributeData attribute)
    {
        if (Argument(attribute, "EveryMs") is not int period)
        {
            return 0;
        }
        var problem =
            period is < EveryMsMin or > EveryMsMax ? $"EveryMs is {period}; it must be {EveryMsMin} to {EveryMsMax}"
            : method.Parameters.Length > 1 ? $"a loop has no caller: declare it as {method.Name}(ReducerContext ctx)"
            : !method.ReturnsVoid ? "a loop has no caller to return a value to: declare it as void"
            : Argument(attribute, "Predicted") is true ? "a loop runs on the server only: remove Predicted"
            : null;
        if (problem is null)
        {
            return period;
        }
        Fail(GameErrorKind.Loop, method, problem);
        return 0;
    }

    private void ReadEvent(INamedTypeSymbol record)
    {
        if (FieldsOf(record) is not { } fields)
        {
            Fail(GameErrorKind.NoRecord, record, $"declare the event as 'partial record {record.Name}(...);'");
            return;
        }
        CheckMembers(record, fields, "sent");
        if (
            TryTake(record.Name, record, "event")
            && Describe(record.Name, record, fields, out var members) is { } schema
        )
        {
            _schema.Add(schema);
            _types.Types.Add(new TypeModel(record.Name, GameTypes.CSharp(record), new ValueList<MemberModel>(members)));
        }
        var isHeldBack = Find(record, "Event")!
            .NamedArguments.Any(one => one is { Key: "Confirmed", Value.Value: true });
        _events.Add(new EventModel(record.Name, GameTypes.CSharp(record), GameNames.Snake(record.Name), isHeldBack));
    }

    /// <summary>The arguments of <c>TableDefinition.Smooth</c> as code; empty if no field is smoothed.</summary>
    private string SmoothingOf(ImmutableArray<IParameterSymbol> fields)
    {
        List<(string Name, string Blend)> smooth = [];
        List<string> paths = [];
        foreach (
            var field in fields.Where(field => Find(field, "Smooth") is not null || Managed(field.Type) is not null)
        )
        {
            if (Managed(field.Type) is { } managed)
            {
                var (name, manager) = (field.Name, GameTypes.CSharp(TypeIn(managed, 0)));
                smooth.Add((name, $"{manager}.Blend(a.{name}, b.{name}, t, row.{name})"));
                paths.AddRange(managed.ConstructorArguments[1].Values.Select(part => $"{name}.{part.Value}"));
                continue;
            }
            if (Find(field, "Key") is null && Blend(field.Type, field.Name) is { } blend)
            {
                smooth.Add((field.Name, blend));
                paths.Add(field.Name);
                continue;
            }
            Fail(
                GameErrorKind.Smooth,
                field,
                $"{field.Name} cannot be interpolated: use float, double, an integer of up to 32 bits, or a struct of "
                    + "these such as Position, not nullable and not the key"
            );
        }
        if (smooth.Count == 0)
        {
            return "";
        }
        var names = string.Join(
            ", ",
            paths.Select(path => $"\"{string.Join(".", path.Split('.').Select(GameNames.Snake))}\"")
        );
        var differs = string.Join(" || ", paths.Select(path => $"!a.{path}.Equals(b.{path})"));
        var values = string.Join(", ", smooth.Select(field => $"{field.Name} = {field.Blend}"));
        return $"new[] {{ {names} }}, static (a, b) => {differs}, static (a, b, t, row) => row with {{ {values} }}";
    }

    /// <summary>Code for a member's value at the fraction t between the rows a and b; null if it has none.</summary>
    private static string? Blend(ITypeSymbol type, string member)
    {
        var between = Between(member);
        switch (type.SpecialType)
        {
            case SpecialType.System_Single or SpecialType.System_Double:
                return $"({GameTypes.CSharp(type)})({between})";
            case >= SpecialType.System_SByte and <= SpecialType.System_UInt32:
                return $"({GameTypes.CSharp(type)})global::System.Math.Round({between})";
            case SpecialType.None when GameTypes.CSharp(type) == GameTypes.Position:
                var axes = "XYZ".Select(axis => Between($"{member}.{axis}"));
                return $"{GameTypes.Position}.At({string.Join(", ", axes)})";
            case SpecialType.None when type is INamedTypeSymbol { TypeKind: TypeKind.Struct, Arity: 0 } named:
                var parts = GameTypes
                    .FieldsOf(named)
                    .Select(part => Blend(part.Type, $"{member}.{part.Name}"))
                    .ToArray();
                return parts.Length == 0 || parts.Contains(null)
                    ? null
                    : $"new {GameTypes.CSharp(type)}({string.Join(", ", parts)})";
            default:
                return null;
        }

        static string Between(string member) => $"a.{member} + (((double)b.{member} - a.{member}) * t)";
    }
}
