using System.Collections.Immutable;
using System.Text;

namespace Egregore.Content.Dialogs;

/// <summary>Reads a Yarn file line by line. After the first mistake it reads nothing more.</summary>
internal sealed class YarnParser
{
    private const int DepthMax = 8;
    private const int TabColumns = 8;
    private const int NameLengthMax = 40;

    private readonly string[] _lines;
    private int _at;
    private int _depth;

    // The line that is being read: its column, and its text without comment and hashtags.
    private int _column;
    private string _line = "";

    public YarnParser(string text)
    {
        _lines = text.Split('\n');
        _at = -1;
        Next();
    }

    /// <summary>What is wrong, as one sentence; null if nothing is.</summary>
    public string? Wrong { get; private set; }

    private bool IsAtEnd => _at >= _lines.Length || Wrong is not null;

    public YarnFile ReadFile()
    {
        var nodes = ImmutableArray.CreateBuilder<YarnNode>();
        while (!IsAtEnd)
            nodes.Add(ReadNode());
        if (nodes.Count == 0)
            Fail("has no node");
        return new YarnFile(nodes.ToImmutable());
    }

    private YarnNode ReadNode()
    {
        var title = "";
        for (; !IsAtEnd && _line != "---"; Next())
        {
            var colon = _line.IndexOf(':', StringComparison.Ordinal);
            if (colon < 0)
                Fail("is neither a header nor ---");
            else if (_line[..colon].TrimEnd() == "title")
                title = _line[(colon + 1)..].Trim();
        }
        if (!IsName(title))
            Fail("begins a node without a title of letters, digits and underscores");
        Next();
        var body = ReadBody(-1);
        if (_line != "===")
            Fail("is where === is missing, or not part of anything");
        Next();
        return new YarnNode(title, body);
    }

    /// <summary>Reads what is indented further than a column, up to the end of the node or of a branch.</summary>
    private ImmutableArray<YarnStatement> ReadBody(int column)
    {
        var body = ImmutableArray.CreateBuilder<YarnStatement>();
        if (++_depth > DepthMax)
            Fail($"is more than {DepthMax} levels deep");
        while (!IsAtEnd && _column > column && !IsEndOfBranch())
            body.Add(ReadStatement());
        _depth--;
        return body.ToImmutable();
    }

    private bool IsEndOfBranch() =>
        _line is "===" or "<<endif>>" or "<<else>>" || _line.StartsWith("<<elseif ", StringComparison.Ordinal);

    private YarnStatement ReadStatement()
    {
        if (_line.StartsWith("->", StringComparison.Ordinal))
            return ReadOptions();
        if (_line.StartsWith("<<if ", StringComparison.Ordinal))
            return ReadIf();
        var statement = _line.StartsWith("<<", StringComparison.Ordinal)
            ? ReadCommand()
            : new YarnLine(Unescape(_line));
        Next();
        return statement;
    }

    private YarnOptions ReadOptions()
    {
        var options = ImmutableArray.CreateBuilder<YarnOption>();
        for (var column = _column; !IsAtEnd && _column == column && _line.StartsWith("->", StringComparison.Ordinal); )
        {
            var text = _line[2..].Trim();
            YarnCondition? condition = null;
            var open = text.IndexOf("<<if ", StringComparison.Ordinal);
            if (open >= 0)
            {
                condition = ReadCondition(text[(open + 5)..]);
                text = text[..open].TrimEnd();
            }
            if (text.Length == 0)
                Fail("is an option without a text");
            Next();
            options.Add(new YarnOption(Unescape(text), condition, ReadBody(column)));
        }
        return new YarnOptions(options.ToImmutable());
    }

    private YarnIf ReadIf()
    {
        var branches = ImmutableArray.CreateBuilder<YarnBranch>();
        while (!IsAtEnd && _line != "<<endif>>")
        {
            var isLast = _line == "<<else>>";
            var condition = isLast ? null : ReadCondition(_line[(_line.IndexOf(' ', StringComparison.Ordinal) + 1)..]);
            Next();
            branches.Add(new YarnBranch(condition, ReadBody(-1)));
            if (isLast ? _line != "<<endif>>" : !IsEndOfBranch() || _line == "===")
                Fail("is where <<endif>> is missing");
        }
        Next();
        return new YarnIf(branches.ToImmutable());
    }

