using System.Text;
using Egregore.Generator.Resolution;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Game;

/// <summary>Builds a game's schema, and records the source location of each line.</summary>
internal sealed class GameSchemaText
{
    private readonly StringBuilder _text = new();
    private readonly List<SourceLocation> _locations = [];

    public void Line(string line, SourceLocation location)
    {
        _text.Append(line).Append('\n');
        _locations.Add(location);
    }

    public void Add(GameSchemaText other)
    {
        _text.Append(other._text);
        _locations.AddRange(other._locations);
    }

    /// <summary>Returns the first error in the schema, or null.</summary>
    public GameError? Check()
    {
        try
        {
            SchemaResolver.ResolveNamed(SchemaParser.Parse(ToString()));
            return null;
        }
        catch (SchemaException error)
        {
            var line = Math.Min(error.Position.Line, _locations.Count - 1);
            return new GameError(GameErrorKind.Schema, _locations[line], error.Message);
        }
    }

    public override string ToString() => _text.ToString();
}
