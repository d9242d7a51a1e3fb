using static Egregore.World.Journal.SchemaWording;

namespace Egregore.World.Journal;

/// <summary>
/// Decides whether bytes in one layout mean the same in another, can be converted to it, or must be refused. Bytes are
/// stored by position and by number, so a name has to stay with its position unless a rename is declared. Only the
/// cases of a union are matched by name.
/// </summary>
/// <param name="table">The table or reducer that the steps name.</param>
internal sealed class LayoutComparison(string table)
{
    private readonly List<SchemaStep> _steps = [];

    // Types can contain themselves, so each pair is compared once, and without recursion.
    private readonly HashSet<(string Was, string Now)> _queued = [];
    private readonly Queue<(TypeLayout Old, TypeLayout Now, string Member)> _pending = [];

    /// <summary>The field whose types are being compared.</summary>
    private string _member = "";

    /// <summary>Whether the values go to a migration, which can take a changed enum as a number.</summary>
    private bool IsParameter { get; init; }

    /// <summary>Whether only the verdict matters. Listing all faults of a hostile layout would be costly.</summary>
    private bool IsBrief { get; init; }

    private bool IsDecided => IsBrief && _steps.Count > 0;

    /// <summary>Whether stored keys may contain nested records, and so change with their fields.</summary>
    private bool HasRecordKeys { get; set; }

    public static List<SchemaStep> OfRows(TypeLayout old, TableDefinition table)
    {
        // A table that loads on demand also stores the keys of its indexes.
        var comparison = new LayoutComparison(table.Name) { HasRecordKeys = table.LoadsOnDemand };
        return comparison.Begin(old, table.Layout(), isCall: false).Finish();
    }

    public static List<SchemaStep> OfCalls(string reducer, TypeLayout old, TypeLayout now) =>
        new LayoutComparison(reducer).Begin(old, now, isCall: true).Finish().FindAll(ChangesBytes);

    /// <summary>Whether these steps can be applied, by re-encoding each row.</summary>
    public static bool Widens(List<SchemaStep> steps) =>
        steps.Exists(step => step.Kind == SchemaStepKind.WidenField)
        && !steps.Exists(step => step.Kind == SchemaStepKind.Refuse);

    /// <summary>Whether stored bytes cannot be read as they are after this step.</summary>
    public static bool ChangesBytes(SchemaStep step) => step.Kind is SchemaStepKind.Refuse or SchemaStepKind.WidenField;

    /// <summary>Whether two running versions can read each other's bytes. Either one may be the newer.</summary>
    public static bool CanExchange(TypeLayout one, TypeLayout other)
    {
        return Reads(one, other) || Reads(other, one);

        static bool Reads(TypeLayout old, TypeLayout now) =>
            new LayoutComparison("") { IsBrief = true }
                .Begin(old, now, isCall: false)
                .Finish()
                is [];
    }

    /// <summary>Why a migration's parameter cannot take the values of a stored field; null if it can.</summary>
    public static string? FindReadProblem(TypeLayout old, MemberLayout was, TypeLayout now, MemberLayout parameter)
    {
        var comparison = new LayoutComparison("") { IsParameter = true };
        if (!comparison.CompareValues(old, was, now, parameter))
            return "cannot hold all stored values";
        return comparison.Finish().Find(step => step.Kind == SchemaStepKind.Refuse) is { } refusal
            ? $"has a type that changed; declare a copy of the old one for it ({refusal.Text})"
            : null;
    }

    private LayoutComparison Begin(TypeLayout old, TypeLayout now, bool isCall)
    {
        _queued.Add((old.Name, now.Name));
        CompareRecords(old, now, "", isCall);
        var (was, key) = (old.Members.FindAll(field => field.IsKey), now.Members.FindAll(field => field.IsKey));
        if (was.Count > 0 && key.Count > 0 && !was.Select(Number).SequenceEqual(key.Select(Number)))
        {
            Refuse(
                $"the key was {Text(was)} and is now {Text(key)}, so rows could overwrite each other. Put [Key] back. "
                    + "To find rows by another field, give it an [Index]; for another key, convert the rows"
            );
        }
        HasRecordKeys |= key.Exists(field => now.TypeOf(field)?.Kind == "table");
        return this;

        static string Text(List<MemberLayout> fields) =>
            string.Join(", ", fields.Select(field => $"{Pascal(field.Name)} (id {field.Number})"));
    }

