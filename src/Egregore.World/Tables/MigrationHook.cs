using Egregore.Protocol;

namespace Egregore.World;

/// <summary>A game's <c>[Migration]</c> method.</summary>
/// <param name="From">The version of the table whose rows it takes.</param>
/// <param name="Method">Its name.</param>
/// <param name="Parameters">The schema of its parameters.</param>
/// <param name="Optional">The numbers of the parameters that have a default.</param>
/// <param name="Run">Takes the encoded parameters, and returns the new row or null.</param>
internal sealed record MigrationHook(
    int From,
    string Method,
    TableSchema Parameters,
    int[] Optional,
    Func<byte[], object?> Run
);
