namespace Egregore.Server;

/// <summary>An option of <c>egregore serve</c> that sets one value of the server's configuration.</summary>
/// <param name="Name">As on the command line, such as <c>--shop-url</c>.</param>
/// <param name="Setting">The key in <see cref="ServerOptions.Configuration"/>, such as <c>Shop:Url</c>.</param>
/// <param name="Description">Its line in <c>--help</c>.</param>
/// <param name="Value">For a switch, the value that it sets. Null: the option takes the value as its argument.</param>
public sealed record ServeFlag(string Name, string Setting, string Description, string? Value = null);
