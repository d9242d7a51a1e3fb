using System.Collections.Immutable;

namespace Egregore.Language;

/// <summary>Yarn files that are checked and ready for a <see cref="YarnRunner"/>. Immutable and thread-safe.</summary>
/// <remarks>
/// The files share one set of nodes and variables. A variable that is not declared gets its type from the way it is
/// used, and begins as false, 0 or the empty string.
/// </remarks>
public sealed partial class YarnProgram
{
    /// <summary>The step index that marks the end of a node.</summary>
    internal const int End = -1;

    private readonly Dictionary<string, Node> _nodes = new(StringComparer.Ordinal);
    private readonly List<Step> _steps = [];
    private readonly IReadOnlyDictionary<string, YarnSignature> _methods;

    /// <summary>Checks all names, argument counts and types.</summary>
    /// <param name="files">The files, each with the name that errors give it.</param>
    /// <param name="methods">The host's commands and functions, by their names in Yarn.</param>
    /// <exception cref="YarnException">The first error.</exception>
    public YarnProgram(
        IEnumerable<(string Name, YarnFile File)> files,
        IReadOnlyDictionary<string, YarnSignature> methods
    )
    {
        _methods = methods;
        foreach (var (name, file) in files)
        {
            foreach (var source in file.Nodes)
            {
                var node = new Node(name, source);
                if (!_nodes.TryAdd(source.Title, node))
                    throw new YarnException($"{name} has a second node titled {source.Title}; rename one.");
                node.Start = Link(node, source.Body, End);
            }
        }
        Check();
    }

    /// <summary>Returns the node with a title, or null.</summary>
    public YarnNode? Find(string title) => _nodes.GetValueOrDefault(title)?.Source;

    /// <summary>Returns the node in which a turn with options waits.</summary>
    public YarnNode NodeOf(YarnTurn turn) => _steps[turn.Position[^1]].Node.Source;

    internal Node? NodeOf(string title) => _nodes.GetValueOrDefault(title);

    internal Step StepAt(int index) => _steps[index];

    internal YarnSignature? SignatureOf(string name) =>
        _methods.GetValueOrDefault(name) ?? YarnLibrary.Functions.GetValueOrDefault(name)?.Signature;

    internal bool IsHostFunction(string name) => _methods.ContainsKey(name);

    /// <summary>Adds a step for each statement, in the file's order, and returns the first.</summary>
    /// <param name="node">The node that they are in.</param>
    /// <param name="body">The statements.</param>
    /// <param name="next">The step that follows the last one.</param>
    private int Link(Node node, ImmutableArray<YarnStatement> body, int next)
    {
        var first = _steps.Count;
        for (var i = 0; i < body.Length; i++)
            _steps.Add(new Step(node, body[i], i + 1 < body.Length ? first + i + 1 : next));
        foreach (var step in _steps.GetRange(first, body.Length))
        {
            foreach (var branch in (step.Statement as YarnFork)?.Branches ?? [])
            {
                var once = branch.IsOnce ? $"once {node.Source.Title} {++node.OnceCount}" : null;
                step.Branches.Add((branch, Link(node, branch.Body, step.Next), once));
            }
        }
        return body.IsEmpty ? next : first;
    }

    internal sealed class Node(string file, YarnNode source)
    {
        public YarnNode Source => source;

        public int Start { get; set; }

        public int OnceCount { get; set; }

        /// <summary>
        /// Whether a script queries the node's visit count. Other nodes' visits are not counted, and need no storage.
        /// </summary>
        public bool IsCounted { get; set; }

        public YarnException Error(int lineNumber, string text) => new($"{file}, line {lineNumber}: {text}.");
    }

    /// <summary>A statement, and the steps that can follow it.</summary>
    internal sealed record Step(Node Node, YarnStatement Statement, int Next)
    {
        /// <summary>For a fork: each branch, its first step, and the name under which its use is stored.</summary>
        public List<(YarnBranch Branch, int Start, string? Once)> Branches { get; } = [];
    }
}
