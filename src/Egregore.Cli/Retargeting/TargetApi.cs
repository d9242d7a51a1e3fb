using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>What retargeted code can use: .NET Standard 2.1, the polyfills, and the libraries beside them.</summary>
internal sealed class TargetApi
{
    /// <summary>The numeric types have got the functions of these classes as their own.</summary>
    private static readonly string[] FunctionsOfNumbers = ["System.Math", "System.MathF"];

    private readonly Dictionary<string, TypeDefinition> _types = [];
    private readonly Dictionary<TypeDefinition, ILookup<string, MethodDefinition>> _methods = [];
    private readonly HashSet<string> _retargeted;
    private readonly Polyfills _polyfills;

    public TargetApi(IEnumerable<ModuleDefinition> libraries, Polyfills polyfills, ModuleDefinition[] retargeted)
    {
        _polyfills = polyfills;
        _retargeted = [.. retargeted.Append(polyfills.Module).Select(module => module.Assembly.Name.Name)];
        foreach (var type in libraries.SelectMany(library => library.GetTypes()))
        {
            if (type.IsPublic || type.IsNestedPublic || type.IsNestedFamily)
                _types.TryAdd(type.FullName, type);
        }
    }

    /// <summary>Whether a type is declared outside the retargeted assemblies, and may have to move.</summary>
    public bool IsExternal(TypeReference type) =>
        type is not (ArrayType or GenericParameter)
        && type.Scope is AssemblyNameReference assembly
        && !_retargeted.Contains(assembly.Name)
        && (type.Name != Polyfills.InitMarker || assembly.Name == "System.Runtime");

    /// <summary>What an external type becomes; null if it is missing.</summary>
    public TypeDefinition? FindType(TypeReference type) => FindType(type.GetElementType().FullName);

    /// <summary>What a call of an external method becomes; null if it is missing.</summary>
    /// <param name="owner">The type that declares the method.</param>
    /// <param name="signature">The method.</param>
    /// <param name="isInstance">Whether the method has an instance.</param>
    public Replacement? FindMethod(TypeReference owner, Signature signature, bool isInstance)
    {
        var name = owner.GetElementType().FullName;
        if (_polyfills.FindOwn(name, signature) is { } own)
            return new(own, IsSubstitute: true);
        if (FindDeclared(name, signature).FirstOrDefault(one => one.HasThis == isInstance) is { } same)
            return new(same, IsSubstitute: false);
        var isExtension =
            isInstance || name == "System.Linq.Enumerable" || name.EndsWith("Extensions", StringComparison.Ordinal);
        var other = FindInMath(name, signature) ?? _polyfills.FindInPackage(name, signature, isExtension);
        return other is null ? null : new(other, IsSubstitute: true);
    }

    /// <summary>Whether a struct of .NET 11 has a method's interface, but does not have it in the target.</summary>
    public bool LacksInterface(TypeReference receiver, MethodReference method) =>
        IsExternal(receiver)
        && FindType(receiver) is { IsValueType: true, IsEnum: false } type
        && FindType(method.DeclaringType) is { IsInterface: true } wanted
        && !type.Interfaces.Any(one => one.InterfaceType.Name == wanted.Name);

    public bool HasField(FieldReference field) =>
        FindType(field.DeclaringType)?.Fields.Any(one => one.Name == field.Name) == true;

    private TypeDefinition? FindType(string name) => _polyfills.FindType(name) ?? _types.GetValueOrDefault(name);

    private MethodDefinition? FindInMath(string owner, Signature signature) =>
        FindType(owner) is { IsPrimitive: true } or { Name: nameof(Decimal) }
            ? FunctionsOfNumbers
                .Select(math => _polyfills.FindOwn(math, signature) ?? FindDeclared(math, signature).FirstOrDefault())
                .FirstOrDefault(method => method is not null)
            : null;

    private IEnumerable<MethodDefinition> FindDeclared(string owner, Signature signature)
    {
        if (FindType(owner) is not { } type)
            return [];
        if (!_methods.TryGetValue(type, out var methods))
        {
            var visible = type.Methods.Where(method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly);
            _methods[type] = methods = visible.ToLookup(method => Signature.Of(method).ToString());
        }

        return methods[signature.ToString()];
    }
}

/// <summary>The method that a call goes to.</summary>
/// <param name="Method">The method.</param>
/// <param name="IsSubstitute">Whether it is a static method of another class, and not the same member.</param>
internal sealed record Replacement(MethodDefinition Method, bool IsSubstitute);