    private List<SchemaStep> Finish()
    {
        while (!IsDecided && _pending.TryDequeue(out var next))
        {
            (var old, var now, _member) = next;
            if (now.IsEnum)
                CompareEnums(old, now);
            else if (now.IsUnion)
                CompareCases(old, now);
            else if (old.IsStruct && now.IsStruct)
                CompareStructs(old, now);
            else
                CompareRecords(old, now, Type(now.Name) + ".", isCall: false);
        }
        // Several fields of one struct may produce the same step.
        return [.. _steps.Distinct()];
    }

    private void CompareRecords(TypeLayout old, TypeLayout now, string prefix, bool isCall)
    {
        if (old.Kind != now.Kind)
            Widen($"{Type(now.Name)} is now stored as a {(now.IsStruct ? "struct" : "record")}");
        else if (HasRecordKeys && prefix.Length > 0 && !old.Live.Select(Number).SequenceEqual(now.Live.Select(Number)))
            Widen($"keys are recomputed, since {Type(now.Name)} has changed");
        foreach (var was in old.Members.TakeWhile(_ => !IsDecided))
        {
            var (name, field) = (_member = prefix + Name(was), now.At(was.Number));
            if (field is { IsGone: true })
            {
                if (!was.IsGone)
                    Add(SchemaStepKind.DeprecateField, prefix + was.Name);
            }
            else if (was.IsGone)
            {
                Refuse($"position {prefix}{was.Number} belongs to a field that was removed earlier: {Retire(was)}");
            }
            else if (field is not null && IsSuccessor(old, was, now, field))
            {
                if (field.Name != was.Name)
                    Add(SchemaStepKind.RenameField, $"{prefix}{was.Name} to {field.Name}");
                if (FindProblem(old, was, now, field) is { } problem)
                    Refuse($"{problem}. Change it back, or {Retire(was)} and add a new field at the end");
            }
            else if (now.Named(was.Name) is { } moved)
            {
                Refuse(
                    $"field {name} moved from position {was.Number} to {moved.Number}, and values are stored by "
                        + $"position. Keep the order ({List(old, Name)}) and add new fields "
                        + "at the end"
                );
            }
            else if (field is null || old.Named(field.Name) is not null)
            {
                Refuse($"field {name} (id {was.Number}) is missing. To remove it, {Retire(was)}");
            }
            else
            {
                Refuse(
                    $"field {Name(field)} is where {name} was, and would get its values. If it is the same field, "
                        + $"{Rename(Name(was), Name(field))}. Otherwise {Retire(was)}, and add {Name(field)} at the end"
                );
            }
        }
        foreach (var field in now.Live.Where(field => !IsDecided && old.At(field.Number) is null))
        {
            if (field.IsRequired || field.Initial.Length > 0 || old.Kind != now.Kind)
                Fill(now, field, prefix + Name(field));
            else if (!IsBrief)
                Add(SchemaStepKind.AddField, $"{prefix}{field.Name}: {Type(now, field)}, {OldRowsGet(now, field)}");
        }

        string Name(MemberLayout field) => isCall ? Camel(field.Name) : Pascal(field.Name);

        // The attribute also lists the fields that were retired before.
        string Retire(MemberLayout field)
        {
            if (now.IsStruct || now.IsTuple)
                return "convert the rows in a [Migration] method";
            var numbers = now.Members.Where(one => one.IsGone).Append(field).Select(one => one.Number).Distinct();
            return $"write [Gone({string.Join(", ", numbers.Order())})] on the {(isCall ? "reducer" : "record")}";
        }
    }

    /// <summary>A tuple cannot declare a rename, so its names may change as long as none of them moves.</summary>
    private static bool IsSuccessor(TypeLayout old, MemberLayout was, TypeLayout now, MemberLayout member) =>
        member.Name == was.Name
        || member.WasNamed(was.Name)
        || (now.IsTuple && now.Named(was.Name) is null && old.Named(member.Name) is null);

