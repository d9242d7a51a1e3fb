using Egregore.Wire;
using Egregore.World;

namespace Egregore;

/// <summary>What running a reducer gave.</summary>
/// <param name="Code">None, or why it left no trace.</param>
/// <param name="Text">The reason.</param>
/// <param name="Transaction">Durable once <see cref="Truth.DurableTransaction"/> has reached it; 0: refused.</param>
public readonly record struct ActionOutcome(RefusalCode Code, string Text, ulong Transaction);
