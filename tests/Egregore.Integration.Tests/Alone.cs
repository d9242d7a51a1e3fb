namespace Egregore.Integration.Tests;

/// <summary>Tests that measure or change the whole process, so that no other test may run beside them.</summary>
[CollectionDefinition(nameof(Alone), DisableParallelization = true)]
public sealed class Alone;