    private YarnStatement ReadCommand()
    {
        if (!_line.EndsWith(">>", StringComparison.Ordinal) || _line.Length < 5)
        {
            Fail("is a command without an end");
            return new YarnStop();
        }
        var words = _line[2..^2].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        switch (words)
        {
            case ["stop"]:
                return new YarnStop();
            case ["jump", var title] when IsName(title):
                return new YarnJump(title);
            case ["declare", var variable, "=" or "to", var value]:
                return new YarnDeclare(ReadVariable(variable), ReadValue(value));
            case ["set", var variable, "=" or "to", var value]:
                return new YarnSet(ReadVariable(variable), ReadValue(value));
            default:
                Fail("is a command that dialogs do not know");
                return new YarnStop();
        }
    }

    private YarnCondition ReadCondition(string text)
    {
        var isClosed = text.EndsWith(">>", StringComparison.Ordinal);
        var words = isClosed
            ? text[..^2]
                .Replace("!$", "not $", StringComparison.Ordinal)
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            : [];
        switch (words)
        {
            case [var variable]:
                return new YarnCondition(ReadVariable(variable), YarnComparison.Is, YarnValue.Of(true));
            case ["not", var variable]:
                return new YarnCondition(ReadVariable(variable), YarnComparison.Is, YarnValue.Of(false));
            case [var variable, var comparison, var value]:
                return new YarnCondition(ReadVariable(variable), ReadComparison(comparison), ReadValue(value));
            default:
                Fail("has a condition that is no comparison of a variable with a value");
                return new YarnCondition("$", YarnComparison.Is, default);
        }
    }

    private YarnComparison ReadComparison(string text)
    {
        var index = text switch
        {
            "is" or "eq" => 0,
            "neq" => 1,
            "lt" => 2,
            "lte" => 3,
            "gt" => 4,
            "gte" => 5,
            _ => Array.IndexOf(YarnWriter.Comparisons, text),
        };
        if (index < 0)
            Fail("has a condition that compares in an unknown way");
        return (YarnComparison)Math.Max(0, index);
    }

    private string ReadVariable(string text)
    {
        if (text[0] != '$' || !IsName(text[1..]))
            Fail("names a variable that is not $ with letters, digits and underscores");
        return text;
    }

    private YarnValue ReadValue(string text)
    {
        if (text is "true" or "false")
            return YarnValue.Of(text == "true");
        if (text.Length <= 2 && text.All(char.IsAsciiDigit))
            return new YarnValue(true, int.Parse(text));
        Fail($"has a value that is not true, false or 0 to {YarnValue.NumberMax}");
        return default;
    }

    private static bool IsName(string text) =>
        text.Length is > 0 and <= NameLengthMax
        && !char.IsAsciiDigit(text[0])
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_');

    /// <summary>Goes to the next line that holds anything.</summary>
    private void Next()
    {
        do _at++;
        while (_at < _lines.Length && !Read(_lines[_at]));
        if (_at >= _lines.Length)
            _line = "";
    }

    private bool Read(string line)
    {
        _column = 0;
        var start = 0;
        for (; start < line.Length && line[start] is ' ' or '\t'; start++)
            _column += line[start] == '\t' ? TabColumns : 1;
        var end = start;
        while (
            end < line.Length
            && line[end] != '#'
            && !(line[end] == '/' && end + 1 < line.Length && line[end + 1] == '/')
        )
        {
            end += line[end] == '\\' ? 2 : 1;
        }

        _line = line[start..Math.Min(end, line.Length)].TrimEnd();
        return _line.Length > 0;
    }

    private string Unescape(string text)
    {
        if (text.AsSpan().IndexOfAny('\\', '<', '{') < 0)
            return text;
        var plain = new StringBuilder(text.Length);
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == '{' || (text[i] == '<' && i + 1 < text.Length && text[i + 1] == '<'))
                Fail("has an expression or a command inside a text");
            else if (text[i] == '\\' && i + 1 < text.Length)
                i++;
            plain.Append(text[i]);
        }
        return plain.ToString();
    }

    private void Fail(string wrong) => Wrong ??= $"Line {Math.Min(_at + 1, _lines.Length)} of the Yarn file {wrong}.";
}
