using Egregore.Generator.Schema;
using Microsoft.CodeAnalysis;

namespace Egregore.Generator.Game;

/// <summary>What a game's class declares; equal by value, without source locations.</summary>
/// <param name="Namespace">The class's namespace, or empty.</param>
/// <param name="Heads">The class's declaration, as in <c>partial class CoinRush</c>, after those of its containing
/// types.</param>
/// <param name="FullName">The class's name with its namespace.</param>
/// <param name="Schema">Its rows and arguments as a FlatBuffers schema.</param>
/// <param name="Types">The C# types of the schema's declarations.</param>
/// <param name="Tables">Its tables; those with an error are not in the schema.</param>
/// <param name="Reducers">Its reducers. They are left out if the schema has an error.</param>
/// <param name="Queries">Its queries. They are left out if the schema has an error.</param>
internal sealed record GameModel(
    string Namespace,
    ValueList<string> Heads,
    string FullName,
    string Schema,
    ValueList<TypeModel> Types,
    ValueList<TableModel> Tables,
    ValueList<ReducerModel> Reducers,
    ValueList<QueryModel> Queries
)
{
    /// <summary>Whether it is a system, which may inherit tables and reducers.</summary>
    public bool IsSystem { get; init; }

    /// <summary>Its events; those with an error are not in the schema.</summary>
    public ValueList<EventModel> Events { get; init; } = new([]);

    /// <summary>The statements that register a room's options and listing.</summary>
    public ValueList<string> Room { get; init; } = new([]);

    /// <summary>The records of the room's options and listing, unless these are tables or events.</summary>
    public ValueList<RecordModel> Records { get; init; } = new([]);

    /// <summary>Its data files that pages get, as queries without arguments.</summary>
    public ValueList<QueryModel> Data { get; init; } = new([]);

    /// <summary>Its effects. They are left out if the schema has an error.</summary>
    public ValueList<EffectModel> Effects { get; init; } = new([]);

    /// <summary>Its methods that convert stored rows.</summary>
    public ValueList<MigrationModel> Migrations { get; init; } = new([]);

    /// <summary>The registered names of tables that the game declares as removed.</summary>
    public ValueList<string> RemovedTables { get; init; } = new([]);

    /// <summary>See <see cref="ScheduledReducers.Of"/>.</summary>
    public ValueList<string> Scheduled { get; init; } = new([]);
}

/// <param name="Name">Its name in the schema.</param>
/// <param name="CSharp">Its full name in generated code.</param>
/// <param name="Members">In the order of the schema's fields, or of an enum's values.</param>
internal sealed record TypeModel(string Name, string CSharp, ValueList<MemberModel> Members)
{
    /// <summary>Whether it is an enum with <c>[Flags]</c>.</summary>
    public bool IsFlags { get; init; }

    /// <summary>For a struct or a nested table: how its values are created.</summary>
    public DeclaredForm? Form { get; init; }
}

/// <param name="Record">The record's name, in C# and in the schema.</param>
/// <param name="CSharp">The record as written in generated code.</param>
/// <param name="Property">The game's property that opens the table.</param>
/// <param name="Name">Its registered name, in snake case.</param>
/// <param name="Key">The key field; empty if there are several.</param>
/// <param name="KeyType">Its type.</param>
/// <param name="Cell">The member that holds a row's cell; empty if there is none.</param>
/// <param name="IsPrivate">Whether no player sees it.</param>
/// <param name="Indexes">Its secondary indexes.</param>
internal sealed record TableModel(
    string Record,
    string CSharp,
    string Property,
    string Name,
    string Key,
    string KeyType,
    string Cell,
    bool IsPrivate,
    ValueList<IndexModel> Indexes
)
{
    /// <summary>The record's access modifier, which the generated properties share.</summary>
    public string Access { get; init; } = "private";

    /// <summary>Whether players may see rows that were stored while the table was private.</summary>
    public bool WasPrivate { get; init; }

    /// <summary>The C# expression for the owner of <c>row</c>; empty if rows have no owner.</summary>
    public string Owner { get; init; } = "";

    /// <summary>The name of its visibility method; empty if it has none.</summary>
    public string Visibility { get; init; } = "";

    /// <summary>The calls on its definition that say who gets which rows and fields, apart from its owner.</summary>
    public string Replication { get; init; } = "";

    /// <summary>The member of <c>Egregore.Scope</c>; empty for a room's table.</summary>
    public string Scope { get; init; } = "";

    /// <summary>Its ranked fields.</summary>
    public ValueList<RankingModel> Rankings { get; init; } = new([]);

    /// <summary>The version of its rows.</summary>
    public int Version { get; init; } = 1;

    /// <summary>Its previous registered names.</summary>
    public ValueList<string> EarlierNames { get; init; } = new([]);

    /// <summary>The arguments of <c>WorldBuilder.Table</c> that select and encode a key, as code.</summary>
    public string KeyCode { get; init; } = "";

    /// <summary>Whether indexing, comparing or encoding a row runs the game's own code.</summary>
    public bool HasCustomCode { get; init; }

    /// <summary>Whether its key is automatic.</summary>
    public bool HasAutoKey { get; init; }

    /// <summary>The name of the first field that holds a player; null if there is none.</summary>
    public string? FirstPlayer { get; init; }

    /// <summary>Whether its rows are stored.</summary>
    public bool IsDurable { get; init; }

    /// <summary>The arguments of <c>TableDefinition.Smooth</c> as code; empty if no field is smoothed.</summary>
    public string Smoothing { get; init; } = "";

    /// <summary>Its managed field, and the class that manages it; null if it has none.</summary>
    public (string Field, string Manager)? Managed { get; init; }

    /// <summary>The name of that field's handler; empty if it has none.</summary>
    public string Handler { get; init; } = "";
}

