namespace Egregore.Server;

/// <summary>A flag of <c>egregore serve</c>: a short form for setting an option.</summary>
/// <param name="Name">As on the command line, such as <c>--shop-url</c>.</param>
/// <param name="Setting">
/// The option's key within the section <c>Egregore</c>, such as <c>Shop:Url</c>. Separate several keys with spaces.
/// </param>
/// <param name="Description">Its line in <c>--help</c>.</param>
/// <param name="Value">For a switch, the value that it sets. Null: the flag takes the value as its argument.</param>
public sealed record ServeFlag(string Name, string Setting, string Description, string? Value = null)
{
    /// <summary>Other names for the flag.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Whether the option is a list. Each use of the flag then gives one entry.</summary>
    public bool IsList { get; init; }

    /// <summary>Turns the argument into one value for each key. By default, every key gets the argument.</summary>
    public Func<string, string[]>? Convert { get; init; }
}
