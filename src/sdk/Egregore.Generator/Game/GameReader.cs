using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Egregore.Generator.Game;

/// <summary>Reads what the class of a game or module declares, and what is wrong with it.</summary>
internal sealed partial class GameReader
{
    private const string Arguments = "Args";

    /// <summary>The attributes that declare something in a game or module.</summary>
    public static readonly string[] Declarations =
    [
        "Table",
        "Reducer",
        "Query",
        "Event",
        "Visibility",
        "RoomListing",
        "Effect",
        "Migration",
    ];

    /// <summary>What the build adds to each game.</summary>
    private static readonly string[] Added = ["Calls", "Schema"];

    private readonly INamedTypeSymbol _game;
    private readonly List<GameError> _errors = [];
    private readonly GameTypes _types;
    private readonly GameSchemaText _schema = new();
    private readonly List<TableModel> _tables = [];
    private readonly List<ReducerModel> _reducers = [];
    private readonly List<QueryModel> _queries = [];
    private readonly HashSet<string> _members = [.. Added];
    private readonly HashSet<string> _names = [];

    private GameReader(INamedTypeSymbol game)
    {
        _game = game;
        _types = new GameTypes(_errors);
    }

    /// <summary>Whether a class is a game that the server can make.</summary>
    public static bool IsGame(INamedTypeSymbol? type) => DerivesFrom(type, "Game") && !type!.IsAbstract;

    public static bool IsModule(INamedTypeSymbol? type) => DerivesFrom(type, "Module");

    /// <summary>
    /// A module without tables, reducers and queries needs no generated code, and need not be partial.
    /// </summary>
    public static bool IsModuleWithDeclarations(INamedTypeSymbol type) =>
        IsModule(type)
        && (
            Find(type, "RemovedTable") is not null
            || type.GetMembers().Any(member => Declarations.Any(attribute => Find(member, attribute) is not null))
        );

    public static bool IsGameOrModule(INamedTypeSymbol? type) => DerivesFrom(type, "Game") || IsModule(type);

    private static bool DerivesFrom(INamedTypeSymbol? type, string name) =>
        type?.BaseType is { } parent
        && (
            (parent.Name == name && parent.ContainingNamespace.ToDisplayString() == "Egregore")
            || DerivesFrom(parent, name)
        );

    public static AttributeData? Find(ISymbol symbol, string attribute) =>
        symbol
            .GetAttributes()
            .FirstOrDefault(candidate =>
                candidate.AttributeClass?.ToDisplayString() == $"Egregore.{attribute}Attribute"
            );

    /// <summary>The names in a symbol's <c>[RenamedFrom]</c>, separated by commas.</summary>
    public static string RenamedFrom(ISymbol symbol) => string.Join(",", Names(symbol, "RenamedFrom"));

    private static IEnumerable<string> Names(ISymbol symbol, string attribute) =>
        Find(symbol, attribute) is { ConstructorArguments.Length: 1 } found
        && found.ConstructorArguments[0] is { Kind: TypedConstantKind.Array, IsNull: false } names
            ? names.Values.Select(name => name.Value).OfType<string>()
            : [];

    /// <summary>The game without its errors' parts; null: the build cannot add to the class.</summary>
    public static (GameModel? Game, ValueList<GameError> Errors) Read(INamedTypeSymbol game)
    {
        var reader = new GameReader(game);
        var model = reader.Read();
        return (model, new ValueList<GameError>(reader._errors));
    }

    private GameModel? Read()
    {
        var heads = new List<string>();
        for (var type = _game; type is not null; type = type.ContainingType)
        {
            if (!IsPartial(type))
            {
                Fail(
                    GameErrorKind.NotPartial,
                    type,
                    $"the build adds to {type.Name}: write 'partial class {type.Name}'"
                );
                return null;
            }
            heads.Insert(0, $"partial {KindOf(type)} {type.ToDisplayString(Minimal)}");
        }
        var isModule = IsModule(_game);
        var canBeCreated =
            !_game.IsGenericType
            && _game.InstanceConstructors.Any(constructor =>
                constructor.Parameters.IsEmpty && constructor.DeclaredAccessibility == Accessibility.Public
            );
        if (!isModule && !canBeCreated)
        {
            Fail(
                GameErrorKind.Constructor,
                _game,
                $"the server makes the game with 'new {_game.Name}()': give it a public constructor without parameters"
            );
        }
        if (!isModule && _game.IsGenericType)
        {
            return null;
        }
        if (IsGame(_game.BaseType))
        {
            Fail(
                GameErrorKind.OutsideOfGame,
                _game,
                $"{_game.Name} would lack the tables of {_game.BaseType!.Name}: derive it from Game itself"
            );
        }
        foreach (var member in _game.GetMembers())
        {
            if (Added.Contains(member.Name))
            {
                Fail(GameErrorKind.Taken, member, $"the build adds {member.Name} to the class: choose another name");
            }
            if (member is INamedTypeSymbol record && Find(record, "Table") is { } table)
            {
                ReadTable(record, table);
            }
            else if (member is INamedTypeSymbol declared && Find(declared, "Event") is not null)
            {
                ReadEvent(declared);
            }
            else if (member is IMethodSymbol work && Find(work, "Effect") is { } effect)
            {
                ReadEffect(work, effect);
            }
            else if (member is IMethodSymbol method && Find(method, "Reducer") is { } reducer)
            {
                ReadReducer(method, reducer);
            }
            else if (member is IMethodSymbol question && Find(question, "Query") is not null)
            {
                ReadQuery(question);
            }
        }
        ReadVisibilityMethods();
        ReadRowHandlers();
        ReadMigrations();
        var room = ReadRoom();
        var schema = new GameSchemaText();
        schema.Line($"// The rows of {_game.Name}, and what its reducers and queries take.", Place.Of(_game));
        schema.Line("", Place.Of(_game));
        schema.Add(_types.Schema);
        schema.Add(_schema);
        var error = schema.Check();
        if (error is not null)
        {
            _errors.Add(error);
        }
        return new GameModel(
            _game.ContainingNamespace.IsGlobalNamespace
                ? ""
                : _game.ContainingNamespace.ToDisplayString().Replace("@", ""),
            new ValueList<string>(heads),
            _game.ToDisplayString(),
            error is null ? schema.ToString() : "",
            new ValueList<TypeModel>(_types.Types),
            new ValueList<TableModel>(_tables),
            new ValueList<ReducerModel>(_reducers),
            new ValueList<QueryModel>(_queries)
        )
        {
            IsModule = isModule,
            Room = room,
            Records = new ValueList<RecordModel>(_records),
            Migrations = new ValueList<MigrationModel>(_migrations),
            Events = new ValueList<EventModel>(_events),
            Effects = new ValueList<EffectModel>(_effects),
            RemovedTables = new ValueList<string>(Names(_game, "RemovedTable").Select(GameNames.Snake)),
        };
    }

