namespace Egregore.Server.Pages;

/// <summary>What the package <c>Egregore.Hosts</c> adds to <see cref="PageFiles"/>.</summary>
internal interface IHostFiles
{
    /// <summary>The member <c>hosts</c> of the game's description.</summary>
    object Description { get; }

    /// <summary>The assembly behind a request's path, with all rules but without secrets; or null.</summary>
    BrowserAssembly? FindAssembly(string path);

    /// <summary>The generated script behind a request's path, or null.</summary>
    byte[]? FindScript(string path);

    /// <summary>The paths of all files that the game needs to run without a server.</summary>
    IEnumerable<string> ListPaths();
}