/// <param name="Record">The record's name, in C# and in the schema.</param>
/// <param name="CSharp">The record as written in generated code.</param>
/// <param name="Name">Its registered name, in snake case.</param>
/// <param name="IsHeldBack">Whether a rollback client plays it only once its tick is confirmed.</param>
internal sealed record EventModel(string Record, string CSharp, string Name, bool IsHeldBack);

/// <param name="Record">The record's name, in C# and in the schema.</param>
/// <param name="CSharp">The record as written in generated code.</param>
internal sealed record RecordModel(string Record, string CSharp);

/// <param name="Name">Its registered name, in snake case.</param>
/// <param name="Member">The field or computed property.</param>
/// <param name="Type">Its type.</param>
/// <param name="Codec">Code for its <c>KeyCodec</c>.</param>
internal sealed record IndexModel(string Name, string Member, string Type, string Codec);

/// <param name="Name">Its registered name, in snake case.</param>
/// <param name="Member">The field or computed property.</param>
/// <param name="IsAscending">Whether the lowest score is the best.</param>
/// <param name="Per">The member whose values each have their own ranking; empty if there is none.</param>
/// <param name="PerType">Its type.</param>
/// <param name="IsPublic">Whether players may watch it.</param>
internal sealed record RankingModel(
    string Name,
    string Member,
    bool IsAscending,
    string Per,
    string PerType,
    bool IsPublic
);

/// <param name="Method">The game's method.</param>
/// <param name="Name">Its registered name, in snake case.</param>
/// <param name="Arguments">The name of its arguments' table.</param>
/// <param name="IsPredicted">Whether clients predict it.</param>
/// <param name="IsInternal">Whether players may not call it.</param>
/// <param name="IsPublic">Whether its call method can be public, which requires public parameter types.</param>
/// <param name="Parameters">The parameters after the context.</param>
/// <param name="Checks">See <see cref="ArgumentChecks.Of"/>.</param>
internal sealed record ReducerModel(
    string Method,
    string Name,
    string Arguments,
    bool IsPredicted,
    bool IsInternal,
    bool IsPublic,
    ValueList<ParameterModel> Parameters,
    string Checks
)
{
    /// <summary>The period of a loop, in milliseconds; 0 for other reducers.</summary>
    public int EveryMs { get; init; }

    /// <summary>The call that sets its <c>BytesMax</c>, as code; empty for the default.</summary>
    public string Size { get; init; } = "";

    /// <summary>Whether spectators may call it.</summary>
    public bool IsForSpectators { get; init; }

    /// <summary>Whether other services may call it.</summary>
    public bool IsWebhook { get; init; }

    /// <summary>The role that a calling player needs; null if there is none.</summary>
    public string? Role { get; init; }

    /// <summary>The table that holds the return value; null for a void reducer.</summary>
    public string? Result { get; init; }

    /// <summary>The return type, as written in code.</summary>
    public string ResultType { get; init; } = "void";
}

/// <param name="Method">The game's method.</param>
/// <param name="Name">Its registered name, in snake case.</param>
/// <param name="Arguments">The name of its arguments' table.</param>
/// <param name="Result">The name of the table that holds its result.</param>
/// <param name="ResultType">The result's type.</param>
/// <param name="Parameters">The method's parameters.</param>
internal sealed record QueryModel(
    string Method,
    string Name,
    string Arguments,
    string Result,
    string ResultType,
    ValueList<ParameterModel> Parameters
);

/// <param name="Name">Its name in generated code.</param>
/// <param name="Type">Its type, with <c>?</c> if it is nullable.</param>
/// <param name="HasDefault">Whether a caller may leave it out.</param>
internal sealed record ParameterModel(string Name, string Type, bool HasDefault)
{
    public static ValueList<ParameterModel> ListOf(IEnumerable<IParameterSymbol> parameters) =>
        new(
            parameters.Select(parameter => new ParameterModel(
                "@" + parameter.Name,
                TypeNames.Annotated(parameter.Type),
                parameter.HasExplicitDefaultValue
            ))
        );
}

/// <param name="Call">The internal reducer that starts it.</param>
/// <param name="Result">The table that holds its result; null if it has none.</param>
/// <param name="ResultType">The result's type, as code writes it.</param>
/// <param name="OnSuccess">The game's method, or null.</param>
/// <param name="OnFailure">The game's method, or null.</param>
/// <param name="Attempts">0 for the server's default.</param>
/// <param name="TimeoutSeconds">0 for the server's default.</param>
internal sealed record EffectModel(
    ReducerModel Call,
    string? Result,
    string ResultType,
    string? OnSuccess,
    string? OnFailure,
    int Attempts,
    int TimeoutSeconds
)
{
    /// <summary>Whether the method is a reducer that takes a task's result, of <see cref="ResultType"/>.</summary>
    public bool IsTask { get; init; }
}

/// <param name="Method">The game's method.</param>
/// <param name="Record">The record of the table whose rows it returns.</param>
/// <param name="From">The version of the rows that it takes.</param>
/// <param name="Arguments">The name of its parameters' table.</param>
/// <param name="Parameters">The method's parameters.</param>
internal sealed record MigrationModel(
    string Method,
    string Record,
    int From,
    string Arguments,
    ValueList<ParameterModel> Parameters
);
