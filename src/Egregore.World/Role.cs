namespace Egregore.World;

/// <summary>Tells a browser's client from the program with which a browser hosts a room.</summary>
internal static class Role
{
    /// <summary>The hosting program sets it before it creates a game.</summary>
    public static bool IsHostProgram { get; set; }

    /// <summary>
    /// Whether this program never runs the server's code. The trimmer evaluates it, and removes that code from a
    /// browser's client.
    /// </summary>
#if NET9_0_OR_GREATER
    [System.Diagnostics.CodeAnalysis.FeatureSwitchDefinition("Egregore.IsClient")]
#endif
    public static bool IsClient => OperatingSystem.IsBrowser() && !IsHostProgram;
}
