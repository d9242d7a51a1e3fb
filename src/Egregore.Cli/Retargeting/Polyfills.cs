using Egregore.Server.Pages;
using Mono.Cecil;
using Mono.Cecil.Rocks;

namespace Egregore.Cli.Retargeting;

/// <summary>
/// The assembly that engines/polyfills builds. It has our own substitutes, which always apply, and those of the package
/// Polyfill, which fill what is still missing.
/// </summary>
internal sealed class Polyfills
{
    public const string FileName = Namespace + ".dll";
    public const string InitMarker = "IsExternalInit";

    private const string Namespace = "Egregore.Polyfills";

    /// <summary>The owner of the package's extension methods, which their first parameter names.</summary>
    private const string AnyOwner = "";

    /// <summary>Compilers find these by their names.</summary>
    private static readonly string[] Markers =
    [
        InitMarker,
        "IsUnmanagedAttribute",
        "NullableAttribute",
        "NullableContextAttribute",
    ];

    private readonly Dictionary<string, TypeDefinition> _types = [];
    private readonly Dictionary<(string Owner, string Signature), MethodDefinition> _own = [];
    private readonly Dictionary<(string Owner, string Signature), MethodDefinition> _ofPackage = [];

    public Polyfills(ModuleDefinition module)
    {
        Module = module;
        var isOwn = module.Types.ToLookup(type => type.Namespace == Namespace);
        foreach (var type in module.Types)
        {
            foreach (var name in NamesReplacedBy(type))
                AddType(name, type);
        }

        var owners = isOwn[true].ToDictionary(type => type, OwnersOf);
        PublishAll();
        foreach (var type in isOwn[true])
            AddOwnSubstitutes(type, owners[type]);
        foreach (var type in isOwn[false])
            AddExtensions(type);
        CustomAttributes.Filter(module, type => type is not TypeDefinition || Markers.Contains(type.Name));
    }

    public ModuleDefinition Module { get; }

    /// <summary>The type that takes the place of one of .NET; null if there is none.</summary>
    public TypeDefinition? FindType(string fullName) => _types.GetValueOrDefault(fullName);

    /// <summary>Our own substitute for a method of .NET; null if there is none.</summary>
    public MethodDefinition? FindOwn(string owner, Signature signature) =>
        _own.GetValueOrDefault((owner, signature.ToString()));

    /// <summary>The package's substitute for a method of .NET; null if there is none.</summary>
    public MethodDefinition? FindInPackage(string owner, Signature signature, bool isExtension) =>
        _ofPackage.GetValueOrDefault((owner, signature.ToString()))
        ?? (isExtension ? _ofPackage.GetValueOrDefault((AnyOwner, signature.ToString())) : null);

    /// <summary>A method of the class <c>Runtime</c>, which only rewritten code calls.</summary>
    public MethodDefinition RuntimeMethod(string name) =>
        Module.GetType(Namespace, "Runtime").Methods.Single(method => method.Name == name);

    /// <summary>The signature that a call has once its types have been replaced.</summary>
    public Signature SignatureAfter(MethodReference call) =>
        Signature.Of(call, type => (FindType(type.FullName) ?? type).FullName);

    /// <summary>Adds a type that stands for one of .NET.</summary>
    public void AddPlaceholder(string fullName, TypeDefinition type)
    {
        Publish(type);
        AddType(fullName, type);
    }

    public byte[] Write()
    {
        foreach (var body in Module.GetTypes().SelectMany(type => type.Methods).Select(method => method.Body))
        {
            if (body is null)
                continue;
            body.SimplifyMacros();
            FloatRounding.Add(body);
            body.OptimizeMacros();
        }

        MonoSignatures.Redirect(Module, this);
        Module.Resources.Add(
            new EmbeddedResource("Unicode", ManifestResourceAttributes.Private, UnicodeTables.Write())
        );
        return ServerCodeStripper.Write(Module);
    }

