using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>A use of something that .NET Standard and the polyfills lack, or that gives other results there.</summary>
/// <param name="Assembly">The name of the assembly that uses it.</param>
/// <param name="User">The method or type that uses it; empty if that is not known.</param>
/// <param name="Name">The member or type, such as <c>System.Int128.Parse(String)</c>.</param>
/// <param name="Difference">How its results differ, and what to do; empty if it is missing.</param>
internal sealed record Gap(string Assembly, string User, string Name, string Difference = "")
{
    public bool IsMissing => Difference.Length == 0;

    /// <summary>A line for the game's developer.</summary>
    public string Describe()
    {
        var problem = IsMissing ? "which Unity lacks" : $"which differs in Unity: {Difference}";
        return $"{(User.Length > 0 ? User : Assembly)} uses {Name}, {problem}";
    }

    public static string NameOf(MemberReference member)
    {
        var name = $"{member.DeclaringType.GetElementType().FullName}.{member.Name}";
        if (member is not MethodReference method)
            return name;
        var call = $"{name}({string.Join(", ", method.Parameters.Select(one => NameOf(one.ParameterType)))})";
        return method.Name == "op_Explicit" ? $"{call} to {NameOf(method.ReturnType)}" : call;
    }

    /// <summary>The method as its author has named it, also for a lambda or a state machine in it.</summary>
    public static string UserOf(MethodDefinition method)
    {
        var (type, name) = (method.DeclaringType, method.Name);
        for (; type.IsNested && type.Name.StartsWith('<'); type = type.DeclaringType)
            name = name.StartsWith('<') ? name : type.Name;
        var written = name.StartsWith('<') ? name.TrimStart('<').Split('>')[0] : name;
        return $"{type.Name}.{written}";
    }

    private static string NameOf(TypeReference type) =>
        type switch
        {
            GenericParameter => "T",
            GenericInstanceType generic =>
                $"{generic.Name.Split('`')[0]}<{string.Join(", ", generic.GenericArguments.Select(NameOf))}>",
            ArrayType array => NameOf(array.ElementType) + "[]",
            TypeSpecification other => NameOf(other.ElementType),
            _ => type.Name,
        };
}
