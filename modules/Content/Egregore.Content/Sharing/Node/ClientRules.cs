using Egregore.Content.Kernels;
using Egregore.Modules;

namespace Egregore.Content.Sharing.Node;

/// <summary>The catalog's rules and the game's kernels. All clients use the same fuel, and so agree.</summary>
internal sealed class ClientRules(IClientModuleContext host, ContentCatalog catalog)
{
    public ContentCatalog Catalog => catalog;

    /// <summary>False if the game has validator kernels that this client cannot run.</summary>
    public bool CanValidate => host.RunsKernels || catalog.Options.Kernels.All(one => one.Role != ModRole.Validator);

    /// <summary>A group's voters may all be one attacker, so only a client that checks every rule takes part.</summary>
    public bool AllowsGroups => CanValidate && !catalog.IsServerFirst;

    /// <summary>Returns why an asset is invalid, or null.</summary>
    public string? Validate(ReadOnlySpan<byte> bytes, out Asset asset) =>
        catalog.Check(bytes, out asset).FirstMessage
        ?? Run(ModRole.Validator, bytes.ToArray())
            .Select(output =>
                output is null ? "A validator of this game has failed." : ContentKernel.ReadVerdict(output)
            )
            .FirstOrDefault(problem => problem is not null);

    /// <summary>The outputs of the game's kernels with a role; null for each that has failed.</summary>
    public IEnumerable<byte[]?> Run(ModRole role, byte[] input) =>
        from kernel in catalog.Options.Kernels
        where kernel.Role == role && host.RunsKernels
        select host.RunKernel(kernel.Code, input, ContentKernel.FuelMax, ContentKernel.OutputBytesMax);
}
