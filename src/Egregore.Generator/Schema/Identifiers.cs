namespace Egregore.Generator.Schema;

/// <summary>Writes names as C# identifiers.</summary>
internal static class Identifiers
{
    /// <summary>Escapes a name for use in code. Only lower-case names can be keywords, now or in future.</summary>
    public static string Escape(string name) => name.Any(char.IsUpper) ? name : "@" + name;

    /// <summary>Escapes a dotted name for use in code.</summary>
    public static string EscapeDotted(string name) => string.Join(".", name.Split('.').Select(Escape));
}
