using System.Collections.Immutable;
using System.Globalization;
using System.Text;

namespace Egregore.Language;

/// <content>Texts, expressions and words.</content>
internal sealed partial class YarnParser
{
    // This also bounds the recursion of all code that walks an expression.
    private const int OperandsMax = 128;

    // Each spelling is listed before any spelling that is a prefix of it.
    private static readonly (string Spelling, string Operator)[] Operators =
    [
        .. "and or xor == != <= >= < > + - * / %".Split(' ').Select(name => (name, name)),
        ("&&", "and"),
        ("||", "or"),
        ("^", "xor"),
        ("is", "=="),
        ("eq", "=="),
        ("neq", "!="),
        ("lte", "<="),
        ("gte", ">="),
        ("lt", "<"),
        ("gt", ">"),
    ];

    private int _operands;

    /// <summary>What ends a text, besides the end of its line.</summary>
    private enum TextEnd
    {
        /// <summary>A hashtag, a command or a comment.</summary>
        Line,

        /// <summary>A hashtag, a command, a comment, or a colon and a space.</summary>
        Speaker,

        /// <summary>A space, or the end of a command.</summary>
        Word,

        /// <summary>A quote.</summary>
        Quote,
    }

    private YarnExpression ReadText(TextEnd end)
    {
        var parts = ImmutableArray.CreateBuilder<YarnExpression>();
        var plain = new StringBuilder();
        while (!Rest.IsEmpty && !IsAt(end))
        {
            var letter = _line[_at++];
            if (letter != '{')
            {
                plain.Append(letter == '\\' && !Rest.IsEmpty ? _line[_at++] : letter);
                continue;
            }
            Add(plain.ToString());
            plain.Clear();
            parts.Add(ReadExpression());
            if (!TryConsume("}"))
                Fail("has an expression without a closing brace");
        }

        var last = end is TextEnd.Line or TextEnd.Speaker && IsAtEndOfLine() ? $"{plain}".TrimEnd() : $"{plain}";
        if (parts.Count == 0)
            return new YarnLiteral(last);
        Add(last);
        return new YarnTemplate(parts.ToImmutable());

        void Add(string text)
        {
            if (text.Length > 0)
                parts.Add(new YarnLiteral(text));
        }
    }

    private bool IsAt(TextEnd end) =>
        end switch
        {
            TextEnd.Quote => Rest[0] == '"',
            TextEnd.Word => char.IsWhiteSpace(Rest[0]) || Rest.StartsWith(">>"),
            _ => IsAtEndOfLine() || (end == TextEnd.Speaker && Rest.StartsWith(": ")),
        };

    private bool IsAtEndOfLine() => Rest is [] or ['#', ..] or ['<', '<', ..] or ['/', '/', ..];

    private YarnExpression ReadExpression()
    {
        _operands = 0;
        return ReadBinary(0);
    }

    /// <summary>Precedence climbing: reads operations that bind more tightly than the given precedence.</summary>
    private YarnExpression ReadBinary(int precedence)
    {
        var left = ReadOperand();
        while (true)
        {
            SkipSpaces();
            var start = _at;
            var name = Rest.StartsWith(">>")
                ? null
                : Array.Find(Operators, one => TryConsumeWord(one.Spelling)).Operator;
            if (name is null || YarnBinary.PrecedenceOf(name) <= precedence)
            {
                _at = start;
                return left;
            }
            left = new YarnBinary(name, left, ReadBinary(YarnBinary.PrecedenceOf(name)));
        }
    }

    private YarnExpression ReadOperand()
    {
        if (++_operands > OperandsMax)
            Fail($"has an expression with more than {OperandsMax} parts");
        if (TryConsume("("))
            return ExpectCloseParen(ReadBinary(0));
        if (TryConsume("!") || TryConsumeWord("not"))
            return new YarnUnary("not", ReadOperand());
        if (TryConsume("-"))
        {
            var operand = ReadOperand();
            return operand is YarnLiteral { Value: double number }
                ? new YarnLiteral(-number)
                : new YarnUnary("-", operand);
        }
        return Rest switch
        {
            ['$', ..] => ReadVariable(),
            ['"', ..] => ReadString(),
            [>= '0' and <= '9', ..] => ReadNumber(),
            _ => ReadWord(),
        };
    }

    private YarnExpression ReadWord()
    {
        var name = ReadName();
        if (name is "true" or "false")
            return new YarnLiteral(name == "true");
        if (name.Length == 0 || !TryConsume("("))
        {
            Fail("lacks a value: a number, true, false, a \"string\", a $variable or a function()");
            return new YarnLiteral(false);
        }
        if (TryConsume(")"))
            return new YarnCall(name, []);
        var arguments = ImmutableArray.CreateBuilder<YarnExpression>();
        do arguments.Add(ReadBinary(0));
        while (TryConsume(","));
        return ExpectCloseParen(new YarnCall(name, arguments.ToImmutable()));
    }

    private YarnExpression ExpectCloseParen(YarnExpression expression)
    {
        if (!TryConsume(")"))
            Fail("lacks a closing parenthesis");
        return expression;
    }

    private YarnLiteral ReadNumber()
    {
        var digits = ReadWhile(letter => char.IsAsciiDigit(letter) || letter == '.');
        if (!double.TryParse(digits, CultureInfo.InvariantCulture, out var number) || number > YarnValues.NumberMax)
            Fail("has an invalid number, or one with more than 15 digits");
        return new YarnLiteral(number);
    }

    private YarnLiteral ReadString()
    {
        var text = new StringBuilder();
        for (_at++; Rest is [not '"', ..]; _at++)
            text.Append(Rest is ['\\', _, ..] ? _line[++_at] : Rest[0]);
        if (!TryConsume("\""))
            Fail("has a string without a closing quote");
        return new YarnLiteral(text.ToString());
    }

    private YarnVariable ReadVariable()
    {
        var name = TryConsume("$") ? ReadWhile(IsNameChar) : "";
        if (!IsName(name))
            Fail("has an invalid variable name; use $ followed by letters, digits and underscores");
        return new YarnVariable("$" + name);
    }

    private static bool IsName(string text) => text.Length > 0 && !char.IsDigit(text[0]) && text.All(IsNameChar);

    private static bool IsNameChar(char letter) => char.IsLetterOrDigit(letter) || letter == '_';

    private string ReadName()
    {
        SkipSpaces();
        return ReadWhile(IsNameChar);
    }

    private string ReadWhile(Func<char, bool> belongs)
    {
        var start = _at;
        while (_at < _line.Length && belongs(_line[_at]))
            _at++;
        return _line[start.._at];
    }

    /// <summary>Skips spaces, and then the text if it comes next.</summary>
    private bool TryConsume(string text)
    {
        SkipSpaces();
        var isNext = Rest.StartsWith(text);
        _at += isNext ? text.Length : 0;
        return isNext;
    }

    /// <summary>Skips spaces, and then the word if it comes next and is not the start of a longer word.</summary>
    private bool TryConsumeWord(string word)
    {
        SkipSpaces();
        return !(IsNameChar(word[0]) && Rest.Length > word.Length && IsNameChar(Rest[word.Length])) && TryConsume(word);
    }

    private void SkipSpaces() => _at = _line.Length - Rest.TrimStart().Length;
}
