using System.Collections.Immutable;

namespace Egregore.Language;

/// <summary>
/// The services that a <see cref="YarnRunner"/> needs from its host. Its exceptions pass through the runner.
/// </summary>
public interface IYarnContext
{
    /// <summary>The value that <see cref="Store"/> was last given for a name; null if there is none.</summary>
    object? Load(string name);

    /// <summary>Stores a variable, a node's visit count, or that a <c>once</c> has run.</summary>
    /// <param name="name">Only the names of variables begin with <c>$</c>.</param>
    /// <param name="value">A <c>bool</c>, a finite <c>double</c>, or a <c>string</c> of up to 1,000 characters.</param>
    void Store(string name, object value);

    /// <summary>A random number from 0 up to but excluding <paramref name="count"/>, which is at least 1.</summary>
    int Draw(int count);

    /// <summary>Runs a command or a function that was declared to <see cref="YarnProgram"/>.</summary>
    /// <param name="name">Its name in Yarn.</param>
    /// <param name="arguments">Values of its parameters' types. Optional ones may be left out.</param>
    /// <returns>A function's value.</returns>
    object? Invoke(string name, object[] arguments);
}

/// <summary>The types of a host's command or function.</summary>
/// <param name="Result">Its return type; <c>void</c> for a command.</param>
/// <param name="Parameters">The types of its parameters.</param>
/// <param name="OptionalCount">How many of the last parameters a script may leave out.</param>
public sealed record YarnSignature(Type Result, ImmutableArray<Type> Parameters, int OptionalCount = 0)
{
    /// <summary>
    /// Whether all its types can be used: <c>bool</c>, <c>string</c>, <c>int</c>, <c>long</c>, <c>double</c>, or an
    /// enum, which is a string in Yarn.
    /// </summary>
    public bool IsValid =>
        (Result == typeof(void) ? Parameters : Parameters.Add(Result)).All(type =>
            YarnValues.TypeFor(type) is not null
        );
}

/// <summary>An error in a Yarn script. The message names the file and the line.</summary>
public sealed class YarnException(string message) : Exception(message);