    /// <summary>Converts the rows, to store the value of a new field in them.</summary>
    private void Fill(TypeLayout owner, MemberLayout field, string name)
    {
        var computed = field.IsComputed ? name : FindComputed(owner, field, []);
        if (!HasDefault(owner, field, []))
        {
            Refuse($"stored rows have no value for the new field {name}: make it nullable");
        }
        else if (computed is not null)
        {
            Refuse(
                $"{computed} is new, and its value is not a constant in the game's own code, so old rows cannot get "
                    + "it. Give it a constant or no initializer, or convert the rows in a [Migration] method"
            );
        }
        else
        {
            Widen($"{name} is new, {(IsBrief ? "" : OldRowsGet(owner, field))}");
        }
    }

    private static string OldRowsGet(TypeLayout owner, MemberLayout field) =>
        $"and old rows get {StoredRecord.DescribeNew(owner, field)}";

    /// <summary>A member without a constant value, within the record that a new field gets; null if none.</summary>
    private static string? FindComputed(TypeLayout owner, MemberLayout field, HashSet<string> seen)
    {
        if (!field.IsRequired || field.IsVector || owner.TypeOf(field) is not { } type || !seen.Add(type.Name))
            return null;
        return type
            .Live.Select(one =>
                one.IsComputed ? $"{Type(type.Name)}.{Pascal(one.Name)}" : FindComputed(type, one, seen)
            )
            .FirstOrDefault(name => name is not null);
    }

    /// <summary>A union has no default, and neither has a record that must contain a union or itself.</summary>
    private static bool HasDefault(TypeLayout owner, MemberLayout field, Dictionary<string, bool> known)
    {
        if (!field.IsRequired || field.IsVector || owner.TypeOf(field) is not { } type)
            return true;
        if (known.TryAdd(type.Name, false))
            known[type.Name] = !type.IsUnion && type.Live.All(member => HasDefault(type, member, known));
        return known[type.Name];
    }

    private string? FindProblem(TypeLayout old, MemberLayout was, TypeLayout now, MemberLayout field)
    {
        if (old.IsNullable(was) && !now.IsNullable(field))
            return $"field {_member} is no longer nullable, so stored nulls would be lost";
        if (!CompareValues(old, was, now, field))
            return $"field {_member} (id {was.Number}) was {Type(old, was)} and is now {Type(now, field)}";
        // These changes convert the rows anyway, which writes the old default out.
        var isConverted = IsParameter || old.Kind != now.Kind || now.IsNullable(field);
        return isConverted || was.Default == field.Default || old.DefaultOf(was) == now.DefaultOf(field)
            ? null
            : $"the default of {_member} was {Default(was)} and is now {Default(field)}. Default values are not "
                + "stored, so existing values would change";

        static string Default(MemberLayout field) =>
            field.Default.Length > 0 ? field.Default
            : field.Type == "string" ? "\"\""
            : field.Type == "bool" ? "false"
            : "0";
    }

    /// <summary>Whether the new type can hold the old one's values. Declared types are compared later.</summary>
    private bool CompareValues(TypeLayout oldOwner, MemberLayout was, TypeLayout nowOwner, MemberLayout field)
    {
        var (wasNullable, isNullable) = (oldOwner.IsNullable(was), nowOwner.IsNullable(field));
        if ((wasNullable && !isNullable) || was.IsVector != field.IsVector)
            return false;
        if (isNullable && !wasNullable)
            Widen($"{_member} is now nullable");
        var (old, now) = (oldOwner.TypeOf(was), nowOwner.TypeOf(field));
        if (was.IsVector)
        {
            if (old?.Note != now?.Note && (old is { IsWrapper: true } || now is { IsWrapper: true }))
                Widen($"{_member} from {Type(oldOwner, was)} to {Type(nowOwner, field)}");
            // A set would lose the duplicates of a list.
            return (now?.Note != "item" || old?.Note == "item")
                && CompareValues(oldOwner, oldOwner.ElementOf(was), nowOwner, nowOwner.ElementOf(field));
        }
        if (old is null)
            return now is null && CompareNumbers(was.Type, field.Type);
        if (now is null)
            return IsParameter && old.IsEnum && CompareNumbers(old.Note, field.Type);
        if (old.Note == "entry" || now.Note == "entry")
        {
            return old.Note == now.Note
                && old.Members.Zip(now.Members).All(pair => CompareValues(old, pair.First, now, pair.Second));
        }
        if (old.IsEnum != now.IsEnum || old.IsUnion != now.IsUnion)
            return false;
        if (_queued.Add((old.Name, now.Name)))
            _pending.Enqueue((old, now, _member));
        return true;
    }

