using System.ComponentModel;

namespace Egregore;

/// <summary>
/// Fills a static partial property of a game or system from a JSON file, when the game is built. Pages get the value in
/// <c>world.data</c>, unless the property is <see cref="ServerOnlyAttribute">server-only</see>.
/// </summary>
/// <example>
/// <code>
/// [Data("weapons.json")]
/// public static partial ImmutableArray&lt;Weapon&gt; Weapons { get; }
/// </code>
/// </example>
/// <param name="path">The file, relative to the project. It may have comments, and up to 1 MiB of text.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DataAttribute(string path) : Attribute
{
    /// <summary>The file, relative to the project.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Path { get; } = path;
}
