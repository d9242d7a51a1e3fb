namespace Egregore.Content;

/// <summary>Names and finds the values within a record, by paths such as <c>waves.2.count</c>.</summary>
internal static class FieldPaths
{
    public static string CamelCase(string name) => name is "" ? "" : char.ToLowerInvariant(name[0]) + name[1..];

    /// <summary>A record's value for a field, or else the field's default.</summary>
    public static FieldValue? Find(this FieldValue record, FieldForm field) =>
        record.Items.FirstOrDefault(item => item.Name == field.Name) ?? field.Initial;

    /// <summary>A value and all values within it, each with its path.</summary>
    public static IEnumerable<(string Path, FieldValue Value)> Flatten(this FieldValue value, string path = "") =>
        value
            .Items.SelectMany((item, i) => item.Flatten(Join(path, item.Name is "" ? $"{i}" : item.Name)))
            .Prepend((path, value));

    public static string Join(string path, string part) => path is "" ? part : $"{path}.{part}";
}
