namespace Egregore;

/// <summary>
/// Marks the <see cref="PeerId"/> field of a table that names the seat whose input moves a row, through the table's
/// <see cref="StepAttribute">step</see>. A reducer hands a row to another seat by changing the field.
/// </summary>
/// <remarks>
/// The field is the key, or gets an index, as in <c>CarsByDriver(seat)</c>. A seat controls at most 32 rows of up to
/// 1 KiB each, and no visibility rule hides them from its own client. A row whose seat is <c>default</c> is stepped
/// with an input of zeros. So is one whose player has left, unless the seat is its key: then it rests.
/// </remarks>
[AttributeUsage(AttributeTargets.Parameter)]
public sealed class ControlledAttribute : Attribute;

/// <summary>
/// Makes a method of a game or system advance a <see cref="ControlledAttribute">controlled</see> row by one tick.
/// Clients predict it under both kinds of netcode, so the row responds to its player at once.
/// </summary>
/// <remarks>
/// A step takes a row and the input of the game's motion, and optionally a <see cref="ReducerContext"/> in front. It
/// may read tables, but changes nothing: it returns the next row, with the same key and seat. A seat's rows are stepped
/// in the order of their tables, before <c>OnTick</c>. If a step throws, its row stays, and the error is logged. A
/// crash can lose the last two seconds of a durable row's steps. Leave out the input for a row that flies by itself:
/// other players then interpolate it even over a direct link, so that they see it hit.
/// </remarks>
/// <example>
/// <code>
/// [Table]
/// public partial record Hero([Key, Controlled] PeerId Player, [Smooth] Vector2 At);
///
/// [Step]
/// private static Hero Walk(Hero hero, Pad pad) => hero with { At = hero.At + (pad.Move.Direction / 10) };
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Method)]
public sealed class StepAttribute : Attribute;
