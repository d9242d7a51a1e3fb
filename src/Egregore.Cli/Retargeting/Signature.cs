using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>A method in a form in which it is equal to the static method that can take its place.</summary>
/// <remarks>
/// An instance is the first parameter, and a constructor is a method <c>New</c>. Type parameters go by their numbers,
/// and those of the class come first. It makes no difference whether the first parameter is passed by reference.
/// </remarks>
internal sealed class Signature(string name, int arity, string[] parameters, string result)
{
    public const string FormatProvider = "System.IFormatProvider";

    public int ParameterCount => parameters.Length;

    public bool HasFormatProvider => parameters.Contains(FormatProvider);

    public static Signature Of(MethodDefinition method) => Of(method, static type => type.FullName);

    /// <param name="method">A method, or a call of one.</param>
    /// <param name="nameOf">Gives the full name of a type that is not built from others.</param>
    public static Signature Of(MethodReference method, Func<TypeReference, string> nameOf)
    {
        method = method.GetElementMethod();
        var owner = method.DeclaringType;
        var ownerArity = (owner as GenericInstanceType)?.GenericArguments.Count ?? owner.GenericParameters.Count;
        var self = WithArguments(owner.GetElementType(), Enumerable.Range(0, ownerArity).Select(i => $"#{i}"));
        var isConstructor = method.Name == ".ctor";
        List<string> parameters = method.HasThis && !isConstructor ? [self] : [];
        parameters.AddRange(method.Parameters.Select(parameter => Write(parameter.ParameterType)));
        if (parameters.Count > 0)
            parameters[0] = parameters[0].TrimEnd('&');
        return new(
            isConstructor ? "New" : method.Name,
            ownerArity + method.GenericParameters.Count,
            [.. parameters],
            isConstructor ? self : Write(method.ReturnType)
        );

        string Write(TypeReference type) =>
            type switch
            {
                GenericParameter { Type: GenericParameterType.Method } own => $"#{ownerArity + own.Position}",
                GenericParameter parameter => $"#{parameter.Position}",
                GenericInstanceType generic => WithArguments(
                    generic.ElementType,
                    generic.GenericArguments.Select(Write)
                ),
                IModifierType modified => Write(modified.ElementType),
                ByReferenceType reference => Write(reference.ElementType) + "&",
                PointerType pointer => Write(pointer.ElementType) + "*",
                ArrayType array => $"{Write(array.ElementType)}[{array.Rank}]",
                _ => nameOf(type),
            };

        string WithArguments(TypeReference type, IEnumerable<string> arguments) =>
            string.Join(',', arguments) is { Length: > 0 } list ? $"{nameOf(type)}<{list}>" : nameOf(type);
    }

    /// <summary>The overload that also takes a format provider, at an index.</summary>
    public Signature WithFormatProvider(int index) =>
        new(name, arity, [.. parameters[..index], FormatProvider, .. parameters[index..]], result);

    public override string ToString() => $"{result} {name}`{arity}({string.Join(',', parameters)})";
}