    /// <summary>The package's types have the names of .NET's.</summary>
    private static IEnumerable<string> NamesReplacedBy(TypeDefinition type)
    {
        var isOfDotNet = type.Namespace.StartsWith("System", StringComparison.Ordinal);
        var isNeeded = type.BaseType?.Name != nameof(Attribute) || Markers.Contains(type.Name);
        return isOfDotNet && isNeeded ? [type.FullName] : ArgumentsOf(type, "ReplacesAttribute").Cast<string>();
    }

    private void PublishAll()
    {
        // Attributes name types as text, so they are read before any type is renamed.
        _ = CustomAttributes.TypesIn(Module).Count();
        foreach (var type in Module.Types.Where(type => type.Namespace.Length > 0).ToArray())
        {
            if (Markers.Contains(type.Name))
                type.IsNotPublic = true;
            else
                Publish(type);
        }
    }

    /// <summary>In a namespace of .NET, a public type would collide with a program's own polyfills.</summary>
    private void Publish(TypeDefinition type)
    {
        // Cecil finds a type by the name with which it was added.
        Module.Types.Remove(type);
        type.IsPublic = true;
        if (type.Namespace != Namespace)
            type.Namespace = $"{Namespace}.{type.Namespace}";
        Module.Types.Add(type);
    }

    private static IEnumerable<object> ArgumentsOf(ICustomAttributeProvider member, string attribute) =>
        member
            .CustomAttributes.Where(one => one.AttributeType.Name == attribute)
            .Select(one => one.ConstructorArguments[0].Value);

    private void AddType(string name, TypeDefinition type)
    {
        _types[name] = type;
        foreach (var nested in type.NestedTypes.Where(nested => nested.IsNestedPublic))
            AddType($"{name}/{nested.Name}", nested);
    }

    private static string[] OwnersOf(TypeDefinition type) =>
        [
            .. from list in ArgumentsOf(type, "SubstitutesAttribute")
            from boxed in (CustomAttributeArgument[])list
            let owner = ((CustomAttributeArgument)boxed.Value).Value
            select owner as string ?? ((TypeReference)owner).FullName,
        ];

    private void AddOwnSubstitutes(TypeDefinition type, string[] owners)
    {
        foreach (var method in type.Methods.Where(method => method is { IsPublic: true, IsStatic: true }))
        {
            foreach (var owner in owners)
                _own.Add((owner, Signature.Of(method).ToString()), method);
        }
    }

    /// <summary>
    /// The compiler writes the members of an extension block twice: as static methods, and as declarations in a nested
    /// type. The latter name a marker type, which has the extended type as a parameter.
    /// </summary>
    private void AddExtensions(TypeDefinition type)
    {
        var methods = type.Methods.Where(method => method is { IsPublic: true, IsStatic: true }).ToArray();
        foreach (var method in methods.Where(method => method.CustomAttributes.Any(IsExtension)))
            _ofPackage.TryAdd((AnyOwner, Signature.Of(method).ToString()), method);
        foreach (var block in type.NestedTypes.Where(nested => nested.CustomAttributes.Any(IsExtension)).ToArray())
        {
            foreach (var declared in block.Methods)
            {
                var marker = (string)ArgumentsOf(declared, "ExtensionMarkerAttribute").Single();
                var extended = block.NestedTypes.Single(one => one.Name == marker).Methods[0].Parameters[0];
                foreach (var method in methods.Where(method => Implements(method, declared)))
                {
                    var owner = extended.ParameterType.GetElementType().FullName;
                    _ofPackage.TryAdd((owner, Signature.Of(method).ToString()), method);
                }
            }

            type.NestedTypes.Remove(block);
        }

        static bool IsExtension(CustomAttribute attribute) => attribute.AttributeType.Name == "ExtensionAttribute";

        static bool Implements(MethodDefinition method, MethodDefinition declared) =>
            method.Name == declared.Name
            && method.ReturnType.Name == declared.ReturnType.Name
            && NamesOf(method).Skip(declared.HasThis ? 1 : 0).SequenceEqual(NamesOf(declared));

        static IEnumerable<string> NamesOf(MethodDefinition method) =>
            method.Parameters.Select(parameter => $"{parameter.ParameterType.Name} {parameter.Name}");
    }
}
