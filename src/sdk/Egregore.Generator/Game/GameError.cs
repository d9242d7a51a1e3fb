using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Generator.Game;

/// <summary>
/// What is wrong with a game's declaration; each value is one diagnostic id (docs/guides/game.md lists them).
/// </summary>
internal enum GameErrorKind
{
    /// <summary>EGGAME001: the build cannot add to the class.</summary>
    NotPartial = 1,

    /// <summary>EGGAME002: a table, reducer or query that no game has.</summary>
    OutsideOfGame = 2,

    /// <summary>EGGAME003: a table is a partial record whose parameters are the fields.</summary>
    NoRecord = 3,

    /// <summary>EGGAME004: a row has one key.</summary>
    Key = 4,

    /// <summary>EGGAME005: a type that rows and arguments cannot have.</summary>
    Type = 5,

    /// <summary>EGGAME006: a default that rows and arguments cannot have.</summary>
    Default = 6,

    /// <summary>EGGAME007: a method that cannot be a reducer.</summary>
    Reducer = 7,

    /// <summary>EGGAME008: the first parameter of a reducer is its context.</summary>
    Context = 8,

    /// <summary>EGGAME009: a name that is taken.</summary>
    Taken = 9,

    /// <summary>EGGAME010: a name that a world or a schema cannot have.</summary>
    Name = 10,

    /// <summary>EGGAME011: the server cannot make the game.</summary>
    Constructor = 11,

    /// <summary>EGGAME012: FlatBuffers refuses it.</summary>
    Schema = 12,

    /// <summary>EGGAME013: a method that cannot be a query.</summary>
    Query = 13,

    /// <summary>EGGAME014: a reducer that cannot be a loop.</summary>
    Loop = 14,

    /// <summary>EGGAME015: a field that cannot be interpolated.</summary>
    Smooth = 15,

    /// <summary>EGGAME016: a field that cannot name a row's owner.</summary>
    Owner = 16,

    /// <summary>EGGAME017: a method that cannot decide who sees a row.</summary>
    Visibility = 17,

    /// <summary>EGGAME018: a method that cannot convert stored rows.</summary>
    Migration = 18,

    /// <summary>EGGAME030: a method that cannot be an effect.</summary>
    Effect = 30,

    /// <summary>EGGAME031: a method that cannot take an effect's outcome.</summary>
    EffectCallback = 31,

    /// <summary>EGGAME040: a method that cannot create or describe a room.</summary>
    Room = 40,

    /// <summary>EGGAME073: a table that cannot be shared.</summary>
    Scope = 73,

    /// <summary>EGGAME074: a field that cannot be ranked.</summary>
    Ranked = 74,

    /// <summary>
    /// EGGAME086: a table that cannot have its managed field, or a handler with the wrong form.
    /// </summary>
    ManagedField = 86,
}

/// <summary>An error with its place; equal by value.</summary>
internal sealed record GameError(GameErrorKind Kind, Place Place, string Message);

/// <summary>A place in a file of C#; equal by value, unlike the compiler's.</summary>
internal sealed record Place(string Path, TextSpan Span, LinePositionSpan Lines)
{
    public static Place Of(ISymbol symbol) => Of(symbol.Locations[0]);

    public static Place Of(Location location) =>
        new(location.GetLineSpan().Path, location.SourceSpan, location.GetLineSpan().Span);

    public Location ToLocation() => Location.Create(Path, Span, Lines);
}
