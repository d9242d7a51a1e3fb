namespace Egregore;

/// <summary>
/// Makes a method of a game or system run when a seat touches a row, as for a pickup or a hit. The server runs it for
/// every seat, including bots, and the seat's client predicts it, so the player sees the result at once.
/// </summary>
/// <remarks>
/// <para>
/// It takes a <see cref="ReducerContext"/>, a row that the seat controls, and the row that this one touches. Without
/// the first row, the seat's own position touches. Both tables need a <c>[Cell]</c> position. Two rows touch if they
/// come within the sum of their <see cref="RadiusAttribute">radii</see> and <see cref="Radius"/>, anywhere along the
/// seat's last step. If the other row moves, set the motion's <c>RewindMs</c>: it is then touched where the player has
/// drawn it, and anywhere along its own step.
/// </para>
/// <para>
/// Each touch is a transaction of its own with the seat as <c>ctx.Sender</c>, after all steps and before <c>OnTick</c>.
/// It runs again in each tick while the rows touch, at most 64 times for a seat, but never for a row that an earlier
/// touch has deleted. A rejection undoes it silently. With zones, a seat touches only the rows of its own zone.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// [Touch]
/// private static void Eat(ReducerContext ctx, Blob blob, Pellet pellet)
/// {
///     Pellets.Delete(pellet.Id);
///     Blobs.Put(blob with { Mass = blob.Mass + 1 });
/// }
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Method)]
public sealed class TouchAttribute : Attribute
{
    /// <summary>What is added to the radii of the two rows, in units, 0 or more. Default 0.</summary>
    public double Radius { get; set; }
}

/// <summary>
/// Makes a method of a game or system run for each seat in each tick, after its steps and before its
/// <see cref="TouchAttribute">touches</see>. Unlike a step, it can insert and delete rows, so it suits a weapon that
/// fires while a button is held. The seat's client predicts it.
/// </summary>
/// <remarks>
/// It takes a <see cref="ReducerContext"/> and the seat's input. It is a transaction with the seat as
/// <c>ctx.Sender</c>, and runs for bots too. A rejection undoes it silently.
/// </remarks>
/// <example>
/// <code>
/// [AfterStep]
/// private static void Shoot(ReducerContext ctx, Pad pad)
/// {
///     if (pad.Fire &amp;&amp; Heroes.Find(ctx.Sender) is { ReloadTicks: 0 } hero)
///     {
///         Shots.Insert(new Shot(Id: 0, ctx.Sender, hero.At, pad.Aim.Direction));
///         Heroes.Put(hero with { ReloadTicks = 6 });
///     }
/// }
/// </code>
/// </example>
[AttributeUsage(AttributeTargets.Method)]
public sealed class AfterStepAttribute : Attribute;
