using Egregore.Internal;

namespace Egregore.Server.Pages;

/// <summary>A field of a motion's state or input as a page has it: a value, or an object of parts.</summary>
/// <param name="Name">Its name within its struct.</param>
/// <param name="Field">The value; of an object, its first value.</param>
/// <param name="Parts">Empty for a value.</param>
internal sealed record MotionPart(string Name, MotionField Field, MotionPart[] Parts)
{
    public static MotionPart[] Of(IEnumerable<MotionField> fields, int depth = 0) =>
        [
            .. fields
                .GroupBy(field => PathOf(field)[depth])
                .Select(group => new MotionPart(
                    group.Key,
                    group.First(),
                    Of(group.Where(field => PathOf(field).Length > depth + 1), depth + 1)
                )),
        ];

    /// <summary>Its form in the game's description. Only values have an offset, from the outermost struct.</summary>
    public MotionPartDescription Describe(Func<Type, object> describeEnum)
    {
        if (Parts.Length > 0)
            return new(Name, new MotionStructDescription([.. Parts.Select(part => part.Describe(describeEnum))]), 0);
        var type =
            Field.Choice is { } choice ? describeEnum(choice)
            : Field.IsBool ? "bool"
            : IsLength(Field) ? "length"
            : Field.Type;
        return new(Name, type, Field.Offset, Field.IsFlags);
    }

    /// <summary>Its member in a TypeScript interface.</summary>
    public string Declare(bool isInput, Func<Type, string> declareEnum)
    {
        var type =
            Parts.Length > 0 ? $"{{ {string.Join(' ', Parts.Select(part => part.Declare(isInput, declareEnum)))} }}"
            : Field.Choice is { } choice ? declareEnum(choice)
            : Field.IsBool ? "boolean"
            : !isInput && Field.Type is "long" or "ulong" ? "bigint"
            : "number";
        return isInput ? $"{PageTypes.CamelCase(Name)}?: {type};" : $"readonly {PageTypes.CamelCase(Name)}: {type};";
    }

    private static bool IsLength(MotionField field) => field.Source?.DeclaringType == typeof(Position);

    /// <summary>A page has a position's RawX as x, in units.</summary>
    private static string[] PathOf(MotionField field) =>
        (IsLength(field) ? field.Name[..^"RawX".Length] + field.Name[^1] : field.Name).Split('.');
}

internal sealed record MotionPartDescription(string Name, object Type, int Offset, bool IsFlags = false);

internal sealed record MotionStructDescription(MotionPartDescription[] Struct);
