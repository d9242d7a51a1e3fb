using System.Collections.Immutable;

namespace Egregore.Language;

/// <summary>Reads a Yarn file by recursive descent. After the first error, it reads nothing more.</summary>
internal sealed partial class YarnParser
{
    private const int DepthMax = 32;
    private const int TabColumns = 8;
    private const StringComparison IgnoreCase = StringComparison.OrdinalIgnoreCase;

    private readonly string[] _lines;
    private int _index = -1;
    private int _depth;

    // The line that is being read, its indentation, and the position of the next character.
    private string _line = "";
    private int _column;
    private int _at;

    // The indentation of the line before, if that was blank.
    private int _blankColumn;

    public YarnParser(string text)
    {
        _lines = text.TrimStart('\uFEFF').ReplaceLineEndings("\n").Split('\n');
        Advance();
    }

    /// <summary>The first error, as one sentence; null if there is none.</summary>
    public string? Error { get; private set; }

    private bool IsAtEnd => _index >= _lines.Length;

    private int LineNumber => Math.Min(_index + 1, _lines.Length);

    private ReadOnlySpan<char> Rest => _line.AsSpan(_at);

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
        var headers = ImmutableArray.CreateBuilder<(string, string)>();
        while (!IsAtEnd && !TryConsume("---"))
        {
            var name = ReadName();
            if (name.Length == 0 || !TryConsume(":"))
                Fail("is neither a header nor ---");
            else if (name == "when")
                Fail("begins a node group, which is not supported; use <<if>> and <<jump>>");
            else if (name == "title")
                title = Rest.ToString().Split("//")[0].Trim();
            else
                headers.Add((name, Rest.Trim().ToString()));
            _at = _line.Length;
            Advance();
        }
        if (!IsName(title))
            Fail("begins a node without a title of letters, digits and underscores");
        Advance();
        var body = ReadBody(0);
        if (!TryConsume("==="))
            Fail("is unexpected here, or the === that ends the node is missing");
        Advance();
        return new YarnNode(title, body) { Headers = headers.ToImmutable() };
    }

    /// <summary>Reads what has at least an indentation, up to the end of the node or of a branch.</summary>
    private ImmutableArray<YarnStatement> ReadBody(int indent)
    {
        var body = ImmutableArray.CreateBuilder<YarnStatement>();
        if (++_depth > DepthMax)
            Fail($"is more than {DepthMax} levels deep");
        while (!IsAtEnd && _column >= indent && !IsEndOfBranch())
        {
            var number = LineNumber;
            body.Add(ReadStatement(indent) with { LineNumber = number });
        }
        _depth--;
        return body.ToImmutable();
    }

    private bool IsEndOfBranch() => Rest.StartsWith("===") || Keyword() is "endif" or "else" or "elseif" or "endonce";

    private YarnStatement ReadStatement(int indent)
    {
        if (Rest.StartsWith("->"))
            return new YarnOptions(ReadGroup("->", indent));
        if (Rest.StartsWith("=>"))
            return new YarnLineGroup(ReadGroup("=>", indent));
        if (Keyword() is "if" or "once")
            return ReadIf();
        if (Rest.StartsWith("<<"))
            return ReadCommand();
        var branch = ReadLine(hasSpeaker: true);
        return branch is { If: null, IsOnce: false } ? branch.Body[0] : new YarnIf([branch]);
    }

    /// <summary>Reads options, or the lines of a line group. A blank line between two of them ends the group.</summary>
    /// <remarks>
    /// As in Yarn Spinner, the arrows of a group need not be aligned. If the line below an arrow is indented further,
    /// it begins that branch's body, which ends at the first line that is indented less than it.
    /// </remarks>
    /// <param name="arrow">What begins each branch.</param>
    /// <param name="indent">The indentation of the body that contains the group.</param>
    private ImmutableArray<YarnBranch> ReadGroup(string arrow, int indent)
    {
        var branches = ImmutableArray.CreateBuilder<YarnBranch>();
        var (column, isOption) = (_column, arrow == "->");
        while (_column >= indent && (branches.Count == 0 || _blankColumn > column) && TryConsume(arrow))
        {
            column = _column;
            var branch = ReadLine(hasSpeaker: !isOption);
            var body = ReadBody(Math.Max(_column, column + 1));
            branches.Add(
                isOption
                    ? branch with
                    {
                        Text = ((YarnLine)branch.Body[0]).Text,
                        Body = body,
                    }
                    : branch with
                    {
                        Body = branch.Body.AddRange(body),
                    }
            );
        }
        return branches.ToImmutable();
    }

    /// <summary>Reads a text with its condition and its hashtags, as a branch whose body is that line.</summary>
    private YarnBranch ReadLine(bool hasSpeaker)
    {
        SkipSpaces();
        var start = _at;
        var text = ReadText(hasSpeaker ? TextEnd.Speaker : TextEnd.Line);
        var line = new YarnLine(text);
        if (hasSpeaker && Rest.StartsWith(": "))
        {
            _at += 2;
            line = new YarnLine(ReadText(TextEnd.Line), Speaker: text);
        }
        if (_at == start)
            Fail("has no text");
        else if (_line.Contains("[[", StringComparison.Ordinal) && _line.EndsWith("]]", StringComparison.Ordinal))
            Fail("has a Yarn 1 link; write an option with -> and <<jump>>");

        var branch = new YarnBranch(null, []) { LineNumber = LineNumber };
        var tags = ImmutableArray.CreateBuilder<string>();
        for (SkipSpaces(); !Rest.IsEmpty && !Rest.StartsWith("//"); SkipSpaces())
        {
            if (TryConsume("#"))
                tags.Add(ReadWhile(letter => !char.IsWhiteSpace(letter) && letter is not ('#' or '<')));
            else if (Keyword() is "if" or "once" && branch is { If: null, IsOnce: false })
                branch = ReadCondition();
            else
                Fail("continues after its text; put a command on its own line, and write \\# for #");
        }
        line = line with { Tags = [.. tags.Where(tag => tag.Length > 0)], LineNumber = branch.LineNumber };
        Advance();
        return branch with { Body = [line] };
    }

    private YarnIf ReadIf()
    {
        var end = "end" + Keyword();
        var branches = ImmutableArray.CreateBuilder<YarnBranch>();
        bool isLast;
        do
        {
            isLast = Keyword() == "else";
            var branch = ReadCondition();
            Advance();
            branches.Add(branch with { Body = ReadBody(0) });
        } while (!isLast && (Keyword() == "else" || (Keyword() == "elseif" && end == "endif")));

        if (Keyword() != end)
            Fail($"is where <<{end}>> is missing");
        ReadCondition();
        Advance();
        return new YarnIf(branches.ToImmutable());
    }

    /// <summary>Reads a command that begins or ends a branch.</summary>
    private YarnBranch ReadCondition()
    {
        var number = LineNumber;
        TryConsume("<<");
        var keyword = ReadName();
        var condition =
            keyword is "if" or "elseif" || (keyword == "once" && TryConsumeWord("if")) ? ReadExpression() : null;
        EndCommand();
        return new YarnBranch(condition, []) { IsOnce = keyword == "once", LineNumber = number };
    }

    private YarnStatement ReadCommand()
    {
        var keyword = Keyword();
        TryConsume("<<");
        SkipSpaces();
        var start = _at;
        ReadName();
        YarnStatement? statement = keyword switch
        {
            "stop" => new YarnStop(),
            "return" => new YarnReturn(),
            "jump" or "detour" => new YarnJump(ReadTitle(), IsDetour: keyword == "detour"),
            "set" => ReadSet(),
            "declare" => ReadDeclare(),
            "call" when ReadExpression() is YarnCall call => new YarnEvaluate(call),
            _ => null,
        };
        if (keyword == "enum")
            Fail("declares an enum, which is not supported; use strings");
        if (statement is null)
        {
            _at = Math.Min(start, _line.Length);
            statement = ReadHostCommand();
        }
        EndCommand();
        Advance();
        return statement;
    }

    private YarnCommand ReadHostCommand()
    {
        var words = ImmutableArray.CreateBuilder<YarnExpression>();
        for (SkipSpaces(); !Rest.IsEmpty && !Rest.StartsWith(">>"); SkipSpaces())
        {
            var isQuoted = TryConsume("\"");
            words.Add(ReadText(isQuoted ? TextEnd.Quote : TextEnd.Word));
            if (isQuoted && !TryConsume("\""))
                Fail("has a string without a closing quote");
        }
        if (words is [YarnLiteral { Value: string { Length: > 0 } name }, ..])
            return new YarnCommand(name, [.. words.Skip(1)]);
        Fail("has a command that does not begin with its name");
        return new YarnCommand("", []);
    }

    private YarnExpression ReadTitle()
    {
        SkipSpaces();
        var title = ReadText(TextEnd.Word);
        if (title is YarnLiteral { Value: string name } && !IsName(name))
            Fail("names no node; write its title, or an expression in braces");
        return title;
    }

    private YarnSet ReadSet()
    {
        var variable = ReadVariable();
        foreach (var name in (string[])["+", "-", "*", "/", "%"])
        {
            if (TryConsume(name + "="))
                return new YarnSet(variable.Name, new YarnBinary(name, variable, ReadExpression()));
        }
        return new YarnSet(variable.Name, ReadAssigned());
    }

    private YarnDeclare ReadDeclare()
    {
        var variable = ReadVariable();
        var value = ReadAssigned() as YarnLiteral;
        if (value is null)
            Fail("declares a variable whose value is not a constant; use <<set>>");
        else if (TryConsumeWord("as") && !ReadName().Equals(YarnValues.NameOf(value.Value.GetType()), IgnoreCase))
            Fail("declares a variable whose value does not match its type");
        return new YarnDeclare(variable.Name, value ?? new YarnLiteral(false));
    }

    private YarnExpression ReadAssigned()
    {
        if (!TryConsume("=") && !TryConsumeWord("to"))
            Fail("has no = or 'to' after its variable");
        return ReadExpression();
    }

    private void EndCommand()
    {
        if (!TryConsume(">>"))
            Fail(Rest.IsEmpty ? "has a command without a closing >>" : "has extra text in its command; expected >>");
    }

    /// <summary>The first word of the command that comes next; null if there is none.</summary>
    private string? Keyword()
    {
        var start = _at;
        var word = TryConsume("<<") ? ReadName() : null;
        _at = start;
        return word;
    }

    /// <summary>Goes to the next statement, which can be on the same line if it follows a command.</summary>
    private void Advance()
    {
        _blankColumn = int.MaxValue;
        for (SkipSpaces(); !IsAtEnd && (Rest.IsEmpty || Rest[0] == '#' || Rest.StartsWith("//")); SkipSpaces())
        {
            _blankColumn = string.IsNullOrWhiteSpace(_line) ? _column : int.MaxValue;
            _line = ++_index < _lines.Length ? _lines[_index] : "";
            for ((_at, _column) = (0, 0); _at < _line.Length && _line[_at] is ' ' or '\t'; _at++)
                _column += _line[_at] == '\t' ? TabColumns : 1;
        }
    }

    private void Fail(string error)
    {
        Error ??= $"Line {LineNumber} of the Yarn file {error}.";
        (_index, _line, _at) = (_lines.Length, "", 0);
    }
}
