using System.Text;
using Egregore.Generator.Schema;

namespace Egregore.Generator.Game;

/// <summary>Builds a game's schema, and records the source location of each line.</summary>
internal sealed class GameSchemaText
{
    private readonly StringBuilder _text = new();
    private readonly List<Place> _places = [];

    public void Line(string line, Place place)
    {
        _text.Append(line).Append('\n');
        _places.Add(place);
    }

    public void Add(GameSchemaText other)
    {
        _text.Append(other._text);
        _places.AddRange(other._places);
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
            var line = Math.Min(error.Position.Line, _places.Count - 1);
            return new GameError(GameErrorKind.Schema, _places[line], error.Message);
        }
    }

    public override string ToString() => _text.ToString();
}
