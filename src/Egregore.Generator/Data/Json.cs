using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.Text;

namespace Egregore.Generator.Data;

/// <summary>A JSON value with its place in the file. Not every compiler host has System.Text.Json.</summary>
/// <param name="Token">Its first token, as written.</param>
/// <param name="Span">The place of that token.</param>
internal sealed record Json(string Token, TextSpan Span)
{
    private const int DepthMax = 30;

    /// <summary>Skips spaces and comments, and captures a string, a word or number, a character, or the end.</summary>
    private static readonly Regex Tokens = new(
        """\G(?>\s+|//.*|/\*[\s\S]*?\*/)*("(?>[^"\\\n]+|\\["\\/bfnrt]|\\u[0-9a-fA-F]{4})*"|[-+.\w]+|.|\z)"""
    );

    /// <summary>The items of an array, or the members of an object.</summary>
    public List<Json> Items { get; } = [];

    /// <summary>In an object: its name.</summary>
    public Json? Name { get; private init; }

    /// <summary>The value of a string; otherwise null.</summary>
    public string? Text =>
        Token.Length > 1 && Token[0] == '"' ? Regex.Unescape(Token.Substring(1, Token.Length - 2)) : null;

    /// <summary>Its values without spaces and comments.</summary>
    public string Compact => $"{Name?.Token}{Token}{string.Concat(Items.Select(item => item.Compact))},";

    /// <summary>Parses RFC 8259, with comments and trailing commas. A word is checked when it gets a type.</summary>
    /// <exception cref="DataException">The text is malformed.</exception>
    public static Json Parse(string text)
    {
        var next = Tokens.Match(text);
        var root = Value(Take(), DepthMax);
        return Take() is { Token.Length: > 0 } more ? throw more.Expected("the end of the file") : root;

        Json Take()
        {
            var token = next.Groups[1];
            next = next.NextMatch();
            return new Json(token.Value, new TextSpan(token.Index, token.Length));
        }

        Json Value(Json value, int depthLeft)
        {
            if (value.Token is "" or "," or ":" or "]" or "}" or "\"" or "'")
            {
                throw value.Expected(
                    value.Token == "\"" ? @"a string that ends in this line, with \\ for a backslash" : "a value"
                );
            }
            if (value.Token is not ("[" or "{"))
                return value;
            if (depthLeft == 0)
                throw new DataException(value.Span, $"values are nested over {DepthMax} levels deep");
            var end = value.Token == "[" ? "]" : "}";
            for (var token = Take(); token.Token != end; )
            {
                value.Items.Add(Value(end == "]" ? token : Member(token), depthLeft - 1));
                if ((token = Take()).Token != end)
                    token = token.Token == "," ? Take() : throw token.Expected($"a comma or {end}");
            }
            return value;
        }

        Json Member(Json name) =>
            name.Text is null ? throw name.Expected("a name in double quotes")
            : Take() is { Token: not ":" } other ? throw other.Expected("a colon")
            : Take() with { Name = name };
    }

    public DataException Expected(string what) =>
        new(Span, $"expected {what}, but found {(Token.Length == 0 ? "the end of the file" : Token)}");
}

/// <summary>An error at a place in a data file.</summary>
#pragma warning disable CA1032, CA1064 // It never leaves the generator, which turns it into a diagnostic.
internal sealed class DataException(TextSpan span, string message) : Exception(message)
#pragma warning restore CA1032, CA1064
{
    public TextSpan Span => span;
}