    private static readonly SymbolDisplayFormat Minimal = new(
        genericsOptions: SymbolDisplayGenericsOptions.IncludeTypeParameters,
        miscellaneousOptions: SymbolDisplayMiscellaneousOptions.EscapeKeywordIdentifiers
    );

    private static string KindOf(INamedTypeSymbol type) =>
        type.TypeKind switch
        {
            TypeKind.Interface => "interface",
            TypeKind.Struct => type.IsRecord ? "record struct" : "struct",
            _ => type.IsRecord ? "record" : "class",
        };

    private static bool IsPartial(INamedTypeSymbol type) =>
        type.DeclaringSyntaxReferences.All(reference =>
            reference.GetSyntax() is TypeDeclarationSyntax declaration
            && declaration.Modifiers.Any(SyntaxKind.PartialKeyword)
        );

    private static object? Argument(AttributeData attribute, string name) =>
        attribute.NamedArguments.FirstOrDefault(argument => argument.Key == name).Value.Value;

    /// <summary>Takes a name in the world; false: it cannot be, and that is an error.</summary>
    private bool TryTake(string member, ISymbol symbol, string what)
    {
        var name = GameNames.Snake(member);
        if (GameNames.Refusal(member) is { } refusal)
        {
            Fail(GameErrorKind.Name, symbol, refusal);
            return false;
        }
        if (_names.Add(what + name) && !GameNames.OfEngine.Contains(name))
        {
            return true;
        }
        Fail(GameErrorKind.Taken, symbol, $"another {what} is named {name}: choose another name");
        return false;
    }

    /// <summary>Writes a table of the schema; null: a field is wrong.</summary>
    private GameSchemaText? Describe(
        string table,
        ISymbol owner,
        IEnumerable<IParameterSymbol> parameters,
        out List<MemberModel> members
    )
    {
        var text = new GameSchemaText();
        members = [];
        var isGood = _types.TryTake(table, owner, Place.Of(owner));
        var gone = new Queue<int>(GoneFrom(owner));
        var id = 0;
        text.Line($"table {table} {{", Place.Of(owner));
        foreach (var parameter in parameters)
        {
            SkipGone();
            id++;
            var field = _types.Field(parameter, out var member);
            isGood &= field is not null;
            text.Line("  " + field, Place.Of(parameter));
            members.Add(
                member with
                {
                    IsKey = Find(parameter, "Key") is not null,
                    RenamedFrom = RenamedFrom(parameter),
                }
            );
        }
        SkipGone();
        text.Line("}", Place.Of(owner));
        text.Line("", Place.Of(owner));
        if (gone.Count > 0)
        {
            Fail(GameErrorKind.Schema, owner, $"[Gone({gone.Peek()})]: {table} never had a field with this number");
        }
        return isGood && gone.Count == 0 ? text : null;

        void SkipGone()
        {
            for (; gone.Count > 0 && gone.Peek() == id; id++)
            {
                text.Line($"  gone_{gone.Dequeue()}: ubyte (deprecated);", Place.Of(owner));
            }
        }
    }

    /// <summary>Numbers of fields that were taken away, rising.</summary>
    private static IEnumerable<int> GoneFrom(ISymbol owner) =>
        Find(owner, "Gone") is { } gone
            ? gone.ConstructorArguments[0].Values.Select(number => (int)number.Value!).OrderBy(number => number)
            : [];

    private void Fail(GameErrorKind kind, ISymbol symbol, string message) =>
        _errors.Add(new GameError(kind, Place.Of(symbol), message));
}
