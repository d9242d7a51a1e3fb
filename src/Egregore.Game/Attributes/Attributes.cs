using System.ComponentModel;

namespace Egregore;

/// <summary>
/// Makes a partial record a table of a game or system: each value is a row. Rows are stored, sent to players and read
/// by reducers through a property that the build adds to the class: <c>Coins</c> for a record <c>Coin</c>.
/// </summary>
/// <remarks>
/// The record's parameters are the row's fields, in order. If the table already has stored rows, add new parameters at
/// the end and give them a default.
/// </remarks>
/// <example><code>[Table] public partial record Tree([Key] int Id, Position At, int Apples);</code></example>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class TableAttribute : Attribute
{
    /// <summary>The property's name. Default null: the record's name in the plural.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// Who shares the rows. Default: each room has its own. Reducers in all rooms read and write an account-scoped or
    /// game-scoped table like any other, in the same transaction as the room's tables.
    /// </summary>
    public Scope Scope { get; init; }

    /// <summary>Whether rows stay on the server and are never sent to clients.</summary>
    public bool Private { get; init; }

    /// <summary>
    /// Whether a player who downloads its data gets its rows of this account-scoped table whole. Otherwise that file
    /// leaves out private tables and fields, and tables with a visibility method but no owner. Default false.
    /// </summary>
    public bool Exported { get; init; }

    /// <summary>
    /// Whether rows are stored in the journal. Default true. If false, they live in memory only: clients receive them
    /// like other rows, but after a restart, or after a room or zone has slept, the table has only the rows that
    /// <c>OnCreate</c> and <c>OnJoin</c> <see cref="ReducerContext.IsRebuild">rebuild</see>.
    /// </summary>
    public bool Durable { get; init; } = true;

    /// <summary>
    /// Confirms that players may see rows that were stored while the table was private, or had an owner or a
    /// visibility method. Without it, the server refuses to start when a table with rows becomes public.
    /// </summary>
    public bool WasPrivate { get; init; }

    /// <summary>
    /// The version of the rows, from 1. Raise it when stored rows need a <see cref="MigrationAttribute">migration
    /// method</see>. The record's fields can then change freely. Default 1.
    /// </summary>
    public int Version { get; init; } = 1;

    /// <summary>
    /// How far rows with a <see cref="CellAttribute">cell</see> are relevant, 1 to 256 units. A player receives all
    /// rows within that distance on both axes, and no point that is 24 units farther. It also bounds a seat's
    /// <see cref="Sight"/>. If it is not set, a seat without a sight has 96, and a sight may reach 256, or 96 in a game
    /// with zones. A game without a motion ignores it, and sends all rows.
    /// </summary>
    public int Range { get; init; } = 96;

    /// <summary>
    /// Whether a client gets each transaction's changes of this table together, even when it cannot keep up. That is
    /// always so unless the table is fast, or has a cell, a nearby player, a smoothed field or a priority. Its rows
    /// otherwise compete for the client's budget, and some may arrive later. Default false.
    /// </summary>
    public bool Atomic { get; init; }

    /// <summary>
    /// Whether updates of its rows travel as datagrams, so that a lost packet delays no later ones. Use it for rows
    /// that change in most ticks, such as a ball. Inserts and deletes are reliable, and a player's call still arrives
    /// whole. A game without a motion ignores it. Default false.
    /// </summary>
    public bool Fast { get; init; }

    /// <summary>
    /// The largest encoded row, up to 1,048,576 bytes. Default 16,384. Each change stores the whole row, so keep fields
    /// that change often in another table.
    /// </summary>
    public int BytesMax { get; init; } = World.WorldLimits.RowBytesMax;
}

/// <summary>
/// Marks the <see cref="PeerId"/> field of a table whose rows describe a player or an NPC, such as its health. Only
/// that player and its viewers receive the row; see <see cref="Game.SightRange"/>. The field may be the key.
/// A table with a <c>[Cell]</c> can have it on its <c>[Controlled]</c> field. Only rows without a seat then go by cell.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class NearbyAttribute : Attribute;

/// <summary>
/// Keeps a field of a table on the server. Clients see 0, false, null or an empty value there, also in predictions, and
/// its changes cost no traffic.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class PrivateAttribute : Attribute;

