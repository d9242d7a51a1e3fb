using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Cli.Retargeting;

/// <summary>The libraries that bring parts of .NET to .NET Standard, such as System.Collections.Immutable.</summary>
internal static class Libraries
{
    private const string NetStandard = "netstandard";

    /// <summary>
    /// Returns them by their files' names. Those for .NET Standard 2.0 name packages, such as System.Memory, which are
    /// part of 2.1, and older versions of each other. The copies name only what is there.
    /// </summary>
    /// <param name="modules">The libraries, and .NET Standard's reference assembly.</param>
    /// <param name="polyfills">See <see cref="MonoSignatures"/>.</param>
    public static IEnumerable<(string Name, byte[] Image)> Write(ModuleDefinition[] modules, Polyfills polyfills)
    {
        var present = modules.Select(module => module.Assembly.Name).ToDictionary(name => name.Name);
        foreach (var module in modules.Where(module => module.Assembly.Name.Name != NetStandard))
        {
            foreach (var reference in module.AssemblyReferences)
            {
                var actual = present.GetValueOrDefault(reference.Name, present[NetStandard]);
                reference.Name = actual.Name;
                reference.Version = actual.Version;
                reference.PublicKeyToken = actual.PublicKeyToken;
            }

            if (module.HasTypeReference("System.ReadOnlySpan`1"))
                MonoSignatures.Redirect(module, polyfills);
            yield return (module.Name, ServerCodeStripper.Write(module));
        }
    }
}
