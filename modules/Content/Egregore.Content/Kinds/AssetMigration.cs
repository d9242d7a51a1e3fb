using System.Diagnostics.CodeAnalysis;

namespace Egregore.Content;

#pragma warning disable EGGAME105 // The mutable field is a cache.

/// <summary>Creates the entries of <see cref="Content{T}.Migrations"/>.</summary>
public static class AssetMigration
{
    /// <summary>Converts the assets of a version that fit an earlier record.</summary>
    /// <param name="version">The kind's <see cref="ContentKind.Version"/> when they were made.</param>
    /// <param name="convert">Returns the current record, or null to retire the asset. It must be deterministic.</param>
    /// <typeparam name="TOld">A copy of the earlier record, with its attributes.</typeparam>
    /// <typeparam name="T">The current record.</typeparam>
    public static AssetMigration<T> From<TOld, T>(int version, Func<TOld, T?> convert)
        where TOld : class
        where T : class => new(version, typeof(TOld), old => convert((TOld)old));

    /// <summary>Retires all assets of a version that nothing else reads. They stay stored, but are not found.</summary>
    /// <inheritdoc cref="From" path="/param[@name='version']"/>
    /// <typeparam name="T">The current record.</typeparam>
    public static AssetMigration<T> Retire<T>(int version)
        where T : class => new(version, record: null, _ => null);
}

/// <summary>
/// Reads assets of an earlier version of a kind. An asset's id is the hash of its bytes, so those never change, and it
/// is converted each time that it is read.
/// </summary>
/// <typeparam name="T">The current record.</typeparam>
public sealed class AssetMigration<T>
    where T : class
{
    private readonly Type? _record;
    private readonly Func<object, T?> _convert;

    internal AssetMigration(int version, Type? record, Func<object, T?> convert)
    {
        Version = version;
        _record = record;
        _convert = convert;
    }

    internal int Version { get; }

    /// <summary>Null if it takes any asset.</summary>
    internal FieldCodec? Codec
    {
        [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "See ILLink.Descriptors.xml.")]
        [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Exported clients do not run the module.")]
        get => field ??= _record is null ? null : FieldCodecs.Of(_record, _record.Name);
    }

    internal bool Takes(Custom asset) =>
        asset.Version == Version && (Codec is null || FieldRules.Fits(Codec.Rename(asset.Record), Codec.Form));

    /// <summary>Expects an asset that it <see cref="Takes"/>.</summary>
    internal T? Convert(Custom asset) => Codec is null ? null : _convert(Codec.Read(Codec.Rename(asset.Record))!);
}
