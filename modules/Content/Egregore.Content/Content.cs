using Egregore.Content.Words;
using Egregore.Protocol;

namespace Egregore.Content;

#pragma warning disable EGGAME105 // The mutable fields are caches.

/// <summary>
/// Makes a record a kind of asset, which players edit in the studio, share, rate and enter in contests. Reducers load
/// one with <see cref="ContentRules.FindAsset{T}"/>. See docs/guides/content.md.
/// </summary>
/// <typeparam name="T">
/// A record of numbers, booleans, strings, enums, bytes, records and <c>ImmutableArray</c>s of these. Its first string
/// is the asset's name.
/// </typeparam>
public sealed class Content<T>() : ContentKind(typeof(T))
    where T : class
{
    /// <summary>
    /// Validates the rules beyond the fields' bounds, which have already been checked. It runs on every client and on
    /// the server, so it must be deterministic. If it throws, the asset is invalid. Default: no rules.
    /// </summary>
    public Action<T, ContentCheck>? Validate { get; init; }

    /// <summary>Makes a random asset. The studio tries 32 seeds for a valid one. Default: no generator.</summary>
    public Func<DeterministicRandom, T>? Generate { get; init; }

    /// <summary>
    /// Draws a valid asset as the content of an SVG image of 64 by 64 units. Default: the studio shows its first grid.
    /// </summary>
    public Func<T, string>? Preview { get; init; }

    /// <summary>
    /// Read the assets that have an earlier <see cref="ContentKind.Version"/>, or do not fit the record. The first that
    /// takes an asset converts it. A server refuses to start while it has an asset that none takes. Default: none.
    /// </summary>
    public IReadOnlyList<AssetMigration<T>> Migrations { get; init; } = [];

    /// <summary>A generator that follows a theme, a level and tags.</summary>
    internal Func<Recipe, T>? Follow { get; init; }

    internal Func<T, AssetData> Wrap
    {
        get =>
            field
            ?? (
                value =>
                    AssetData.Custom(
                        new Custom
                        {
                            Kind = Kind,
                            Version = Version,
                            Record = Codec.Write(value),
                        }
                    )
            );
        init;
    }

    internal Func<AssetData, T> Unwrap
    {
        get => field ?? (data => (T)(data.Value is Custom custom ? Codec.Read(Upgrade(custom)!)! : data.Value));
        init;
    }

    internal override bool CanGenerate => Generate is not null || Follow is not null;

    internal override IEnumerable<(int Version, FieldForm? Form)> Forms =>
        [(Version, Form), .. Migrations.Select(one => (one.Version, one.Codec?.Form))];

    /// <summary>Returns the bytes in which a value is shared. It does not validate them.</summary>
    public byte[] Encode(T value) =>
        new Asset
        {
            Data = Wrap(value),
            Theme = Type == AssetDataType.Custom ? "" : Names.Themes[0],
            Level = 1,
        }.ToArray();

    /// <inheritdoc/>
    public override IReadOnlyList<Module> Complete(IReadOnlyList<Module> modules) =>
        modules.Any(module => module is ContentModule) ? modules : [.. modules, new ContentModule()];

    internal override void Check(AssetData data, ContentCheck check)
    {
        try
        {
            if (data.Value is Custom custom)
                FieldRules.Check(custom.Record.Name is "" ? Upgrade(custom) : null, Form, check);
            if (check.Problems.Count > 0)
                return;
            var value = Unwrap(data);
            Validate?.Invoke(value, check);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            check.Report($"The game's rules cannot check this {Kind}: {e.GetBaseException().Message}");
        }
    }

    internal override string? FindMisfit(Custom asset)
    {
        try
        {
            if (Upgrade(asset) is { } record)
                return FieldRules.FindMisfit(record, Form);
            return Migrations.Any(one => one.Takes(asset))
                ? null
                : $"No migration takes it from version {asset.Version}.";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"Its migration throws {e.GetBaseException().GetType().Name}: {e.GetBaseException().Message}";
        }
    }

    internal override AssetData Make(Recipe recipe) => Wrap(Follow?.Invoke(recipe) ?? Generate!(new(recipe.Seed)));

    internal override string Draw(AssetData valid)
    {
        try
        {
            return Preview?.Invoke(Unwrap(valid)) ?? "";
        }
        // One asset must not prevent the listing of the whole library.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"<text y='32' font-size='4' fill='red'>Preview: {e.GetType().Name}</text>";
        }
    }

    internal override FieldValue ToFields(AssetData valid) => Codec.Write(Unwrap(valid));

    internal override AssetData FromFields(FieldValue fields) => Wrap((T)Codec.Read(fields)!);

    /// <summary>
    /// An untrusted asset's fields as this version would have them; null if it has none for the asset.
    /// </summary>
    private FieldValue? Upgrade(Custom asset)
    {
        var own = asset.Version == Version ? Codec.Rename(asset.Record) : null;
        var migration = Migrations.FirstOrDefault(one => one.Takes(asset));
        if (migration is null || (own is not null && FieldRules.Fits(own, Form)))
            return own;
        return migration.Convert(asset) is { } converted ? Codec.Write(converted) : null;
    }
}
