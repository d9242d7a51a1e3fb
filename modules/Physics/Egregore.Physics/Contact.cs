using Egregore.Modules;

namespace Egregore.Physics;

/// <summary>
/// Marks the method that runs as a reducer when a body of one table hits something, or is hit:
/// <c>void Name(ReducerContext ctx, Row row, Contact contact)</c>. <c>ctx.Sender</c> is not a player. With
/// <see cref="Netcode.Rollback"/>, clients run it too, and otherwise only the server.
/// </summary>
/// <remarks>
/// A contact is an approach of at least 0.5 units a second, so a body that rests or rolls makes none. The method of
/// a sensor instead runs for everything inside it, in each tick, with a speed of 0.
/// </remarks>
[AttributeUsage(AttributeTargets.Method)]
[RowHandler(typeof(RigidBody), typeof(Contact))]
public sealed class OnContactAttribute : Attribute;

/// <summary>What a body has hit: another body, a player, or else a wall or the ground.</summary>
/// <param name="Other">
/// The other body's row, or null. Test its type, as in <c>contact.Other is Crate crate</c>. If an earlier contact of
/// the same frame has deleted the row, this is its last version.
/// </param>
/// <param name="Player">The player, or null.</param>
/// <param name="Speed">The speed at which the two approached along the normal, in units a second.</param>
/// <param name="Normal">The direction in which the contact pushes the body, of length 1.</param>
public readonly record struct Contact(object? Other, PeerId? Player, double Speed, Position Normal);
