using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using static Egregore.Generator.Game.Symbols;

namespace Egregore.Generator.Game;

/// <summary>Reads a room's options, its match rules, and its entry in the room list.</summary>
internal sealed class RoomReader(DeclarationContext context)
{
    /// <summary>The records of the options and the listing, unless they are tables or events.</summary>
    public List<RecordModel> Records { get; } = [];

    /// <summary>Whether it looks like a hook that the engine calls only in the game's class.</summary>
    public static bool IsOnlyForGames(ISymbol member) =>
        member is IMethodSymbol { Name: "OnMatch" } or IMethodSymbol { Name: "OnCreate", Parameters.Length: 2 }
        && TakesContext((IMethodSymbol)member);

    /// <summary>Returns the statements that register them.</summary>
    public ValueList<string> Read()
    {
        var methods = context.Methods.ToArray();
        var creators = methods.Where(method => method.Name == "OnCreate" && IsGame(context.Game)).ToArray();
        var listers = methods.Where(method => Find(method, "RoomListing") is not null).ToArray();
        foreach (var method in methods.Where(method => IsOnlyForGames(method) && !IsGame(context.Game)))
        {
            context.Fail(
                GameErrorKind.Room,
                method,
                $"only the game can have this {method.Name}: move it there, or rename it and call it from the game's"
            );
        }
        if (creators.Length > 1)
        {
            context.Fail(GameErrorKind.Room, creators[1], "a game can have only one OnCreate, with or without options");
        }
        if (listers.Length > 1)
        {
            context.Fail(GameErrorKind.Room, listers[1], $"{listers[0].Name} already describes the room: remove one");
        }
        string?[] statements =
        [
            creators.FirstOrDefault() is { } creator && creator is not { IsOverride: true, Parameters.Length: 1 }
                ? ReadOptions(creator)
                : null,
            listers.Length > 0 ? ReadListing(listers[0]) : null,
            IsGame(context.Game)
                ? ReadMatch([.. methods.Where(method => method.Name == "OnMatch")], creators.FirstOrDefault())
                : null,
            .. methods.Where(method => Find(method, "Bot") is not null).Select(ReadBot),
            .. methods.Where(SeatRuleReader.IsSeatRule).Select(method => SeatRuleReader.Read(context, method)),
        ];
        return new ValueList<string>(statements.OfType<string>());
    }

    private string? ReadBot(IMethodSymbol method, int index)
    {
        var input = method.ReturnType is INamedTypeSymbol { Name: "Nullable", TypeArguments.Length: 1 } nullable
            ? nullable.TypeArguments[0]
            : method.ReturnType;
        var isValid =
            method is { Arity: 0, ReturnsVoid: false, Parameters.Length: 2 }
            && TakesContext(method)
            && method.Parameters[1].Type.ToDisplayString() == PlayerType
            && method.Parameters.All(parameter => parameter.RefKind == RefKind.None)
            && input.IsUnmanagedType
            && Find(method, "Reducer") is null;
        if (isValid && index == 0)
        {
            return $"world.Bot<{TypeNames.CSharp(input)}>((ctx, seat) => @{method.Name}(ctx, seat));";
        }
        var advice = isValid
            ? $"a game has one [Bot] method: remove the attribute, and call {method.Name} from the other one"
            : $"declare it as '[Bot] TInput {method.Name}(ReducerContext ctx, PeerId seat)', with the motion's input";
        context.Fail(GameErrorKind.Bot, method, advice);
        return null;
    }

