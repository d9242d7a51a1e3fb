namespace Egregore.Tools.Bench.Physics;

/// <summary>The time for one frame of an island, in milliseconds: the fastest of several rounds.</summary>
/// <param name="Bodies">The number of bodies in the island.</param>
/// <param name="KernelMs">The sandboxed physics kernel: creating a world, stepping it, and writing the result.</param>
/// <param name="TabMs">The same module in Node's V8.</param>
/// <param name="NewMs">Rapier in Node, also with a new world.</param>
/// <param name="KeptMs">Rapier in Node with a persistent world: stepping it, and reading the bodies' positions.</param>
/// <param name="Fuel">The fuel that the kernel used.</param>
internal sealed record IslandTimes(int Bodies, double KernelMs, double TabMs, double NewMs, double KeptMs, ulong Fuel);
