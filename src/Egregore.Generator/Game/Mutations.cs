using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Egregore.Generator.Game;

/// <summary>
/// Finds where code changes an object that a long-lived field holds: directly, through a local variable, or in a method
/// of the same project that receives it.
/// </summary>
internal sealed class Mutations(Compilation compilation)
{
    /// <summary>The parameter number that stands for <c>this</c>.</summary>
    private const int This = -1;

    /// <summary>The name prefixes of methods that change a collection, a span or a <c>StringBuilder</c>.</summary>
    private static readonly string[] Mutators =
    [
        "Add",
        "Append",
        "Clear",
        "Dequeue",
        "Enqueue",
        "ExceptWith",
        "Fill",
        "GetOrAdd",
        "GetValueRefOrAdd",
        "Insert",
        "IntersectWith",
        "Pop",
        "Push",
        "Remove",
        "Replace",
        "Reverse",
        "Set",
        "Sort",
        "SymmetricExceptWith",
        "TryAdd",
        "TryDequeue",
        "TryPop",
        "TryRemove",
        "TryTake",
        "TryUpdate",
        "UnionWith",
    ];

    private readonly List<Use> _uses = [];

    /// <summary>Records what an operation changes or passes to another method. Thread-safe.</summary>
    public void Read(IOperation operation, ISymbol owner)
    {
        if (Nondeterminism.IsWritten(operation) && ContainerOf(operation) is { } container)
        {
            Add(container, null, 0);
        }
        if (operation is not IInvocationOperation { TargetMethod: var method } call)
        {
            return;
        }
        if (SymbolEqualityComparer.Default.Equals(method.ContainingAssembly, compilation.Assembly))
        {
            Add(call.Instance, method, This);
            foreach (var argument in call.Arguments.Where(argument => argument.Parameter is not null))
            {
                Add(argument.Value, method, argument.Parameter!.Ordinal);
            }
        }
        else if (IsMutator(method))
        {
            Add(call.Instance ?? call.Arguments.FirstOrDefault()?.Value, null, 0);
        }

        void Add(IOperation? value, IMethodSymbol? callee, int parameter)
        {
            if (SourceOf(value) is { } source)
            {
                lock (_uses)
                {
                    _uses.Add(new Use(owner, source, callee?.OriginalDefinition, parameter));
                }
            }
        }
    }

    /// <summary>
    /// Returns, for each member, the references to fields whose objects it changes. Call it after all code has been
    /// read.
    /// </summary>
    public ILookup<ISymbol?, IMemberReferenceOperation> Find()
    {
        var changed = _uses.Where(use => use.Callee is null).ToList();
        var passed = _uses.Where(use => use.Callee is not null).ToLookup(use => (use.Callee, use.Parameter));
        var known = new HashSet<(ISymbol?, int)>();
        for (var i = 0; i < changed.Count; i++)
        {
            // A primary constructor's parameter is a part of the object.
            var parameter = changed[i].Source
                is IParameterReferenceOperation { Parameter: { ContainingSymbol.Name: not ".ctor" } own }
                ? own.Ordinal
                : This;
            if (changed[i].Source is not IMemberReferenceOperation && known.Add((changed[i].Owner, parameter)))
            {
                changed.AddRange(passed[(changed[i].Owner, parameter)]);
            }
        }
        return changed
            .Where(use => use.Source is IMemberReferenceOperation)
            .ToLookup(
                use => (ISymbol?)use.Owner,
                use => (IMemberReferenceOperation)use.Source,
                SymbolEqualityComparer.Default
            );
    }

    /// <summary>The object that contains the value that an operation refers to.</summary>
    private static IOperation? ContainerOf(IOperation operation) =>
        operation switch
        {
            IMemberReferenceOperation part => part.Instance,
            IArrayElementReferenceOperation element => element.ArrayReference,
            IImplicitIndexerReferenceOperation element => element.Instance,
            _ => null,
        };

    /// <summary>Whether a variable of this type refers to its value, and is not a copy.</summary>
    private static bool Refers(ITypeSymbol type, RefKind kind) =>
        kind != RefKind.None || type.IsReferenceType || type.IsRefLikeType;

    /// <summary>A local variable's initial value. A variable that is reassigned may hold anything.</summary>
    private static IOperation? InitializerOf(ILocalReferenceOperation variable)
    {
        IOperation body = variable;
        while (body.Parent is { } parent)
        {
            body = parent;
        }
        IOperation? initializer = null;
        foreach (var operation in body.Descendants())
        {
            if (operation is IVariableDeclaratorOperation declarator && IsSameLocal(declarator.Symbol))
            {
                initializer = declarator.Initializer?.Value ?? (declarator.Parent as IForEachLoopOperation)?.Collection;
            }
            else if (operation is ILocalReferenceOperation other && IsSameLocal(other.Local) && !other.Local.IsRef)
            {
                if (Nondeterminism.IsWritten(other))
                {
                    return null;
                }
            }
        }
        // Code with errors can define a variable in terms of itself.
        return initializer?.Syntax.Span.End <= variable.Syntax.SpanStart ? initializer : null;

        bool IsSameLocal(ILocalSymbol local) => SymbolEqualityComparer.Default.Equals(local, variable.Local);
    }

    private static bool IsMutator(IMethodSymbol method)
    {
        var (space, type) = (method.ContainingNamespace.ToDisplayString(), method.ContainingType.Name);
        var isMutable =
            (
                space.StartsWith("System.Collections", StringComparison.Ordinal)
                && space != "System.Collections.Immutable"
            )
            || (
                space.StartsWith("System", StringComparison.Ordinal)
                && type
                    is "Array"
                        or "Builder"
                        or "CollectionsMarshal"
                        or "MemoryExtensions"
                        or "Span"
                        or "StringBuilder"
            );
        return (space, type) is ("System", "Random")
            || (isMutable && Mutators.Any(start => method.Name.StartsWith(start, StringComparison.Ordinal)))
                && method.Name != "SetEquals";
    }

    /// <summary>The long-lived member, the parameter or the <c>this</c> that holds a value, or null.</summary>
    private IOperation? SourceOf(IOperation? value) =>
        value switch
        {
            null => null,
            _ when Nondeterminism.IsLongLived(value, compilation) => value,
            IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => value,
            IParameterReferenceOperation { Parameter: var parameter } => Refers(parameter.Type, parameter.RefKind)
            && parameter.ContainingSymbol
                is not IMethodSymbol { MethodKind: MethodKind.LambdaMethod or MethodKind.LocalFunction }
                ? value
                : null,
            ILocalReferenceOperation { Local: var local } variable when Refers(local.Type, local.RefKind) => SourceOf(
                InitializerOf(variable)
            ),
            IConversionOperation conversion => SourceOf(conversion.Operand),
            IInvocationOperation { TargetMethod.Name: "AsSpan", Arguments.Length: > 0 } call => SourceOf(
                call.Arguments[0].Value
            ),
            // A computed property may return a new object.
            IPropertyReferenceOperation { Property: { IsIndexer: false } property }
                when !Symbols.IsAutomatic(property) => null,
            _ => SourceOf(ContainerOf(value)),
        };

    /// <param name="Owner">The member whose code it is.</param>
    /// <param name="Source">See <see cref="SourceOf"/>.</param>
    /// <param name="Callee">The method that receives the value; null if the value is changed here.</param>
    /// <param name="Parameter">The number of the parameter that receives it.</param>
    private sealed record Use(ISymbol Owner, IOperation Source, ISymbol? Callee, int Parameter);
}
