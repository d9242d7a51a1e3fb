using System.Collections.Immutable;

namespace Egregore.Content;

/// <summary>A kernel with its manifest. It runs only in a worker of the studio, never in a game's rules.</summary>
/// <param name="Name">Installing a mod replaces its author's other versions with this name.</param>
/// <param name="Role">What it does.</param>
/// <param name="Code">Metered WebAssembly (docs/guides/content-kernels.md).</param>
/// <param name="Version">Three numbers, such as <c>1.2.0</c>.</param>
/// <param name="Dependencies">The mods that are installed with it, by id, which pins their code and versions.</param>
public sealed record ContentMod(
    string Name,
    ModRole Role,
    [Between(8, 13_000)] ReadOnlyMemory<byte> Code,
    string Version = "1.0.0",
    [Between(0, 8)] ImmutableArray<string> Dependencies = default
)
{
    internal static void Check(ContentMod mod, ContentCheck check)
    {
        check.Require(mod.Code.Span.StartsWith("\0asm\u0001\0\0\0"u8), "The code is not WebAssembly.", nameof(Code));
        check.Require(
            mod.Version.Split('.') is { Length: 3 } parts
                && parts.All(part => part is not "" && part.All(char.IsAsciiDigit)),
            "Write the version as three numbers, such as 1.2.0.",
            nameof(Version)
        );
        for (var i = 0; i < mod.Dependencies.Length; i++)
        {
            check.Require(
                Sharing.ContentId.TryParse(mod.Dependencies[i], out _),
                "Paste the id of a mod from its card.",
                $"{nameof(Dependencies)}.{i}"
            );
        }
    }
}
