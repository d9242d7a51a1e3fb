using Egregore.Server.Pages;
using Mono.Cecil;
using Mono.Cecil.Rocks;

namespace Egregore.Cli.Retargeting;

/// <summary>Rewrites assemblies for .NET 11 into assemblies for .NET Standard 2.1 that compute the same bits.</summary>
/// <remarks>
/// The engine and the game take the same way, so neither has code for the older platform. Everything that differs is
/// here and in engines/polyfills (docs/internals/netstandard.md).
/// </remarks>
internal sealed class Retargeter : IDisposable
{
    private readonly ServerCodeStripper.Resolver _resolver;

    // Finds the assemblies of .NET 11, where the other finds the libraries of the same names.
    private readonly ServerCodeStripper.Resolver _originals;
    private readonly Polyfills _polyfills;
    private readonly TargetApi _target;
    private readonly ModuleDefinition[] _modules;
    private readonly ModuleDefinition[] _libraries;

    /// <param name="assemblies">The assemblies to rewrite. What they need of others must be in the target.</param>
    /// <param name="polyfillsFolder">The output of engines/polyfills, with its libraries.</param>
    /// <param name="gameFolder">Has the other assemblies that they name.</param>
    public Retargeter(IEnumerable<byte[]> assemblies, string polyfillsFolder, string gameFolder)
    {
        _resolver = new ServerCodeStripper.Resolver(gameFolder);
        _originals = new ServerCodeStripper.Resolver(gameFolder);
        _modules = [.. assemblies.Select(_resolver.Read)];
        var libraries = Directory
            .GetFiles(polyfillsFolder, "*.dll")
            .Order(StringComparer.Ordinal)
            .Select(path => _resolver.Read(File.ReadAllBytes(path)))
            .ToLookup(library => library.Name == Polyfills.FileName);
        _polyfills = new Polyfills(libraries[true].Single());
        _libraries = [.. libraries[false]];
        _target = new TargetApi(_libraries, _polyfills, _modules);
    }

    /// <summary>What the assemblies use and the target lacks. Such code throws if it runs.</summary>
    public List<Gap> Gaps { get; } = [];

    /// <summary>The types that only the rewritten code creates, which a linker must keep whole.</summary>
    public List<TypeDefinition> Prototypes { get; } = [];

    /// <summary>
    /// Returns the rewritten assemblies, the polyfills and their libraries, by their files' names. Call it once.
    /// </summary>
    public Dictionary<string, byte[]> Run()
    {
        Prototypes.AddRange(StaticInterfaceMembers.Convert(_modules, _polyfills));
        var images = _modules.ToDictionary(module => module.Assembly.Name.Name + ".dll", RewriteCode);
        // Reading a module again leaves out the references that its code no longer has.
        var scopes = new TypeScopes(_target, _polyfills, new MetadataResolver(_originals), Gaps);
        foreach (var (name, image) in images.ToArray())
            images[name] = ServerCodeStripper.Write(scopes.Rewrite(_resolver.Read(image)));
        foreach (var (name, image) in Libraries.Write(_libraries, _polyfills))
            images[name] = image;
        images[Polyfills.FileName] = _polyfills.Write();
        return images;
    }

    public void Dispose()
    {
        _resolver.Dispose();
        _originals.Dispose();
    }

    private byte[] RewriteCode(ModuleDefinition module)
    {
        var calls = new CallRedirects(module, _target, _polyfills, Gaps);
        foreach (var type in module.GetTypes().ToArray())
        {
            InlineArrays.Expand(type);
            CovariantReturns.Convert(type);
            RemoveMissingInterfaces(type);
            UnsafeAccessors.Implement(type, Gaps);
            foreach (var body in type.Methods.Where(method => method.HasBody).Select(method => method.Body))
            {
                body.SimplifyMacros();
                calls.Rewrite(body);
                FloatRounding.Add(body);
                body.OptimizeMacros();
            }
        }

        MonoSignatures.Redirect(module, _polyfills);
        CustomAttributes.Filter(module, type => !_target.IsExternal(type) || _target.FindType(type) is not null);
        return ServerCodeStripper.Write(module);
    }

    /// <summary>Such as <c>ISpanFormattable</c>. Their methods stay as ordinary ones.</summary>
    private void RemoveMissingInterfaces(TypeDefinition type)
    {
        foreach (var one in type.Interfaces.Where(one => IsMissing(one.InterfaceType)).ToArray())
            type.Interfaces.Remove(one);
        foreach (var method in type.Methods.Where(method => method.HasOverrides))
        {
            foreach (var one in method.Overrides.Where(one => IsMissing(one.DeclaringType)).ToArray())
                method.Overrides.Remove(one);
        }

        bool IsMissing(TypeReference other) => _target.IsExternal(other) && _target.FindType(other) is null;
    }
}
