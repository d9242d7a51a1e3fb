namespace Egregore.Polyfills;

/// <summary>
/// Marks a class whose public static methods take the place of the members of .NET that have their names and types.
/// </summary>
/// <remarks>
/// An instance is the first parameter, a constructor is named <c>New</c>, and a property goes by the names of its
/// accessors. The type parameters of the class come before those of the method.
/// </remarks>
/// <param name="owners">The types that have these members, or the full names of those that .NET Standard lacks.</param>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class SubstitutesAttribute(params object[] owners) : Attribute
{
    public object[] Owners => owners;
}

/// <summary>Marks a type that takes the place of a type of .NET.</summary>
/// <param name="name">The full name of that type, as IL writes it.</param>
[AttributeUsage(AttributeTargets.All, AllowMultiple = true)]
internal sealed class ReplacesAttribute(string name) : Attribute
{
    public string Name => name;
}
