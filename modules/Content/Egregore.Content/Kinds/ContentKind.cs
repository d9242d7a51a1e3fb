using System.Diagnostics.CodeAnalysis;

namespace Egregore.Content;

#pragma warning disable EGGAME105 // The mutable fields are caches.

/// <summary>A kind of asset in <see cref="Game.Modules"/>; see <see cref="Content{T}"/>.</summary>
public abstract class ContentKind : Module
{
    private protected ContentKind(Type record)
    {
        var name = record.Name.Split('`')[0].Select((c, i) => i > 0 && char.IsAsciiLetterUpper(c) ? $"-{c}" : $"{c}");
        Record = record;
        Kind = string.Concat(name).ToLowerInvariant();
    }

    /// <summary>
    /// Names the kind in stored assets, pages and tags: up to 24 lower-case letters, digits and hyphens. Default: the
    /// record's name, as in <c>battle-map</c>. Set it to the old name when you rename the record.
    /// </summary>
    public string Kind { get; init; }

    /// <summary>
    /// Raise it when stored assets need one of the <see cref="Content{T}.Migrations"/>, as for a table. Default 1.
    /// </summary>
    public int Version { get; init; } = 1;

    /// <summary>
    /// The page that plays an asset, relative to the studio, with <c>{id}</c> for its id: <c>"./?map={id}"</c>. The
    /// studio then offers <i>Play</i>. Default: none.
    /// </summary>
    public string PlayUrl { get; init; } = "";

    /// <inheritdoc/>
    public sealed override string Name => "content-" + Kind;

    /// <summary>Describes the record's fields and their bounds.</summary>
    /// <exception cref="ArgumentException">A field has a type or bounds that assets cannot have.</exception>
    public FieldForm Form => field ??= Refine is null ? Codec.Form : Refined(Codec.Form);

    internal Type Record { get; }

    /// <summary>The standard kinds have tables of their own in content.fbs.</summary>
    internal AssetDataType Type { get; init; } = AssetDataType.Custom;

    /// <summary>Changes the description of each field, where a generated record can have no attributes.</summary>
    internal Func<FieldForm, FieldForm>? Refine { get; init; }

    internal abstract bool CanGenerate { get; }

    private protected FieldCodec Codec
    {
        [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "See ILLink.Descriptors.xml.")]
        [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Exported clients do not run the module.")]
        get => field ??= FieldCodecs.Of(Record, Record.Name);
    }

    internal bool Holds(AssetData data) =>
        data.Type == Type && (data.Value is not Custom custom || custom.Kind == Kind);

    /// <summary>The forms of the records that it reads, with their versions.</summary>
    internal abstract IEnumerable<(int Version, FieldForm? Form)> Forms { get; }

    /// <summary>Why this version cannot read an asset of this kind; null if it can, or retires it on purpose.</summary>
    internal abstract string? FindMisfit(Custom asset);

    /// <summary>Checks an untrusted asset of this kind.</summary>
    internal abstract void Check(AssetData data, ContentCheck check);

    internal abstract AssetData Make(Recipe recipe);

    internal abstract string Draw(AssetData valid);

    internal abstract FieldValue ToFields(AssetData valid);

    /// <summary>Expects a value that <see cref="FieldRules"/> accepts.</summary>
    internal abstract AssetData FromFields(FieldValue fields);

    private FieldForm Refined(FieldForm form) => Refine!(form with { Fields = [.. form.Fields.Select(Refined)] });
}
