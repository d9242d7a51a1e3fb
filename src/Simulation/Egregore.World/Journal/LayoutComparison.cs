using System.Globalization;
using Egregore.Wire;

namespace Egregore.World.Journal;

/// <summary>
/// Checks that stored bytes of one table, or of one reducer's arguments, mean the same to this version of the game.
/// Bytes are stored by position and by number, so a name has to stay with its position unless a rename is declared.
/// </summary>
internal sealed class LayoutComparison
{
    private readonly List<SchemaStep> _steps = [];
    private readonly HashSet<(string Was, string Now)> _compared = [];
    private readonly string _table;

    /// <summary>Whether a <see cref="RowConverter"/> can read the old layout and write the new one.</summary>
    private readonly Func<bool> _canConvert;

    /// <summary>The field whose types are being compared.</summary>
    private string _member = "";

    private LayoutComparison(string table, TypeLayout old, TypeLayout now) =>
        (_table, _canConvert) = (table, () => RowShape.Of(old) is not null && RowShape.Of(now) is not null);

    /// <summary>Whether these steps can be applied, by re-encoding each row.</summary>
    public static bool Widens(List<SchemaStep> steps) =>
        steps.Exists(step => step.Kind == SchemaStepKind.WidenField)
        && !steps.Exists(step => step.Kind == SchemaStepKind.Refuse);

    /// <summary>Why a migration's parameter cannot take the values of a stored field; null if it can.</summary>
    public static string? FindReadProblem(TypeLayout old, MemberLayout was, TypeLayout now, MemberLayout parameter)
    {
        var comparison = new LayoutComparison("", old, now);
        // A numeric parameter can receive an enum, even if the enum's members have changed.
        var item = was.Type.Trim('[', ']');
        var type =
            old.Types.GetValueOrDefault(item) is { IsEnum: true } stored
            && !now.Types.ContainsKey(parameter.Type.Trim('[', ']'))
                ? was.Type.Replace(item, stored.Note, StringComparison.Ordinal)
                : was.Type;
        if (
            !comparison.CompareTypes(old, type, now, parameter.Type, new SchemaWording(IsCSharp: true))
            || (IsNullable(old, was) && !IsNullable(now, parameter))
        )
        {
            return "cannot hold all stored values";
        }
        return comparison._steps.Find(step => step.Kind == SchemaStepKind.Refuse) is { } refusal
            ? $"has a type that changed; declare a copy of the old one for it ({refusal.Text})"
            : null;
    }

    private static bool IsNullable(TypeLayout owner, MemberLayout field) =>
        field.Default == "null" || (owner.Types.GetValueOrDefault(field.Type)?.Kind == "struct" && !field.IsNeverNull);

    public static List<SchemaStep> Run(string table, TableSchema stored, TableSchema current, bool isCall)
    {
        var (old, now) = (TypeLayout.Of(stored), TypeLayout.Of(current));
        var comparison = new LayoutComparison(table, old, now);
        comparison.CompareTables(old, now, SchemaWording.Of(current.Name) with { IsCall = isCall }, "");
        return comparison._steps;
    }

    private void CompareTables(TypeLayout old, TypeLayout now, SchemaWording words, string prefix)
    {
        foreach (var was in old.Members)
        {
            var name = prefix + words.Name(was.Name);
            var field = now.At(was.Number);
            if (field is { IsGone: true })
            {
                if (!was.IsGone)
                {
                    Add(SchemaStepKind.DeprecateField, prefix + was.Name);
                }
            }
            else if (was.IsGone)
            {
                Refuse($"position {was.Number} belongs to a field that was removed earlier: {words.Retire(now, was)}");
            }
            else if (field is not null && (field.Name == was.Name || field.WasNamed(was.Name)))
            {
                if (field.Name != was.Name)
                {
                    Add(SchemaStepKind.RenameField, $"{prefix}{was.Name} to {field.Name}");
                }
                CompareFields(old, was, now, field, words, name);
            }
            else if (now.Named(was.Name) is { } moved)
            {
                var order = old.Members.Where(other => !other.IsGone).Select(other => words.Name(other.Name));
                Refuse(
                    $"field {name} moved from position {was.Number} to {moved.Number}, and values are stored by "
                        + $"position. Keep the order ({string.Join(", ", order)}) and add new fields at the end"
                );
            }
            else if (field is null || old.Named(field.Name) is not null)
            {
                Refuse($"field {name} (id {was.Number}) is missing. To remove it, {words.Retire(now, was)}");
            }
            else
            {
                Refuse(
                    $"field {words.Name(field.Name)} is where {name} was, and would get its values. If it is the same "
                        + $"field, {words.Rename(words.Name(was.Name), words.Name(field.Name))}. Otherwise "
                        + $"{words.Retire(now, was)}, and add {words.Name(field.Name)} at the end"
                );
            }
        }
        foreach (var field in now.Members.Where(field => !field.IsGone && old.At(field.Number) is null))
        {
            if (field.IsRequired)
            {
                Refuse($"new field {prefix}{field.Name} is required, and stored rows do not have it: make it optional");
            }
            else
            {
                Add(SchemaStepKind.AddField, $"{prefix}{field.Name}: {field.Type}");
            }
        }
        if (
            old.Members.Find(field => field.IsKey) is { } oldKey
            && now.Members.Find(field => field.IsKey) is { } key
            && key.Number != oldKey.Number
        )
        {
            Refuse(
                $"the key was {words.Name(oldKey.Name)} (id {oldKey.Number}) and is now {words.Name(key.Name)} (id "
                    + $"{key.Number}), so rows could overwrite each other. Put [Key] back. To find rows by another "
                    + "field, give it an [Index]; for another key, convert the rows"
            );
        }
    }

