namespace Egregore.World;

/// <summary>A data file that clients know.</summary>
/// <param name="Name">The name of its property, in snake case.</param>
/// <param name="Hash">The hash of its values, which comments and spacing do not change.</param>
/// <param name="Record">A table whose one field is its value.</param>
/// <param name="Encode">Returns that table's FlatBuffer.</param>
internal sealed record DataDefinition(string Name, ushort Hash, Type Record, Func<byte[]> Encode);
