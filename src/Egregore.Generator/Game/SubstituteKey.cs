namespace Egregore.Generator.Game;

/// <summary>Matches a method of .NET with its substitute. The analyzer and the weaver both compile this file.</summary>
internal static class SubstituteKey
{
    public static readonly string[] Classes =
    [
        "Egregore.Internal.Substitutes.Numbers",
        "Egregore.Internal.Substitutes.Rotations",
        "Egregore.Internal.Substitutes.Strings",
        "Egregore.Internal.Substitutes.Vectors",
    ];

    /// <summary>Whether the methods of a type can have substitutes.</summary>
    public static bool Covers(string space, string type) =>
        (space, type)
            is
                ("System", "Math" or "MathF" or "Single" or "Double" or "String")
                or
                ("System.Numerics", "Vector2" or "Vector3" or "Vector4" or "Quaternion" or "Matrix3x2");

    /// <param name="method">The method's name.</param>
    /// <param name="instance">The name of its type; null if it is static.</param>
    /// <param name="parameters">The names of the parameters' types.</param>
    /// <param name="result">The name of the result's type.</param>
    public static string Of(string method, string? instance, IEnumerable<string> parameters, string result)
    {
        var name = method switch
        {
            "op_Addition" => "Add",
            "op_Subtraction" => "Subtract",
            "op_Multiply" => "Multiply",
            "op_Division" => "Divide",
            _ => method,
        };
        return $"{result} {name}({string.Join(",", instance is null ? parameters : parameters.Prepend(instance))})";
    }
}
