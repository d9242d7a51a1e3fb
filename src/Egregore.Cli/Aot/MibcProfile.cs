using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Egregore.Cli.Aot;

/// <summary>Writes a list of methods in MIBC, .NET's format for profiles, which Mono's compiler reads.</summary>
/// <remarks>
/// A profile is an assembly whose code never runs. Its global method <c>AssemblyDictionary</c> names groups, and each
/// group is a method with the tokens of its members.
/// </remarks>
internal static class MibcProfile
{
    private const string Group = "Instances";

    public static void Write(IEnumerable<MethodInstance> methods, string path)
    {
        using var profile = ModuleDefinition.CreateModule(Path.GetFileName(path), ModuleKind.Dll);
        var group = AddMethod(profile, Group);
        var members = group.Body.GetILProcessor();
        foreach (var method in methods)
        {
            members.Emit(OpCodes.Ldtoken, Import(profile, method));
            members.Emit(OpCodes.Pop);
        }

        var groups = AddMethod(profile, "AssemblyDictionary").Body.GetILProcessor();
        groups.Emit(OpCodes.Ldstr, Group);
        groups.Emit(OpCodes.Ldtoken, group);
        groups.Emit(OpCodes.Pop);
        profile.Write(path, new WriterParameters { DeterministicMvid = true, Timestamp = 0 });
    }

    private static MethodDefinition AddMethod(ModuleDefinition profile, string name)
    {
        var method = new MethodDefinition(
            name,
            MethodAttributes.Public | MethodAttributes.Static,
            profile.TypeSystem.Void
        );
        profile.GetType("<Module>").Methods.Add(method);
        return method;
    }

    private static MethodReference Import(ModuleDefinition profile, MethodInstance method)
    {
        var reference = profile.ImportReference(method.Definition);
        reference.DeclaringType = profile.ImportReference(method.Owner);
        if (method.Arguments.Length == 0)
            return reference;
        var instance = new GenericInstanceMethod(reference);
        foreach (var argument in method.Arguments)
            instance.GenericArguments.Add(profile.ImportReference(argument));
        return instance;
    }
}
