using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>What the readers of one game or module build together: its schema, its names and its errors.</summary>
internal sealed class DeclarationContext
{
    /// <summary>The suffix of the table that holds a method's arguments.</summary>
    public const string Arguments = "Args";

    /// <summary>The suffix of the table that holds a method's return value.</summary>
    public const string Result = "Result";

    private readonly GameTypes _types;
    private readonly GameSchemaText _tables = new();
    private readonly HashSet<string> _names = [];

    public DeclarationContext(INamedTypeSymbol game) => (Game, _types) = (game, new GameTypes(Errors));

    public INamedTypeSymbol Game { get; }

    public IEnumerable<IMethodSymbol> Methods => Game.GetMembers().OfType<IMethodSymbol>();

    public List<GameError> Errors { get; } = [];

    /// <summary>The C# types of the schema's declarations.</summary>
    public ValueList<TypeModel> Types => new(_types.Types);

    /// <summary>Returns the schema's text; empty if FlatBuffers rejects it, which is reported.</summary>
    public string FinishSchema()
    {
        var schema = new GameSchemaText();
        schema.Line(
            $"// The rows of {Game.Name}, and the arguments of its reducers and queries.",
            SourceLocation.Of(Game)
        );
        schema.Line("", SourceLocation.Of(Game));
        schema.Add(_types.Schema);
        schema.Add(_tables);
        if (schema.Check() is not { } error)
        {
            return schema.ToString();
        }

        Errors.Add(error);
        return "";
    }

    /// <summary>
    /// Checks a record's fields, and adds it to the schema if they and the caller's checks have passed.
    /// </summary>
    public void AddRecord(INamedTypeSymbol record, ImmutableArray<IParameterSymbol> fields, bool isValid = true)
    {
        if (Describe(record.Name, record, fields, out var members) is { } schema && isValid)
        {
            _tables.Add(schema);
            _types.Types.Add(new TypeModel(record.Name, GameTypes.CSharp(record), new(members)));
        }
    }

    /// <summary>
    /// Adds the tables of a method's arguments and, if it has one, its result. Returns false after an error.
    /// </summary>
    public bool TryAddCall(IMethodSymbol method, IEnumerable<IParameterSymbol> parameters, ITypeSymbol? result)
    {
        if (
            Describe(method.Name + Arguments, method, parameters, out var members) is not { } schema
            || (result is not null && !TryAddResult(method, schema, result))
        )
        {
            return false;
        }

        _tables.Add(schema);
        AddCallType(
            method.Name + Arguments,
            members.Select(member => member with { Name = GameNames.Pascal(member.Name) })
        );
        return true;
    }

    /// <summary>Reserves the name of a table, reducer or event. Returns false after an error.</summary>
    public bool TryReserve(string member, ISymbol symbol, string kind)
    {
        var name = GameNames.Snake(member);
        if (GameNames.Refusal(member) is { } refusal)
        {
            Fail(GameErrorKind.Name, symbol, refusal);
            return false;
        }
        if (_names.Add(kind + name) && !GameNames.Reserved.Contains(name))
        {
            return true;
        }
        Fail(GameErrorKind.DuplicateName, symbol, $"another {kind} is named {name}: choose another name");
        return false;
    }

    /// <summary>Returns the schema of one table; null after an error.</summary>
    private GameSchemaText? Describe(
        string table,
        ISymbol owner,
        IEnumerable<IParameterSymbol> parameters,
        out List<MemberModel> members
    )
    {
        var text = new GameSchemaText();
        members = [];
        var isGood = _types.TryReserve(table, owner, SourceLocation.Of(owner));
        var retired = new Queue<int>(RetiredNumbersOf(owner));
        var id = 0;
        text.Line($"table {table} {{", SourceLocation.Of(owner));
        foreach (var parameter in parameters)
        {
            SkipRetired();
            id++;
            var field = _types.Field(parameter, out var member);
            isGood &= field is not null;
            text.Line("  " + field, SourceLocation.Of(parameter));
            members.Add(
                member with
                {
                    IsKey = Find(parameter, "Key") is not null,
                    RenamedFrom = RenamedFrom(parameter),
                }
            );
        }
        SkipRetired();
        text.Line("}", SourceLocation.Of(owner));
        text.Line("", SourceLocation.Of(owner));
        if (retired.Count > 0)
        {
            Fail(GameErrorKind.Schema, owner, $"[Gone({retired.Peek()})]: {table} never had a field with this number");
        }
        return isGood && retired.Count == 0 ? text : null;

        void SkipRetired()
        {
            for (; retired.Count > 0 && retired.Peek() == id; id++)
            {
                text.Line($"  gone_{retired.Dequeue()}: ubyte (deprecated);", SourceLocation.Of(owner));
            }
        }
    }

    /// <summary>The numbers of removed fields, in ascending order.</summary>
    private static IEnumerable<int> RetiredNumbersOf(ISymbol owner) =>
        Find(owner, "Gone") is { } retired
            ? retired.ConstructorArguments[0].Values.Select(number => (int)number.Value!).OrderBy(number => number)
            : [];

    public void Fail(GameErrorKind kind, ISymbol symbol, string message) =>
        Errors.Add(new GameError(kind, SourceLocation.Of(symbol), message));

    /// <summary>Reports the members that hold data but are not parameters of the record.</summary>
    public void CheckMembers(INamedTypeSymbol record, ImmutableArray<IParameterSymbol> fields, string verb)
    {
        foreach (var member in record.GetMembers().Where(member => !member.IsStatic && !member.IsImplicitlyDeclared))
        {
            var isStored = member is IPropertySymbol && fields.Any(field => field.Name == member.Name);
            if (!isStored && (member is IFieldSymbol || (member is IPropertySymbol other && IsAutomatic(other))))
            {
                Fail(
                    GameErrorKind.NoRecord,
                    member,
                    $"{member.Name} would not be {verb}: make it a parameter of {record.Name}"
                );
            }
        }
    }

    /// <summary>Declares the table that holds a method's return value; returns false after an error.</summary>
    private bool TryAddResult(IMethodSymbol method, GameSchemaText schema, ITypeSymbol type)
    {
        if (
            !_types.TryReserve(method.Name + Result, method, SourceLocation.Of(method))
            || _types.ResultField(method, type, out var answer) is not { } field
        )
        {
            return false;
        }
        schema.Line($"table {method.Name}{Result} {{", SourceLocation.Of(method));
        schema.Line("  " + field, SourceLocation.Of(method));
        schema.Line("}", SourceLocation.Of(method));
        schema.Line("", SourceLocation.Of(method));
        AddCallType(method.Name + Result, [answer]);
        return true;
    }

    private void AddCallType(string name, IEnumerable<MemberModel> members) =>
        _types.Types.Add(new TypeModel(name, $"{GameTypes.CSharp(Game)}.Calls.{name}", new(members)));
}
