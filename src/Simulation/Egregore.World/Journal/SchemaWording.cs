namespace Egregore.World.Journal;

/// <summary>Names, types and advice in the language of a table's declaration: C#, or a FlatBuffers schema.</summary>
/// <param name="IsCSharp">Whether the table is a record, or a reducer's parameter list, in a game's class.</param>
/// <param name="IsCall">Whether the fields are a reducer's parameters.</param>
internal readonly record struct SchemaWording(bool IsCSharp, bool IsCall = false)
{
    /// <summary>The schema that the build writes for a game's class has no namespace.</summary>
    public static SchemaWording Of(string schemaName) => new(!schemaName.Contains('.'));

    public static string Pascal(string name) =>
        string.Concat(
            name.Split(['_', '-'], StringSplitOptions.RemoveEmptyEntries)
                .Select(word => char.ToUpperInvariant(word[0]) + word[1..])
        );

    public static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";

    public static string WithoutNamespace(string type) =>
        type[0] == '[' ? $"[{WithoutNamespace(type[1..^1])}]" : type[(type.LastIndexOf('.') + 1)..];

    public string Name(string field) =>
        !IsCSharp ? field
        : IsCall ? field[0] + Pascal(field)[1..]
        : Pascal(field);

    public string Type(string type) =>
        !IsCSharp
            ? WithoutNamespace(type)
            : type switch
            {
                "byte" => "sbyte",
                "ubyte" => "byte",
                "[ubyte]" => "ReadOnlyMemory<byte>",
                ['[', .. var element, ']'] => $"ImmutableArray<{Type(element)}>",
                _ => type,
            };

    /// <summary>How to retire a field; the attribute also lists the fields that were retired before.</summary>
    public string Retire(TypeLayout now, MemberLayout field)
    {
        var numbers = now.Members.Where(other => other.IsGone).Select(other => other.Number).Append(field.Number);
        return IsCSharp
            ? $"write [Gone({string.Join(", ", numbers.Distinct().Order())})] on the {(IsCall ? "reducer" : "record")}"
            : $"keep {field.Name} in its position and mark it (deprecated)";
    }

    public string Rename(string was, string now) =>
        IsCSharp
            ? $"write [RenamedFrom(\"{was}\")] before {now}"
            : $"mark {now} (renamed_from: \"{was}\") and declare 'attribute \"renamed_from\";'";

    /// <summary>The declaration of a reducer that accepts the stored calls.</summary>
    public string Reducer(string name, TypeLayout arguments)
    {
        var retired = string.Join(", ", arguments.Members.Where(field => field.IsGone).Select(field => field.Number));
        var parameters = Parameters(arguments);
        return $"[Reducer(Internal = true){(retired.Length > 0 ? $", Gone({retired})" : "")}] "
            + $"private void {Pascal(name)}(ReducerContext ctx{(parameters.Length > 0 ? ", " : "")}{parameters}) {{ }}";
    }

    /// <summary>The fields as a method's parameters.</summary>
    public string Parameters(TypeLayout arguments)
    {
        var parameters = new List<string>();
        foreach (var field in arguments.Members.Where(field => !field.IsGone))
        {
            var type = arguments.Types.GetValueOrDefault(field.Type);
            var isNullable = field.Default == "null" || (type?.Kind == "struct" && !field.IsNeverNull);
            var value =
                isNullable || field.Default.Length == 0 ? ""
                : type is { IsEnum: true } ? $" = {field.Type}.{field.Default}"
                : $" = {field.Default}{(field.Type == "float" ? "f" : "")}";
            parameters.Add($"{Type(field.Type)}{(isNullable ? "?" : "")} {Name(field.Name)}{value}");
        }
        return string.Join(", ", parameters);
    }
}
