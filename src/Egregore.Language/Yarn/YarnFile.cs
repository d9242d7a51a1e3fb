using System.Collections.Immutable;

namespace Egregore.Language;

/// <summary>
/// The syntax tree of a Yarn file. It covers the language of Yarn Spinner 2, and these features of version 3: line
/// conditions, line groups, <c>once</c> and <c>detour</c>. Comments are dropped, and so are the hashtags of options and
/// of the file.
/// </summary>
/// <param name="Nodes">The nodes, in the file's order.</param>
public sealed record YarnFile(ImmutableArray<YarnNode> Nodes)
{
    /// <summary>Reads a file, in time and memory proportional to its length. Never throws for any text.</summary>
    /// <param name="text">Untrusted text.</param>
    /// <param name="file">The nodes that could be parsed.</param>
    /// <returns>Null if the syntax is valid, and otherwise one sentence that names the line.</returns>
    public static string? Parse(string text, out YarnFile file)
    {
        ArgumentNullException.ThrowIfNull(text);
        var parser = new YarnParser(text);
        file = parser.ReadFile();
        return parser.Error;
    }

    /// <summary>Writes the file. <see cref="Parse"/> reads the same nodes from it.</summary>
    public string Write() => YarnWriter.Write(this);
}

/// <summary>A part of a dialog that can be jumped to.</summary>
/// <param name="Title">Letters, digits and underscores.</param>
/// <param name="Body">The statements, in order.</param>
public sealed record YarnNode(string Title, ImmutableArray<YarnStatement> Body)
{
    /// <summary>The headers other than the title.</summary>
    public ImmutableArray<(string Name, string Value)> Headers { get; init; } = [];

    /// <summary>The node's body, and the bodies of all options and branches in it, in pre-order.</summary>
    public IEnumerable<ImmutableArray<YarnStatement>> Bodies()
    {
        var pending = new Queue<ImmutableArray<YarnStatement>>([Body]);
        while (pending.TryDequeue(out var body))
        {
            yield return body;
            foreach (var branch in body.OfType<YarnFork>().SelectMany(fork => fork.Branches))
                pending.Enqueue(branch.Body);
        }
    }
}

/// <summary>A statement of a dialog.</summary>
public abstract record YarnStatement
{
    /// <summary>Its line in the file, from 1; 0 if it was not read from a file.</summary>
    public int LineNumber { get; init; }
}

/// <summary>A line of dialog, as in <c>Mira: Good evening. #happy</c>.</summary>
/// <param name="Text">What is said.</param>
/// <param name="Speaker">The text before the first colon and space; null if there is none.</param>
public sealed record YarnLine(YarnExpression Text, YarnExpression? Speaker = null) : YarnStatement
{
    /// <summary>The hashtags, without their <c>#</c>.</summary>
    public ImmutableArray<string> Tags { get; init; } = [];
}

/// <summary>A statement that runs at most one of its branches, and then continues after them.</summary>
public abstract record YarnFork(ImmutableArray<YarnBranch> Branches) : YarnStatement;

/// <summary>Runs the first available branch. A line with a condition is read as such a statement.</summary>
public sealed record YarnIf(ImmutableArray<YarnBranch> Branches) : YarnFork(Branches);

/// <summary>Lets the player choose among the available branches (<c>-&gt;</c>).</summary>
public sealed record YarnOptions(ImmutableArray<YarnBranch> Branches) : YarnFork(Branches);

/// <summary>Runs a random available branch (<c>=&gt;</c>). The body of each begins with its line.</summary>
public sealed record YarnLineGroup(ImmutableArray<YarnBranch> Branches) : YarnFork(Branches);

/// <summary>One branch of a <see cref="YarnFork"/>.</summary>
/// <param name="If">The condition under which it is available; null for always.</param>
/// <param name="Body">The statements that it runs.</param>
/// <param name="Text">For an option, what the player says; otherwise null.</param>
public sealed record YarnBranch(YarnExpression? If, ImmutableArray<YarnStatement> Body, YarnExpression? Text = null)
{
    /// <summary>Whether it is available only until it has been taken.</summary>
    public bool IsOnce { get; init; }

    /// <inheritdoc cref="YarnStatement.LineNumber"/>
    public int LineNumber { get; init; }
}

/// <summary>Continues in another node.</summary>
/// <param name="Title">The node's title.</param>
/// <param name="IsDetour">Whether the dialog returns here when that node ends.</param>
public sealed record YarnJump(YarnExpression Title, bool IsDetour = false) : YarnStatement;

/// <summary>Ends the dialog.</summary>
public sealed record YarnStop : YarnStatement;

/// <summary>Ends the node, and with it a detour or the dialog.</summary>
public sealed record YarnReturn : YarnStatement;

/// <summary>Declares a variable, whose name begins with <c>$</c>, and its initial value.</summary>
public sealed record YarnDeclare(string Variable, YarnLiteral Value) : YarnStatement;

/// <summary>Assigns to a variable. <c>$a += 1</c> is read as <c>$a to $a + 1</c>.</summary>
public sealed record YarnSet(string Variable, YarnExpression Value) : YarnStatement;

/// <summary>Runs a command of the host, as in <c>&lt;&lt;give "red apple" {$count}&gt;&gt;</c>.</summary>
/// <param name="Name">Its first word.</param>
/// <param name="Arguments">The other words. One without an expression is a string.</param>
public sealed record YarnCommand(string Name, ImmutableArray<YarnExpression> Arguments) : YarnStatement;

/// <summary>Calls a function and drops its value (<c>&lt;&lt;call f()&gt;&gt;</c>).</summary>
public sealed record YarnEvaluate(YarnCall Call) : YarnStatement;
