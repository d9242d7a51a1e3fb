namespace Egregore.World.Journal;

/// <summary>Writes the names and types of a layout as a game declares them in C#.</summary>
internal static class SchemaWording
{
    /// <summary>A type is spelled out with at most this many parts, since a hostile layout may have cycles.</summary>
    private const int PartsMax = 32;

    public static string Pascal(string name) =>
        string.Concat(
            name.Split(['_', '-'], StringSplitOptions.RemoveEmptyEntries)
                .Select(word => char.ToUpperInvariant(word[0]) + word[1..])
        );

    public static string Camel(string name) =>
        Pascal(name) is [var first, .. var rest] ? char.ToLowerInvariant(first) + rest : name;

    /// <summary>Compares two names without their case and separators.</summary>
    public static bool IsSameName(string one, string other) =>
        Pascal(one).Equals(Pascal(other), StringComparison.OrdinalIgnoreCase);

    public static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    /// <summary>A number's type, or a declared type without its namespace and its unique number.</summary>
    public static string Type(string type) =>
        type switch
        {
            "byte" => "sbyte",
            "ubyte" => "byte",
            _ when type.LastIndexOf('_') is > 0 and var end && type[(end + 1)..].All(char.IsAsciiDigit) => type[..end],
            _ => type[(type.LastIndexOf('.') + 1)..],
        };

    /// <summary>A field's type, as in <c>ImmutableDictionary&lt;string, Item?&gt;</c>.</summary>
    public static string Type(TypeLayout owner, MemberLayout field)
    {
        var parts = 0;
        return Spell(owner, field);

        string Spell(TypeLayout parent, MemberLayout member)
        {
            var text = (member.IsVector, parent.TypeOf(member)) switch
            {
                _ when ++parts > PartsMax => "…",
                (false, { IsTuple: true } tuple) =>
                    $"({List(tuple, one => $"{Spell(tuple, one)} {Pascal(one.Name)}")})",
                (false, _) => Type(member.Type),
                _ when member.Type == "[ubyte]" => "ReadOnlyMemory<byte>",
                (_, { Note: "entry" } entry) => $"ImmutableDictionary<{List(entry, one => Spell(entry, one))}>",
                (_, { Note: "item" }) => $"ImmutableHashSet<{Spell(parent, parent.ElementOf(member))}>",
                _ => $"ImmutableArray<{Spell(parent, parent.ElementOf(member))}>",
            };
            return parent.IsNullable(member) ? text + "?" : text;
        }
    }

    public static string List(TypeLayout type, Func<MemberLayout, string> text) =>
        string.Join(", ", type.Live.Select(text));

    /// <summary>The declaration of a reducer that accepts the stored calls.</summary>
    public static string Reducer(string name, TypeLayout arguments)
    {
        var retired = string.Join(", ", arguments.Members.Where(field => field.IsGone).Select(field => field.Number));
        var parameters = "";
        foreach (var field in arguments.Live)
        {
            var value = field.Default switch
            {
                "" or "null" when !parameters.Contains('=') => "",
                "" or "null" => field is { Type: "string", Default: "" } ? " = \"\"" : " = default",
                _ when arguments.TypeOf(field) is { IsEnum: true } => $" = {Type(field.Type)}.{field.Default}",
                _ => $" = {field.Default}{(field.Type == "float" ? "f" : "")}",
            };
            parameters += $", {Type(arguments, field)} {Camel(field.Name)}{value}";
        }
        return $"[Reducer(Internal = true){(retired.Length > 0 ? $", Gone({retired})" : "")}] "
            + $"private void {Pascal(name)}(ReducerContext ctx{parameters}) {{ }}";
    }

    /// <summary>The fields as a migration's parameters.</summary>
    public static string Parameters(TypeLayout row) => List(row, field => $"{Type(row, field)} {Camel(field.Name)}");
}