/// <summary>
/// Confirms that players may see the values that a field had while it was <see cref="PrivateAttribute">private</see>.
/// Without it, the server refuses to start when such a field of a table with rows becomes public.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class WasPrivateAttribute : Attribute;

/// <summary>
/// Quantizes a field of a table: clients get it rounded to a multiple of a step, so small changes cost nothing. A
/// <see cref="SmoothAttribute">smoothed</see> field is sent only when a client's extrapolation would be off by more
/// than one step. The server keeps the exact value.
/// </summary>
/// <remarks>
/// The field is a <c>float</c>, a <c>double</c>, an integer of up to 32 bits, or a struct of these such as
/// <see cref="Position"/>. Clients get at most two billion steps in either direction, and 0 for NaN. A smoothed
/// quaternion is not extrapolated; its error is below four steps in radians.
/// </remarks>
/// <param name="step">Above 0. For a position, it is in units, and is rounded down to a power of two.</param>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class PrecisionAttribute(double step) : Attribute
{
    /// <summary>The distance between two values that clients can tell apart.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public double Step { get; } = step;
}

/// <summary>
/// Marks a numeric field or computed property as a row's weight when a client cannot get all changes at once. A row of
/// weight 4 is sent up to four times as often as others, whose weight is 1. Weights count from 0.1 to 10, so no row
/// waits for ever. Nearer rows also wait less.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class PriorityAttribute : Attribute;

/// <summary>
/// Makes a method of a game or system convert the stored rows of a table's earlier version, as in
/// <c>static Purse? ToCents(PeerId player, int gold)</c>. Its parameters receive the stored fields of the same names.
/// It returns the table's current record, or null to delete the row.
/// </summary>
/// <remarks>
/// Each stored row is converted exactly once, when its world opens. The method also runs in checks that change nothing,
/// so it must be a pure function, and it cannot use tables. If it throws, the world stays as it is, and does not open.
/// Keep the method while any room or backup has that version.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class MigrationAttribute : Attribute
{
    /// <summary>The <see cref="TableAttribute.Version">version</see> of the rows that it takes. Default 1.</summary>
    public int From { get; init; } = 1;
}

/// <summary>
/// Declares the earlier names of a table, a field, a reducer's parameter, a union's case or an enum member. A
/// member's position (or value) must stay the same. Without it, the server refuses to start after a rename, because it
/// cannot tell a rename from a replacement. Keep it while any room or backup has the old name.
/// </summary>
[AttributeUsage(
    AttributeTargets.Class
        | AttributeTargets.Struct
        | AttributeTargets.Parameter
        | AttributeTargets.Property
        | AttributeTargets.Field
)]
public sealed class RenamedFromAttribute(params string[] names) : Attribute
{
    /// <summary>The earlier names, as they were written in C#.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<string> Names { get; } = names;
}

/// <summary>
/// On a game or system: declares tables that were removed on purpose. Their rows stay in the journal, and come back in
/// a version that has the table again. Without it, the server refuses to start when a table with rows is missing.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false, AllowMultiple = true)]
public sealed class RemovedTableAttribute(params string[] names) : Attribute
{
    /// <summary>The names of the tables' properties, such as <c>Coins</c>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<string> Names { get; } = names;
}

/// <summary>Marks a table's primary key. Several fields make a composite key, which is a tuple.</summary>
/// <example><code>[Table] public partial record Tile([Key] int X, [Key] int Y, PeerId Owner);</code></example>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class KeyAttribute : Attribute
{
    /// <summary>
    /// Whether <c>Insert</c> gives a row with the key 0 the next free number, from 1. The key is an <c>int</c>, which
    /// starts at 1 again after its largest value, or a <c>long</c>. A game with zones cannot use it.
    /// </summary>
    /// <remarks>
    /// In a rollback room, keys from simulated code have no order. Each player has its own series, so that a rival's
    /// late input changes no key. A row counts for the player in its first <see cref="PeerId"/> field. Without such a
    /// field, it counts for the player whose input was read last, or else for the sender. Under replication, the same
    /// holds for predicted inserts into a table with a cell, a smoothed field or a seat. They count for the sender.
    /// </remarks>
    public bool Auto { get; init; }
}

