using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Writes the code that interpolates the <c>[Smooth]</c> fields of a table.</summary>
internal static class Smoothing
{
    private const string Rotation = "global::System.Numerics.Quaternion";

    /// <summary>The arguments of <c>TableDefinition.Smooth</c> as code; empty if no field is smoothed.</summary>
    public static string Of(DeclarationContext context, ImmutableArray<IParameterSymbol> fields)
    {
        List<(string Name, string Blend)> smooth = [];
        List<string> paths = [];
        foreach (
            var field in fields.Where(field =>
                Find(field, "Smooth") is not null || ManagedFields.Managed(field.Type) is not null
            )
        )
        {
            if (ManagedFields.Managed(field.Type) is { } managed)
            {
                var (name, manager) = (field.Name, TypeNames.CSharp(ManagedFields.TypeIn(managed, 0)));
                if (managed.ConstructorArguments[1].Values.Length > 0)
                {
                    smooth.Add((name, $"{manager}.Blend(a.{name}, b.{name}, t, row.{name})"));
                }
                paths.AddRange(managed.ConstructorArguments[1].Values.Select(part => $"{name}.{part.Value}"));
                continue;
            }
            if (Find(field, "Key") is null && Blend(field.Type, field.Name) is { } blend)
            {
                smooth.Add((field.Name, blend));
                paths.Add(TypeNames.MarkedPath(field));
                continue;
            }
            context.Fail(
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
        var names = string.Join(", ", paths.Select(path => $"\"{SchemaPath(path)}\""));
        var differs = string.Join(" || ", paths.Select(path => $"!a.{path}.Equals(b.{path})"));
        var values = string.Join(", ", smooth.Select(field => $"{field.Name} = {field.Blend}"));
        return $"new[] {{ {names} }}, static (a, b) => {differs}, static (a, b, t, row) => row with {{ {values} }}";
    }

    public static string SchemaPath(string path) => string.Join(".", path.Split('.').Select(GameNames.Snake));

    /// <summary>Code for a member's value at the fraction t between the rows a and b; null if it has none.</summary>
    public static string? Blend(ITypeSymbol type, string member)
    {
        var between = Between(member);
        switch (type.SpecialType)
        {
            case SpecialType.System_Single or SpecialType.System_Double:
                // No value lies between a number and NaN or infinity.
                return $"double.IsFinite({between}) ? ({TypeNames.CSharp(type)})({between}) : row.{member}";
            case >= SpecialType.System_SByte and <= SpecialType.System_UInt32:
                return $"({TypeNames.CSharp(type)})global::System.Math.Round({between})";
            case SpecialType.None when TypeNames.CSharp(type) == TypeNames.Position:
                var axes = "XYZ".Select(axis => Between($"{member}.{axis}"));
                return $"{TypeNames.Position}.At({string.Join(", ", axes)})";
            case SpecialType.None when TypeNames.IsBody(type):
                return $"row.{member} with {{ At = {Blend(TypeOf(type.GetMembers("At")[0]), $"{member}.At")} }}";
            case SpecialType.None when TypeNames.CSharp(type) == Rotation:
                return $"global::Egregore.World.FlatValues.Blend(a.{member}, b.{member}, t)";
            case SpecialType.None when RecordShape.IsFixed(type) && RecordShape.Of(type) is { } shape:
                var parts = Array.ConvertAll(shape.Parts, part => Blend(part.Type, $"{member}.{part.Member}"));
                return parts.Contains(null) ? null : shape.Create(parts);
            default:
                return null;
        }

        static string Between(string member) => $"a.{member} + (((double)b.{member} - a.{member}) * t)";
    }
}
