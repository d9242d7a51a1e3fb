namespace Egregore.Modules;

/// <summary>
/// Marks the assembly of a large module, which a browser then downloads only when the page calls
/// <c>world.module(name).load()</c>.
/// </summary>
/// <remarks>
/// The game's class is loaded earlier, so it must not use the assembly's types in its fields, signatures or lambdas. If
/// a module of the game declares tables, reducers, <c>OnTick</c>, <c>OnEnter</c> or <c>OnExit</c>, or an unmarked one
/// has a client part, everything loads at once. The game's systems load with its class.
/// </remarks>
[AttributeUsage(AttributeTargets.Assembly)]
public sealed class LoadOnDemandAttribute : Attribute;