/// <summary>
/// Marks the <see cref="PeerId"/> field of a table that names a row's owner. Only that player receives the row, unless
/// a <see cref="VisibilityAttribute">visibility method</see> shows it to others too. The field may be the key.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class OwnerAttribute : Attribute;

/// <summary>
/// Makes a method of a game or system decide which players receive a row of one of its tables, as in
/// <c>bool Sees(PeerId viewer, Hand hand)</c>. A row's <see cref="OwnerAttribute">owner</see> receives it regardless.
/// </summary>
/// <remarks>
/// <para>
/// The method runs on the server. It may read all tables, and cannot write. When the row changes, or a table that the
/// method reads, rows appear and disappear for each player. If it throws, the row is hidden and the error is logged.
/// </para>
/// <para>
/// With <c>int team</c> in place of the viewer, it runs once for each team of the game's <c>TeamOf</c>. Without the
/// row, as in <c>IEnumerable&lt;Unit&gt; Seen(int team)</c>, it returns all visible rows at once. With a
/// <see cref="ReducerContext"/> in front, it can read players' positions and the time, and runs every 100 ms.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class VisibilityAttribute : Attribute;

/// <summary>
/// Makes a method of a game describe its room in the room list, as in <c>Lobby? Describe()</c>. It returns a partial
/// record that is nested in the game and takes at most 1 KiB, or null to keep the room off the list.
/// </summary>
/// <remarks>
/// The method runs on the server, up to four times a second while rows change. It may read all tables, and cannot
/// write. Anybody can read its result. If it throws, the room is not listed and the error is logged.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RoomListingAttribute : Attribute;

/// <summary>
/// Indexes a field or a computed property, so that rows can be found by its value, as in <c>ItemsByOwner(player)</c>.
/// A property that returns a tuple makes a composite index.
/// </summary>
/// <example><code>[Table] public partial record Item([Key] int Id, [Index] PeerId Owner);</code></example>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class IndexAttribute : Attribute;

/// <summary>
/// Makes a numeric field or computed property of an account-scoped or game-scoped table a leaderboard. Reducers read it
/// as <c>RecordsByWins</c>, and pages as <c>world.leaderboard("records.wins")</c>.
/// </summary>
/// <remarks>Scores are compared as <c>double</c>, which is exact up to 2^53.</remarks>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class RankedAttribute : Attribute
{
    /// <summary>
    /// Whether every player can see the score, the key and the player of its entries. If false, only reducers can.
    /// Default true, unless the table is private. You must set it if the table has an owner or a visibility method, or
    /// if the score is a computed property and the table has a private field.
    /// </summary>
    public bool Public { get; init; } = true;

    /// <summary>Whether the lowest score is the best, as for lap times. Default false.</summary>
    public bool Ascending { get; init; }

    /// <summary>
    /// The name of a field, such as a season or a level, whose values each have their own leaderboard. It is an
    /// integer, an enum or a string that is not empty. Default null: there is one leaderboard.
    /// </summary>
    public string? Per { get; init; }
}

/// <summary>
/// Marks the field or computed property that places a row, for interest management: each player receives only the rows
/// within its <see cref="Sight"/> or the table's <see cref="TableAttribute.Range"/>. It is a <see cref="Position"/>,
/// which also enables spatial queries such as <c>Near</c>, or a <see cref="Cell"/> of 16 by 16 units.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class CellAttribute : Attribute;

/// <summary>
/// Marks the number, a field or a computed property, that is a row's radius in units around its
/// <see cref="CellAttribute">position</see>. A player receives the row as soon as its edge is in range, and
/// <c>Touching</c> finds it by its edge. NaN and negative values count as 0.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class RadiusAttribute : Attribute;

/// <summary>
/// Reserves the numbers of fields that were removed from a record or a reducer, so that stored rows and calls stay
/// readable. Fields are numbered from 0, counting both current and removed fields.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Method, Inherited = false)]
public sealed class GoneAttribute(params int[] fields) : Attribute
{
    /// <summary>The numbers of the removed fields.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<int> Fields { get; } = fields;
}

