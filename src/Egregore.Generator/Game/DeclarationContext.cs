using System.Collections.Immutable;
using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>What the readers of one game or module build together: its schema, its names and its errors.</summary>
internal sealed class DeclarationContext
{
    private readonly GameTypes _types;
    private readonly GameSchemaText _tables = new();
    private readonly HashSet<string> _names = [];

    public DeclarationContext(INamedTypeSymbol game)
    {
        Game = game;
        _types = new GameTypes(game, Errors);
    }

    public TypeGraph Graph => _types.Graph;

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
        if (Describe(record.Name, record, [.. fields.Select(Part.Of)], out var members) is { } schema && isValid)
        {
            _tables.Add(schema);
            var marked = members.Select((member, i) => member with { IsKey = Find(fields[i], "Key") is not null });
            _types.Types.Add(new TypeModel(record.Name, TypeNames.CSharp(record), new(marked)));
        }
    }

    /// <summary>
    /// Adds the tables of a method's arguments and, if it has one, its result. Returns false after an error.
    /// </summary>
    public bool TryAddCall(IMethodSymbol method, IEnumerable<IParameterSymbol> parameters, ITypeSymbol? result) =>
        TryAddCallType(method, GameNames.ArgumentsSuffix, [.. parameters.Select(Part.Of)])
        && (result is null || TryAddResult(method, result));

    /// <summary>Adds the table that holds the value of a method or property. Returns false after an error.</summary>
    public bool TryAddResult(ISymbol member, ITypeSymbol type) =>
        TryAddCallType(member, GameNames.ResultSuffix, [new Part("Value", type, member)]);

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
    private GameSchemaText? Describe(string table, ISymbol owner, Part[] parts, out List<MemberModel> members)
    {
        var text = new GameSchemaText();
        var errorsBefore = Errors.Count;
        _types.TryReserve(table, owner, SourceLocation.Of(owner));
        // A method's [Gone] concerns its parameters only.
        var retiring = table == owner.Name + GameNames.ResultSuffix ? null : owner;
        members = _types.WriteTable(text, table, retiring, parts, SourceLocation.Of(owner));
        // A query runs on a client, which has no private values.
        foreach (var part in Find(owner, "Query") is null ? parts : [])
        {
            var inner = Graph.Within(part.Type).SelectMany(type => RecordShape.Of(type)?.Parts ?? []);
            if (inner.FirstOrDefault(one => Find(one.Symbol, "Private") is not null) is { } secret)
            {
                var name = $"{secret.Symbol.ContainingType.Name}.{secret.Name}";
                Fail(
                    GameErrorKind.Replication,
                    part.Symbol,
                    $"this would reveal {name}: use a record without that field"
                );
            }
        }
        return Errors.Count == errorsBefore ? text : null;
    }

    public void Fail(GameErrorKind kind, ISymbol symbol, string message) =>
        Errors.Add(new GameError(kind, SourceLocation.Of(symbol), message));

    /// <summary>Reports the members that hold data but are not parameters of the record.</summary>
    public void CheckMembers(INamedTypeSymbol record, ImmutableArray<IParameterSymbol> fields, string verb)
    {
        var inherited = record.BaseType is { IsRecord: true } parent ? RecordShape.StateOf(parent) : [];
        foreach (var name in inherited.Select(member => member.Name).Except(fields.Select(field => field.Name)))
        {
            Fail(GameErrorKind.NoRecord, record, $"{name} would not be {verb}: make it a parameter of {record.Name}");
        }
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

    private bool TryAddCallType(ISymbol member, string suffix, Part[] parts)
    {
        var name = member.Name + suffix;
        if (Describe(name, member, parts, out var members) is not { } schema)
        {
            return false;
        }
        _tables.Add(schema);
        var properties = members.Select(one => one with { Name = GameNames.Pascal(one.Name) });
        _types.Types.Add(new TypeModel(name, $"{TypeNames.CSharp(Game)}.Calls.{name}", new(properties)));
        return true;
    }
}
