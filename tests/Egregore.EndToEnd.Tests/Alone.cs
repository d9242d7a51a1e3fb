namespace Egregore.EndToEnd.Tests;

/// <summary>Classes that keep all cores busy, or whose helpers only get idle ones. Nothing runs beside them.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