    private string? ReadOptions(IMethodSymbol method)
    {
        if (
            method is not { ReturnsVoid: true, IsAsync: false, Arity: 0, Parameters.Length: 2 }
            || !TakesContext(method)
            || HasRefParameters(method)
            || Find(method, "Reducer") is not null
        )
        {
            context.Fail(
                GameErrorKind.Room,
                method,
                "declare it without [Reducer], as 'protected override void OnCreate(ReducerContext ctx)', or with a "
                    + "record of options as 'private void OnCreate(ReducerContext ctx, Rules rules)'"
            );
            return null;
        }
        if (DeclareRecord(method.Parameters[1].Type, method) is not { } fields)
        {
            return null;
        }
        // A room can be created without options, and only these types have no default.
        foreach (
            var field in fields.Where(one => !TypeGraph.Unwrap(one.Type).IsNullable && !RecordShape.IsFixed(one.Type))
        )
        {
            if (field.Type.IsAbstract || RecordShape.Of(field.Type) is not null)
            {
                context.Fail(
                    GameErrorKind.Room,
                    field,
                    $"a room's options may be left out: make {field.Name} nullable"
                );
            }
        }
        var checks = ArgumentChecks.Of(context.Graph, fields, name => "@" + name);
        return $"RegisterOptions<{TypeNames.CSharp(NotNull(method.Parameters[1].Type))}>(world, OnCreate"
            + $"{(checks.Length == 0 ? "" : $", static args => {{ {checks}return null; }}")});";
    }

    private string? ReadMatch(IMethodSymbol[] methods, IMethodSymbol? creator)
    {
        if (methods.All(one => one is { IsOverride: true, Parameters.Length: 1 }))
        {
            return null;
        }
        var method = methods[methods.Length - 1];
        if (
            methods.Length == 1
            && method is { Arity: 0, Parameters.Length: 2 }
            && !HasRefParameters(method)
            && TakesContext(method)
            && method.ReturnType.ToDisplayString() == "Egregore.MatchRules"
            && creator is { Parameters.Length: 2 }
            && SymbolEqualityComparer.Default.Equals(method.Parameters[1].Type, creator.Parameters[1].Type)
            && Find(method, "Reducer") is null
        )
        {
            return $"RegisterMatch<{TypeNames.CSharp(NotNull(method.Parameters[1].Type))}>(OnMatch);";
        }
        context.Fail(
            GameErrorKind.Room,
            method,
            "declare it once and without [Reducer], as 'protected override MatchRules OnMatch(ReducerContext ctx)', "
                + "or with the record that OnCreate takes as "
                + "'private MatchRules OnMatch(ReducerContext ctx, Rules rules)'"
        );
        return null;
    }

    private string? ReadListing(IMethodSymbol method)
    {
        if (method is not { Arity: 0, Parameters.Length: 0, ReturnsVoid: false } || !IsGame(context.Game))
        {
            context.Fail(
                GameErrorKind.Room,
                method,
                $"declare it in the game as 'Lobby? {method.Name}()', with your record"
            );
            return null;
        }
        return DeclareRecord(method.ReturnType, method) is null
            ? null
            : $"RegisterListing<{TypeNames.CSharp(NotNull(method.ReturnType))}>(@{method.Name});";
    }

    private static ITypeSymbol NotNull(ITypeSymbol type) =>
        type.WithNullableAnnotation(NullableAnnotation.NotAnnotated);

    /// <summary>Adds a record to the schema, unless it is a table or an event. Returns its fields, or null.</summary>
    private ImmutableArray<IParameterSymbol>? DeclareRecord(ITypeSymbol type, IMethodSymbol user)
    {
        if (
            NotNull(type) is not INamedTypeSymbol record
            || !SymbolEqualityComparer.Default.Equals(record.ContainingType, context.Game)
            || FieldsOf(record) is not { } fields
        )
        {
            context.Fail(
                GameErrorKind.Room,
                user,
                $"declare {type.Name} in {context.Game.Name} as 'partial record {type.Name}(...);'"
            );
            return null;
        }
        var isDeclared =
            Find(record, "Table") is not null
            || Find(record, "Event") is not null
            || Records.Exists(known => known.Record == record.Name);
        if (!isDeclared)
        {
            context.CheckMembers(record, fields, "sent");
            context.AddRecord(record, fields);
            Records.Add(new RecordModel(record.Name, TypeNames.CSharp(record)));
        }
        return fields;
    }
}