    private bool CompareNumbers(string was, string type)
    {
        if (!FieldShape.Widens(was, type))
            return was == type;
        Widen($"{_member} from {Type(was)} to {Type(type)}");
        return true;
    }

    private void CompareStructs(TypeLayout old, TypeLayout now)
    {
        var pairs = old.Members.Zip(now.Members, (was, field) => (Was: was, Now: field)).ToArray();
        var renamed = Array.FindAll(pairs, pair => !IsSuccessor(old, pair.Was, now, pair.Now));
        var fits = old.Members.Count == pairs.Length && pairs.All(pair => CompareValues(old, pair.Was, now, pair.Now));
        if (fits && renamed.Length == 0)
        {
            foreach (var field in now.Members.Skip(old.Members.Count).TakeWhile(_ => !IsDecided))
                Fill(now, field, $"{Type(now.Name)}.{Pascal(field.Name)}");
            return;
        }
        var renames = renamed.Select(pair => Rename(Pascal(pair.Was.Name), Pascal(pair.Now.Name)));
        var isRenamed = fits && renamed.All(pair => now.Named(pair.Was.Name) is null);
        Refuse(
            $"struct {Type(now.Name)} was ({Fields(old)}) and is now ({Fields(now)}). A stored struct can only grow at "
                + "its end: change it back, or add a field with a new struct at the end of the record"
                + (isRenamed ? $". If only names changed, {string.Join(", and ", renames)}" : "")
        );

        static string Fields(TypeLayout type) => List(type, field => $"{Type(field.Type)} {Pascal(field.Name)}");
    }

    private void CompareCases(TypeLayout old, TypeLayout now)
    {
        var hasSameNumbers = old.Kind == now.Kind && old.Members.Count == now.Members.Count;
        foreach (var was in old.Members.TakeWhile(_ => !IsDecided))
        {
            var (name, successor) = (_member = Pascal(was.Name), now.CaseFor(old, was));
            hasSameNumbers &= successor?.Number == was.Number;
            if (successor is null || !CompareValues(old, was, now, successor))
            {
                Refuse(
                    $"{Type(now.Name)} no longer has the case {name}, and stored values may still be one. Keep it; if "
                        + $"it has a new name, {Rename(name, "its record")}"
                );
            }
        }
        if (!hasSameNumbers)
            Widen($"{Type(now.Name)} now has the cases {List(now, one => Pascal(one.Name))}");
    }

    private void CompareEnums(TypeLayout old, TypeLayout now)
    {
        var (name, stored) = (Type(now.Name), Type(old.Note));
        if (!CompareNumbers(old.Note, now.Note))
            Refuse($"enum {name} was stored as {stored} and is now {Type(now.Note)}: write 'enum {name} : {stored}'");
        if (old.Kind == "flags" && now.Kind != "flags")
            Refuse($"stored values of enum {name} can be combinations: put [Flags] back");
        foreach (var was in old.Members.TakeWhile(_ => !IsDecided))
        {
            var member = now.At(was.Number);
            if ((member is not null && IsSuccessor(old, was, now, member)) || old.IsCombination(was))
                continue;
            var replacement =
                member is not null && old.Named(member.Name) is null
                    ? $", and give {member.Name} another number; if {member.Name} is its new name, "
                        + Rename(was.Name, member.Name)
                    : "";
            Refuse(
                now.Named(was.Name) is { } moved
                    ? $"{name}.{was.Name} was {was.Number} and is now {moved.Number}, and members are stored by "
                        + $"number. Write '{was.Name} = {was.Number}', and add new members at the end"
                    : $"{name}.{was.Name} is missing, and stored values may still be {was.Number}. Keep "
                        + $"'{was.Name} = {was.Number}'{replacement}"
            );
        }
    }

    private static Int128 Number(MemberLayout field) => field.Number;

    private static string Rename(string was, string now) => $"write [RenamedFrom(\"{was}\")] before {now}";

    private void Widen(string text) => Add(SchemaStepKind.WidenField, text);

    private void Refuse(string text) => Add(SchemaStepKind.Refuse, text);

    private void Add(SchemaStepKind kind, string text)
    {
        var step = new SchemaStep(kind, table, text);
        if (!IsBrief || ChangesBytes(step))
            _steps.Add(step);
    }
}