    private void CompareFields(
        TypeLayout old,
        MemberLayout was,
        TypeLayout now,
        MemberLayout field,
        SchemaWording words,
        string name
    )
    {
        var replace = $"or {words.Retire(now, was)} and add a new field at the end";
        var wasOptional = was.Default == "null";
        _member = name;
        if (!CompareTypes(old, was.Type, now, field.Type, words))
        {
            Refuse(
                $"field {name} (id {was.Number}) was {words.Type(was.Type)} and is now {words.Type(field.Type)}. "
                    + $"Change it back, {replace}"
            );
        }
        else if (!IsNullable(old, was) && IsNullable(now, field) && _canConvert())
        {
            Add(SchemaStepKind.WidenField, $"{name} is now nullable");
        }
        else if (wasOptional != (field.Default == "null"))
        {
            Refuse(
                $"field {name} {(wasOptional ? "is no longer nullable" : "is now nullable")}, so stored nulls and "
                    + $"default values would be confused. Change it back, {replace}"
            );
        }
        else if (field.IsNeverNull && !was.IsNeverNull && old.Types.Count > 0 && SchemaWording.Of(old.Name).IsCSharp)
        {
            Refuse(
                $"field {name} is no longer nullable, so stored nulls would become zeros. Change it back, {replace}"
            );
        }
        else if (!IsSameDefault(old, was, now, field))
        {
            Refuse(
                $"the default of {name} was {Default(was)} and is now {Default(field)}. Default values are not stored, "
                    + $"so existing values would change. Change it back, {replace}"
            );
        }
        else if (field.IsRequired && !was.IsRequired)
        {
            Refuse($"field {name} is now required, and stored rows may not have it: make it optional");
        }

        static string Default(MemberLayout field) =>
            field.Default.Length > 0 ? field.Default
            : field.Type == "string" ? "\"\""
            : field.Type == "bool" ? "false"
            : "0";
    }

    /// <summary>
    /// Returns false if the types are different. Incompatible changes within one type are added as refusals.
    /// </summary>
    private bool CompareTypes(TypeLayout oldOwner, string was, TypeLayout nowOwner, string type, SchemaWording words)
    {
        if (was[0] == '[' && type[0] == '[')
        {
            return CompareTypes(oldOwner, was[1..^1], nowOwner, type[1..^1], words);
        }
        if (!oldOwner.Types.TryGetValue(was, out var old) || !nowOwner.Types.TryGetValue(type, out var now))
        {
            return SchemaWording.WithoutNamespace(was) == SchemaWording.WithoutNamespace(type)
                || TryWiden(was, type, words);
        }
        if (old.Kind != now.Kind && !(old.IsEnum && now.IsEnum))
        {
            return false;
        }
        if (!_compared.Add((was, type)))
        {
            return true;
        }
        words = words with { IsCall = false };
        switch (now.Kind)
        {
            case "table":
                CompareTables(old, now, words, words.Type(type) + ".");
                break;
            case "struct":
                CompareStructs(old, now, words);
                break;
            default:
                CompareMembers(old, now, words);
                break;
        }
        return true;
    }

    private bool TryWiden(string was, string type, SchemaWording words)
    {
        if (!FieldShape.Widens(was, type) || !_canConvert())
        {
            return false;
        }
        var step = new SchemaStep(
            SchemaStepKind.WidenField,
            _table,
            $"{_member} from {words.Type(was)} to {words.Type(type)}"
        );
        // Several fields of one struct may produce the same widening step.
        if (!_steps.Contains(step))
        {
            _steps.Add(step);
        }
        return true;
    }

