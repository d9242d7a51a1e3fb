namespace Egregore.Sandbox;

/// <summary>A module is invalid, violates the kernel ABI, or exceeds a limit.</summary>
/// <param name="message">The reason.</param>
/// <param name="inner">Wasmtime's error, if there is one.</param>
public sealed class KernelRefusedException(string message, Exception? inner = null) : Exception(message, inner);
