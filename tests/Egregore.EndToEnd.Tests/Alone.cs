namespace Egregore.EndToEnd.Tests;

/// <summary>
/// Classes that keep all cores busy, whose helpers get only idle cores, or whose pages must not stall. Nothing runs
/// beside them.
/// </summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