    private void CompareStructs(TypeLayout old, TypeLayout now, SchemaWording words)
    {
        var pairs = old.Members.Zip(now.Members, (was, field) => (Was: was, Now: field)).ToArray();
        var renamed = Array.FindAll(pairs, pair => pair.Was.Name != pair.Now.Name && !pair.Now.WasNamed(pair.Was.Name));
        var added = now.Members.Skip(old.Members.Count).Select(field => words.Name(field.Name)).ToArray();
        var hasSameBytes =
            (old.Members.Count == now.Members.Count || (added.Length > 0 && _canConvert()))
            && pairs.All(pair => CompareTypes(old, pair.Was.Type, now, pair.Now.Type, words));
        if (hasSameBytes && renamed.Length == 0)
        {
            if (added.Length > 0)
                Add(SchemaStepKind.WidenField, $"{words.Type(now.Name)} gets {string.Join(", ", added)}, as zeros");
            return;
        }
        var renames = renamed.Select(pair => words.Rename(words.Name(pair.Was.Name), words.Name(pair.Now.Name)));
        Refuse(
            $"struct {words.Type(now.Name)} was ({Fields(old)}) and is now ({Fields(now)}). A stored struct can "
                + "only grow at its end: change it back, or add a field with a new struct at the end of the record"
                + (
                    hasSameBytes && renamed.All(pair => now.Named(pair.Was.Name) is null)
                        ? $". If only names changed, {string.Join(", and ", renames)}"
                        : ""
                )
        );

        string Fields(TypeLayout type) =>
            string.Join(", ", type.Members.Select(field => $"{words.Type(field.Type)} {words.Name(field.Name)}"));
    }

    /// <summary>Compares the members of an enum or a union.</summary>
    private void CompareMembers(TypeLayout old, TypeLayout now, SchemaWording words)
    {
        var name = words.Type(now.Name);
        if (old.Note != now.Note && !TryWiden(old.Note, now.Note, words))
        {
            Refuse(
                $"enum {name} was stored as {words.Type(old.Note)} and is now {words.Type(now.Note)}: write "
                    + $"'enum {name} : {words.Type(old.Note)}'"
            );
        }
        if (old.Kind == "flags" && now.Kind != "flags")
        {
            Refuse(
                $"stored values of enum {name} can be combinations: put {(words.IsCSharp ? "[Flags]" : "(bit_flags)")} "
                    + "back"
            );
        }
        foreach (var was in old.Members.Where(member => !old.IsCombination(member)))
        {
            var member = now.At(was.Number);
            if (member is not null && (member.Name == was.Name || member.WasNamed(was.Name)))
            {
                if (!now.IsEnum && !CompareTypes(old, was.Type, now, member.Type, words))
                {
                    Refuse($"{name}.{was.Name} was {was.Type} and is now {member.Type}: change it back");
                }
            }
            else if (now.Named(was.Name) is { } moved)
            {
                Refuse(
                    $"{name}.{was.Name} was {was.Number} and is now {moved.Number}, and members are stored by number. "
                        + $"Write '{was.Name} = {was.Number}', and add new members at the end"
                );
            }
            else
            {
                Refuse(
                    $"{name}.{was.Name} is missing, and stored values may still be {was.Number}. Keep "
                        + $"'{was.Name} = {was.Number}'"
                        + (
                            words.IsCSharp && member is not null && old.Named(member.Name) is null
                                ? $", and give {member.Name} another number; if {member.Name} is its new name, "
                                    + words.Rename(was.Name, member.Name)
                                : ""
                        )
                );
            }
        }
    }

    private static bool IsSameDefault(TypeLayout old, MemberLayout was, TypeLayout now, MemberLayout field) =>
        was.Default == field.Default || ValueOfDefault(old, was) == ValueOfDefault(now, field);

    /// <summary>
    /// Normalizes a default value, so that <c>16</c>, <c>0x10</c> and <c>16.0</c> are the same default.
    /// </summary>
    public static string ValueOfDefault(TypeLayout owner, MemberLayout field)
    {
        var culture = CultureInfo.InvariantCulture;
        var text = field.Default.TrimStart('+');
        if (owner.Types.GetValueOrDefault(field.Type)?.Named(text[(text.LastIndexOf('.') + 1)..]) is { } member)
        {
            return member.Number.ToString(culture);
        }
        var digits = text.TrimStart('-');
        var sign = text[..^digits.Length];
        return digits switch
        {
            "" or "false" => "0",
            "true" => "1",
            "nan" => "nan",
            "infinity" => sign + "inf",
            ['0', 'x' or 'X', .. var hex] when ulong.TryParse(hex, NumberStyles.HexNumber, culture, out var integer) =>
                sign + integer.ToString(culture),
            _ when ulong.TryParse(digits, culture, out var integer) => sign + integer.ToString(culture),
            _ when double.TryParse(text, culture, out var real) => real.ToString(culture),
            _ => text,
        };
    }

    private void Refuse(string text) => Add(SchemaStepKind.Refuse, text);

    private void Add(SchemaStepKind kind, string text) => _steps.Add(new SchemaStep(kind, _table, text));
}
