using System.Text;
using System.Text.Json;
using System.Xml;

namespace Egregore.Tiled;

/// <summary>Parses a file in either of Tiled's formats. JSON gets the element names of the XML format.</summary>
internal sealed class ElementParser(string file, Budget budget)
{
    private const int DepthMax = 64;

    /// <summary>The memory of an element or an attribute, counted in tiles.</summary>
    private const int ElementCost = 16;

    private const int AttributeCost = 4;

    /// <summary>The JSON arrays whose items are direct children in XML.</summary>
    private static readonly Dictionary<string, string> Inlined = new(StringComparer.Ordinal)
    {
        ["layers"] = "layer",
        ["tilesets"] = "tileset",
        ["tiles"] = "tile",
        ["objects"] = "object",
        ["chunks"] = "chunk",
    };

    // The line of a position in the JSON text.
    private int _line = 1;
    private int _counted;

    public Element Parse(byte[] bytes)
    {
        var text = bytes.AsSpan(bytes.AsSpan().StartsWith(Encoding.UTF8.Preamble) ? Encoding.UTF8.Preamble.Length : 0);
        try
        {
            switch (text.TrimStart(" \t\r\n"u8))
            {
                case [(byte)'<', ..]:
                    return ParseXml(bytes);
                case [(byte)'{', ..]:
                    var json = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = DepthMax });
                    json.Read();
                    var root = ReadObject(ref json, text, "map");
                    root.Name = root["type"] ?? (root.Child("object") is not null ? "template" : root.Name);
                    return root;
                default:
                    throw new TiledException(file, 1, "The file is neither XML nor JSON. Save it with Tiled.");
            }
        }
        catch (XmlException error)
        {
            var reason = error.Message.Contains("DTD", StringComparison.Ordinal) ? "It has a bad DTD." : error.Message;
            throw new TiledException(file, Math.Max(error.LineNumber, 1), $"The file is not valid XML. {reason}");
        }
        // The second is a string that is not UTF-8.
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            var line = (int?)(error as JsonException)?.LineNumber + 1 ?? _line;
            throw new TiledException(file, line, $"The file is not valid JSON, or is over {DepthMax} levels deep.");
        }
    }

    private Element ParseXml(byte[] bytes)
    {
        // Old versions of Tiled wrote a DOCTYPE. It is skipped, so no entity is ever defined or fetched.
        var settings = new XmlReaderSettings { DtdProcessing = DtdProcessing.Ignore, XmlResolver = null };
        using var xml = XmlReader.Create(new MemoryStream(bytes), settings);
        var open = new Stack<Element>([Create(1, "")]);
        while (xml.Read())
        {
            switch (xml.NodeType)
            {
                case XmlNodeType.Element:
                    var element = Create(((IXmlLineInfo)xml).LineNumber, xml.Name);
                    open.Peek().Children.Add(element);
                    if (!xml.IsEmptyElement)
                        open.Push(element);
                    if (open.Count > DepthMax)
                        throw element.Error($"The file is over {DepthMax} levels deep.");
                    while (xml.MoveToNextAttribute())
                        Set(element, xml.Name, xml.Value);
                    break;
                case XmlNodeType.EndElement:
                    open.Pop();
                    break;
                case XmlNodeType.Text or XmlNodeType.CDATA:
                    open.Peek().Content ??= xml.Value;
                    break;
            }
        }
        return open.Pop().Children[0];
    }

    private Element ReadObject(ref Utf8JsonReader json, ReadOnlySpan<byte> text, string name)
    {
        _line += text[_counted..(int)json.TokenStartIndex].Count((byte)'\n');
        _counted = (int)json.TokenStartIndex;
        var element = Create(_line, name);
        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            var key = json.GetString()!;
            json.Read();
            switch (json.TokenType)
            {
                case JsonTokenType.StartObject:
                    element.Children.Add(ReadObject(ref json, text, key));
                    break;
                case JsonTokenType.StartArray when key == "data":
                    var start = (int)json.BytesConsumed;
                    json.Skip();
                    element.Content = Encoding.UTF8.GetString(text[start..(int)json.TokenStartIndex]);
                    break;
                case JsonTokenType.StartArray:
                    ReadArray(ref json, text, element, key);
                    break;
                case JsonTokenType.String:
                    Set(element, key, json.GetString()!);
                    break;
                case not JsonTokenType.Null:
                    Set(element, key, Encoding.UTF8.GetString(json.ValueSpan));
                    break;
            }
        }
        if (name == "layer" && element["type"] is not (null or "tilelayer"))
            element.Name = element["type"]!;
        return element;
    }

    private void ReadArray(ref Utf8JsonReader json, ReadOnlySpan<byte> text, Element parent, string key)
    {
        if (!Inlined.TryGetValue(key, out var name))
        {
            parent.Children.Add(Create(_line, key));
            (parent, name) = (parent.Children[^1], key == "properties" ? "property" : "item");
        }
        while (json.Read() && json.TokenType != JsonTokenType.EndArray)
        {
            if (json.TokenType == JsonTokenType.StartObject)
                parent.Children.Add(ReadObject(ref json, text, name));
            else
                json.Skip();
        }
    }

    private Element Create(int line, string name)
    {
        var element = new Element(file, line, name);
        budget.Spend(ElementCost, element);
        return element;
    }

    private void Set(Element element, string attribute, string value)
    {
        budget.Spend(AttributeCost, element);
        element.Attributes[attribute] = value;
    }
}
