namespace Egregore.Modules;

/// <summary>
/// Marks a struct whose module manages the rows that contain it. A table can have one such field, and no scope.
/// </summary>
/// <param name="manager">
/// A static class. Generated code calls <c>Add(table, field, get, with, handler)</c> to register such a table, and
/// <c>Blend(from, to, fraction, current)</c> to interpolate the field, if it has smoothed members.
/// </param>
/// <param name="smoothed">The members of the struct that clients interpolate.</param>
[AttributeUsage(AttributeTargets.Struct)]
public sealed class ManagedFieldAttribute(Type manager, params string[] smoothed) : Attribute
{
    /// <summary>The class that generated code calls.</summary>
    public Type Manager => manager;

    /// <summary>The members that clients interpolate.</summary>
    public IReadOnlyList<string> Smoothed => smoothed;
}

/// <summary>
/// Marks the attribute with which a game declares the handler of a table with a <see cref="ManagedFieldAttribute">
/// managed field</see>: <c>void Name(ReducerContext ctx, Row row, Argument argument)</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class RowHandlerAttribute(Type fieldType, Type argumentType) : Attribute
{
    /// <summary>The type of the managed field.</summary>
    public Type FieldType => fieldType;

    /// <summary>The type of the handler's last parameter.</summary>
    public Type ArgumentType => argumentType;
}

/// <summary>The build checks each method and lambda that takes this type for determinism, like a reducer.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class DeterministicContextAttribute(string subject, string advice = "") : Attribute
{
    /// <summary>What errors call such a method, as in <c>A validator</c>.</summary>
    public string Subject => subject;

    /// <summary>Completes the error "… uses X, but"; if it is empty, errors are worded as for a reducer.</summary>
    public string Advice => advice;
}

/// <summary>
/// Marks a base class whose instances outlive the calls of their rules. The build refuses rules that change the fields
/// of a derived class, or the variables of its constructor.
/// </summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class StatelessAttribute : Attribute;

/// <summary>
/// The package <c>Egregore</c> adds it to each class library, so that rules may call that library. Unless the library
/// has a game or a module, its build checks all of its public code for determinism.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly)]
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
public sealed class RulesAttribute : Attribute;
