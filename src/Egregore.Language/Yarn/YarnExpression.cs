using System.Collections.Immutable;

namespace Egregore.Language;

/// <summary>An expression, which evaluates to a <c>bool</c>, a finite <c>double</c> or a <c>string</c>.</summary>
public abstract record YarnExpression;

/// <summary>A constant.</summary>
/// <param name="Value">A <c>bool</c>, a finite <c>double</c> or a <c>string</c>.</param>
public sealed record YarnLiteral(object Value) : YarnExpression;

/// <summary>A variable, whose name begins with <c>$</c>.</summary>
public sealed record YarnVariable(string Name) : YarnExpression;

/// <summary>A text with expressions in braces. Its value is the values of its parts, joined.</summary>
public sealed record YarnTemplate(ImmutableArray<YarnExpression> Parts) : YarnExpression;

/// <summary>A call of a function.</summary>
public sealed record YarnCall(string Name, ImmutableArray<YarnExpression> Arguments) : YarnExpression;

/// <summary>A negation.</summary>
/// <param name="Operator"><c>not</c> or <c>-</c>.</param>
/// <param name="Operand">What is negated.</param>
public sealed record YarnUnary(string Operator, YarnExpression Operand) : YarnExpression;

/// <summary>An operation on two values of the same type.</summary>
/// <param name="Operator">
/// One of <c>and or xor</c>, <c>== !=</c>, <c>&lt; &lt;= &gt; &gt;=</c>, <c>+ -</c> and <c>* / %</c>. These groups are
/// in order of increasing precedence; as in Yarn Spinner, <c>and</c> and <c>or</c> have the same precedence.
/// </param>
/// <param name="Left">The first operand.</param>
/// <param name="Right">The second operand.</param>
public sealed record YarnBinary(string Operator, YarnExpression Left, YarnExpression Right) : YarnExpression
{
    internal static int PrecedenceOf(string name) =>
        name switch
        {
            "and" or "or" or "xor" => 1,
            "==" or "!=" => 2,
            "<" or "<=" or ">" or ">=" => 3,
            "+" or "-" => 4,
            "*" or "/" or "%" => 5,
            _ => 0,
        };
}
