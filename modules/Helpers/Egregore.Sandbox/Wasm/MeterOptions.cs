namespace Egregore.Sandbox.Wasm;

/// <summary>What <see cref="Meter.Instrument"/> adds to a module.</summary>
public sealed record MeterOptions
{
    /// <summary>The fuel of a new instance, at least 0. Only a start function needs it: hosts set the global.</summary>
    public long InitialFuel { get; init; }

    /// <summary>
    /// The limit of nested calls, at least 1; null for none. Leaf functions are not counted. Keep it below what any
    /// engine's stack allows.
    /// </summary>
    public int? CallDepthMax { get; init; }

    /// <summary>
    /// Replaces each computed NaN with the canonical one, so that results have the same bits on every processor. It
    /// costs no fuel.
    /// </summary>
    public bool CanonicalizeNaN { get; init; }
}
