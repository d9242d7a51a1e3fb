namespace Egregore.Content;

/// <summary>Checks an untrusted value against the description of its field.</summary>
internal static class FieldRules
{
    public static void Check(FieldValue? value, FieldForm form, ContentCheck check, string path = "")
    {
        if (value is null || !HasShape(value, form))
        {
            check.Report($"The asset does not fit this version of the game{(path is "" ? "" : $", at {path}")}.", path);
            return;
        }

        check.Report(FindProblem(value, form) is { } problem ? $"The field {path} {problem}." : null, path);
        if (value.Kind == ValueKind.Record)
        {
            foreach (var field in form.Fields)
                Check(value.Find(field), field, check, FieldPaths.Join(path, field.Name));
        }
        for (var i = 0; value.Kind == ValueKind.List && i < value.Items.Length; i++)
            Check(value.Items[i], form.Fields[0], check, FieldPaths.Join(path, $"{i}"));
    }

    public static bool Fits(FieldValue value, FieldForm form) => FindMisfit(value, form) is null;

    /// <summary>The first thing that <see cref="Check"/> would report, or null.</summary>
    public static string? FindMisfit(FieldValue value, FieldForm form)
    {
        var check = new ContentCheck(new());
        Check(value, form, check);
        return check.FirstMessage;
    }

    // Anything that the record would not read could carry text past the language filter.
    private static bool HasShape(FieldValue value, FieldForm form) =>
        (value.Kind == form.Kind || (value.Kind == ValueKind.None && form.IsOptional))
        && (value.Number == 0 || value.Kind is ValueKind.Number or ValueKind.Flag)
        && (value.Text is "" || value.Kind is ValueKind.Text or ValueKind.Choice or ValueKind.Grid)
        && (value.Data.IsEmpty || value.Kind == ValueKind.Bytes)
        && value.Kind switch
        {
            ValueKind.Record => value.Items.Length
                == form.Fields.Count(field => value.Items.Any(item => item.Name == field.Name)),
            ValueKind.List => value.Items.All(item => item.Name is ""),
            _ => value.Items.IsEmpty,
        };

    private static string? FindProblem(FieldValue value, FieldForm form)
    {
        return value.Kind switch
        {
            ValueKind.Number or ValueKind.Flag when !IsWithin(value.Number) =>
                $"is {value.Number}; it must be {form.Min} to {form.Max}",
            ValueKind.Number or ValueKind.Flag when form.IsWhole && value.Number % 1 != 0 => "must be a whole number",
            ValueKind.Text => Length(value.Text.Length, "characters"),
            ValueKind.Bytes => Length(value.Data.Length, "bytes"),
            ValueKind.List => Length(value.Items.Length, "entries"),
            ValueKind.Choice when !form.Options.Contains(value.Text) =>
                $"must be one of {string.Join(", ", form.Options)}",
            ValueKind.Grid => Grid(value.Text.Split('\n'), string.Concat(form.Options.Select(tile => tile[0]))),
            _ => null,
        };

        bool IsWithin(double number) => number >= form.Min && number <= form.Max;

        string? Length(int length, string unit) =>
            IsWithin(length) ? null : $"has {length} {unit}; it must have {form.Min} to {form.Max}";

        string? Grid(string[] rows, string palette) =>
            rows.Any(row => row.Length != rows[0].Length) ? "has rows of different lengths"
            : rows.Any(row => row.AsSpan().ContainsAnyExcept(palette)) ? "has a tile that is not in the palette"
            : form.Max > 0 ? Length(rows[0].Length, "columns") ?? Length(rows.Length, "rows")
            : (rows[0].Length, rows.Length) == (form.Width, form.Height) ? null
            : $"has {rows[0].Length} by {rows.Length} tiles; it must have {form.Width} by {form.Height}";
    }
}
