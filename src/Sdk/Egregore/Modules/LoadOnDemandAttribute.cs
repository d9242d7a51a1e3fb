namespace Egregore.Modules;

/// <summary>
/// Marks the assembly of a large module, which a browser then downloads only when the page calls
/// <c>world.module(name).load()</c>.
/// </summary>
/// <remarks>
/// The game's class is loaded earlier, so it must not use the assembly's types in its fields, signatures or lambdas. If
/// a module of the game declares tables or reducers, or an unmarked one has a client part, everything loads at once.
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class LoadOnDemandAttribute : Attribute;
