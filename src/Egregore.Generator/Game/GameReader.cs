using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>
/// Reads the class of a game or system into a <see cref="GameModel"/>. Each kind of declaration has its own reader. An
/// invalid declaration is reported and left out, so that the rest still compiles.
/// </summary>
internal static class GameReader
{
    /// <summary>
    /// Returns the valid declarations, or null if the class cannot be extended at all, and the errors.
    /// </summary>
    public static (GameModel? Game, ValueList<GameError> Errors) Read(INamedTypeSymbol game)
    {
        var context = new DeclarationContext(game);
        var model = ReadClass(context) is { } heads ? ReadMembers(context, heads) : null;
        return (model, new(context.Errors));
    }

    /// <summary>
    /// A system without tables, reducers and queries needs no generated code, and need not be partial.
    /// </summary>
    public static bool IsSystemWithDeclarations(INamedTypeSymbol type) =>
        IsSystem(type)
        && (
            Find(type, "RemovedTable") is not null
            || type.GetMembers()
                .Any(member =>
                    DeclaringAttributes.Any(attribute => Find(member, attribute) is not null)
                    || ManagedFields.HandlerAttributeOf(member) is not null
                    || RoomReader.IsOnlyForGames(member)
                )
        );

    /// <summary>Checks the class itself. Returns <see cref="GameModel.Heads"/>, or null.</summary>
    private static ValueList<string>? ReadClass(DeclarationContext context)
    {
        var game = context.Game;
        for (var type = game; type is not null; type = type.ContainingType)
        {
            if (!IsPartial(type))
            {
                context.Fail(
                    GameErrorKind.NotPartial,
                    type,
                    $"the build adds code to {type.Name}: write 'partial class {type.Name}'"
                );
                return null;
            }
        }
        var isSystem = IsSystem(game);
        var canBeCreated =
            !game.IsGenericType
            && game.InstanceConstructors.Any(constructor =>
                constructor.Parameters.IsEmpty && constructor.DeclaredAccessibility == Accessibility.Public
            );
        if (!isSystem && !canBeCreated)
        {
            context.Fail(
                GameErrorKind.Constructor,
                game,
                $"the server creates the game with 'new {game.Name}()': give it a public constructor without parameters"
            );
        }
        if (!isSystem && game.IsGenericType)
        {
            return null;
        }
        if (IsGame(game.BaseType))
        {
            context.Fail(
                GameErrorKind.OutsideOfGame,
                game,
                $"{game.Name} would lack the tables of {game.BaseType!.Name}: derive it from Game itself"
            );
        }
        return new(HeadsOf(game));
    }

    /// <summary>A class's declaration, as in <c>partial class CoinRush</c>, after those around it.</summary>
    public static List<string> HeadsOf(INamedTypeSymbol? type) =>
        type is null
            ? []
            : [.. HeadsOf(type.ContainingType), $"partial {KindOf(type)} {type.ToDisplayString(Minimal)}"];

    private static GameModel ReadMembers(DeclarationContext context, ValueList<string> heads)
    {
        var game = context.Game;
        var (tables, effects) = (new TableReader(context), new EffectReader(context));
        var reducers = new ReducerReader(context, effects);
        List<EventModel> events = [];
        foreach (var member in game.GetMembers())
        {
            if (TableReader.GeneratedMembers.Contains(member.Name))
            {
                context.Fail(
                    GameErrorKind.DuplicateName,
                    member,
                    $"the build adds {member.Name} to the class: choose another name"
                );
            }

            switch (member)
            {
                case INamedTypeSymbol record when Find(record, "Table") is { } attribute:
                    tables.Read(record, attribute);
                    break;
                case INamedTypeSymbol record when Find(record, "Event") is { } attribute:
                    if (ReadEvent(context, record, attribute) is { } declared)
                    {
                        events.Add(declared);
                    }

                    break;
                case IMethodSymbol method when Find(method, "Effect") is { } attribute:
                    effects.ReadEffect(method, attribute);
                    break;
                case IMethodSymbol method when Find(method, "Reducer") is { } attribute:
                    reducers.ReadReducer(method, attribute);
                    break;
                case IMethodSymbol method when Find(method, "Query") is not null:
                    reducers.ReadQuery(method);
                    break;
            }
        }

        // These refer to tables and events, so they come after them.
        VisibilityReader.AssignMethods(context, tables.Tables);
        StepReader.CheckMethods(context);
        ManagedFields.AssignHandlers(context, tables.Tables);
        var migrations = MigrationReader.Read(context);
        var room = new RoomReader(context);
        var roomStatements = room.Read();
        var properties = game.GetMembers().OfType<IPropertySymbol>().Where(one => Find(one, "Data") is not null);
        var data = new ValueList<QueryModel>(
            properties.Select(one => Data.DataFiles.Read(context, one)).OfType<QueryModel>()
        );
        var schema = context.FinishSchema();
        return new GameModel(
            game.ContainingNamespace.IsGlobalNamespace
                ? ""
                : game.ContainingNamespace.ToDisplayString().Replace("@", ""),
            heads,
            game.ToDisplayString(),
            schema,
            context.Types,
            new(tables.Tables),
            new(reducers.Reducers),
            new(reducers.Queries)
        )
        {
            IsSystem = IsSystem(game),
            Room = roomStatements,
            Records = new(room.Records),
            Migrations = migrations,
            Data = data,
            Events = new(events),
            Effects = new(effects.Effects),
            RemovedTables = new(Names(game, "RemovedTable").Select(GameNames.Snake)),
            Scheduled = new(ScheduledReducers.Of(game)),
        };
    }

    private static EventModel? ReadEvent(DeclarationContext context, INamedTypeSymbol record, AttributeData attribute)
    {
        if (FieldsOf(record) is not { } fields)
        {
            context.Fail(GameErrorKind.NoRecord, record, $"declare the event as 'partial record {record.Name}(...);'");
            return null;
        }

        context.CheckMembers(record, fields, "sent");
        if (context.TryReserve(record.Name, record, "event"))
        {
            context.AddRecord(record, fields);
        }

        var isHeldBack = Argument(attribute, "Confirmed") is true;
        return new EventModel(record.Name, TypeNames.CSharp(record), GameNames.Snake(record.Name), isHeldBack);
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
}
