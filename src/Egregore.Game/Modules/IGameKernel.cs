namespace Egregore.Modules;

/// <summary>
/// A kernel that is the game's own C#, and not WebAssembly. It is never downloaded, so only helpers that have the game
/// run it. Its tasks are leased, audited and paid like any other.
/// </summary>
public interface IGameKernel
{
    /// <summary>Its name in reports: at most 32 lower-case letters, digits and dashes.</summary>
    string Name { get; }

    /// <summary>32 bytes that are equal on all machines with this version of the game.</summary>
    ReadOnlyMemory<byte> Id { get; }

    /// <summary>Computes a task. It is deterministic and thread-safe, and throws for no input.</summary>
    (byte[] Output, ulong Fuel) Run(ReadOnlyMemory<byte> input);
}