/// <summary>
/// Makes a method of a game or system a reducer: players call it, and the server runs it in one transaction. Its first
/// parameter is the <see cref="ReducerContext"/>; the others are what the player sends. A return value goes to the
/// caller alone.
/// </summary>
/// <example><code>[Reducer] private void Take(ReducerContext ctx, int id) => Coins.Delete(id);</code></example>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ReducerAttribute : Attribute
{
    /// <summary>
    /// Enables client-side prediction: the caller's client runs the reducer at once, and rolls it back if the server's
    /// result differs.
    /// </summary>
    public bool Predicted { get; init; }

    /// <summary>
    /// Whether players are forbidden to call it. The game can still schedule it, and server code can call it.
    /// </summary>
    public bool Internal { get; init; }

    /// <summary>Whether spectators may call it too. Default false.</summary>
    public bool Spectators { get; init; }

    /// <summary>
    /// The largest encoded arguments, and the largest return value, up to 1,048,576 bytes. Default 4,096. Larger
    /// arguments than that travel in pieces, between the player's inputs. The player's later calls wait for them.
    /// </summary>
    public int BytesMax { get; init; } = World.WorldLimits.ArgumentBytesMax;

    /// <summary>
    /// The role that a player's account needs for this call, such as <c>moderator</c>. Other players' calls are
    /// rejected; scheduled calls and server code need no role. The game must list <c>AccountsModule</c>.
    /// </summary>
    public string? Role { get; init; }

    /// <summary>
    /// Makes the reducer a game loop with this period, 10 to 86,400,000 milliseconds. The server runs it at every
    /// multiple of the period while the world is awake. A run that throws is rolled back and logged, and the loop
    /// continues. It takes only the context, and players cannot call it.
    /// </summary>
    public int EveryMs { get; init; }

    /// <summary>
    /// Makes the reducer an incoming webhook: another service calls it with <c>POST /api/hooks/NAME</c> and an API key.
    /// Members of the request's JSON object become its arguments, and a <c>string body</c> receives the whole text.
    /// Players cannot call it.
    /// </summary>
    public bool Webhook { get; init; }
}

/// <summary>
/// Makes a partial record an event of a game or system: a message that a reducer sends to players with
/// <c>ctx.Emit</c>, and that is not stored. Its parameters have the types of a row's fields. A page receives a record
/// <c>Bang</c> with <c>world.onBang(listener)</c>.
/// </summary>
/// <example><code>[Event] public partial record Goal(PeerId Scorer, int Team);</code></example>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class EventAttribute : Attribute
{
    /// <summary>
    /// Whether clients that predict the event hold it back until the server has confirmed it. They predict the events
    /// of a rollback room, and of their own seats' <c>[Touch]</c> and <c>[AfterStep]</c> methods. Set it for events
    /// that must be exact, such as a goal. Default false: the event plays as soon as it is predicted.
    /// </summary>
    public bool Confirmed { get; init; }
}

/// <summary>
/// Marks a field of a table that clients interpolate linearly, so that it changes in every frame. They draw it
/// <see cref="Game.SmoothDelayMs">a little</see> in the past. It is a <c>float</c>, a <c>double</c>, an integer of up
/// to 32 bits, or a struct of these such as <see cref="Position"/>. It cannot be nullable, or the key.
/// </summary>
/// <remarks>
/// A quaternion turns along the shorter arc. In a replicated world, clients get it within one degree, unless it has a
/// <see cref="PrecisionAttribute">precision</see>.
/// <para>
/// The attribute also marks a field of a motion's state, which is then interpolated with the player's position, without
/// that delay. Such a field is an integer of up to 32 bits. If it is unsigned, it wraps around like an angle.
/// </para>
/// </remarks>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class SmoothAttribute : Attribute;

/// <summary>
/// Lets players send NaN and infinity in a reducer's parameter, also inside its structs and arrays. Without it, the
/// server refuses such a call before the reducer runs, because NaN passes checks such as <c>distance &gt; 1.5</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class AllowNonFiniteAttribute : Attribute;

/// <summary>
/// Makes a method of a game or system a query: it reads rows and returns a value. A page calls it as
/// <c>world.winner()</c>, and it runs at once, in the page's own .NET and on the rows that the player sees. Parameters
/// and result have the types of a row's fields.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class QueryAttribute : Attribute;
