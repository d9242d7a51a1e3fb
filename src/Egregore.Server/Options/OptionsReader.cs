using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Egregore.Server.Access;
using Egregore.Server.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;

namespace Egregore.Server.Options;

/// <summary>
/// Binds a configuration section to options, and validates them. Unlike <see cref="ConfigurationBinder"/> alone, it
/// names the source of a mistake, and replaces lists instead of merging them by index.
/// </summary>
/// <param name="root">The sources. If it is null, errors name none, and lists are merged.</param>
internal sealed class OptionsReader(IConfigurationRoot? root)
{
    /// <param name="options">The defaults, which are overwritten.</param>
    /// <param name="section">The values. Null: the defaults are only validated.</param>
    /// <param name="prefix">What comes before each name in an error, such as <c>Shop:</c>.</param>
    /// <param name="others">Keys of the section that are read elsewhere.</param>
    /// <exception cref="EgregoreEnvironmentException">A key is unknown, or a value is invalid.</exception>
    public void Read(object options, IConfiguration? section, string prefix, string[] others)
    {
        if (section is not null)
            Bind(options, section, prefix, others);
        if (OptionBounds.Check(options, prefix) is not { } problem)
            return;
        throw Error(problem.Message, problem.Key is null ? null : section?.GetSection(problem.Key));
    }

    private void Bind(object options, IConfiguration section, string prefix, string[] others)
    {
        var properties = OptionBounds
            .Configurable(options.GetType())
            .ToDictionary(property => property.Name, StringComparer.OrdinalIgnoreCase);
        if (prefix.Length > 0 && section is IConfigurationSection { Value.Length: > 0 } valued)
        {
            var example = prefix + properties.Keys.FirstOrDefault();
            throw Error($"{prefix[..^1]} is a section; set one of its options, such as {example}", valued);
        }

        foreach (var entry in section.GetChildren().ExceptBy(others, entry => entry.Key, properties.Comparer))
        {
            if (!properties.TryGetValue(entry.Key, out var property))
                throw Unknown(entry, prefix, [.. properties.Keys, .. others]);
            var name = prefix + property.Name;
            if (OptionBounds.IsSection(property))
            {
                var inner = property.GetValue(options) ?? Activator.CreateInstance(property.PropertyType)!;
                Bind(inner, entry, name + ":", []);
                property.SetValue(options, inner);
            }
            else if (NamedSectionOf(property.PropertyType) is { } each)
            {
                property.SetValue(options, ReadSections(entry, each, name));
            }
            else if (entry.Exists())
            {
                var type = property.PropertyType;
                property.SetValue(
                    options,
                    ElementOf(type) is { } element
                        ? ReadList(entry, element, name)
                        : ReadValue(entry, type, name, BoundsOf(property))
                );
            }
        }
    }

    /// <summary>The element type of an array, or of an interface that an array implements.</summary>
    public static Type? ElementOf(Type type) =>
        type.IsArray && type != typeof(byte[]) ? type.GetElementType()
        : type.GenericTypeArguments is [var element] && element.MakeArrayType().IsAssignableTo(type) ? element
        : null;

    /// <summary>The value type of a dictionary of sections by name; null for any other type.</summary>
    public static Type? NamedSectionOf(Type type) =>
        type.GenericTypeArguments is [var key, { IsClass: true } each]
        && key == typeof(string)
        && each.GetConstructor([]) is not null
            ? each
            : null;

    /// <summary>Reads a dictionary whose keys are names and whose values are sections.</summary>
    private IDictionary ReadSections(IConfigurationSection sections, Type type, string name)
    {
        var all = (IDictionary)Activator.CreateInstance(typeof(Dictionary<,>).MakeGenericType(typeof(string), type))!;
        foreach (var entry in sections.GetChildren())
            Bind(all[entry.Key] = Activator.CreateInstance(type)!, entry, $"{name}:{entry.Key}:", []);
        return all;
    }

    /// <summary>Reads a list from the last source that sets it. A single value is a list of one.</summary>
    private Array ReadList(IConfigurationSection list, Type element, string name)
    {
        var source = SourceOf(list);
        var entries = list.GetChildren().Where(entry => SourceOf(entry) == source).ToList();
        if (entries is [] && list.Value is { Length: > 0 })
            entries.Add(list);
        var values = Array.CreateInstance(element, entries.Count);
        for (var i = 0; i < entries.Count; i++)
            values.SetValue(ReadValue(entries[i], element, name), i);
        return values;
    }

    private object? ReadValue(IConfigurationSection entry, Type type, string name, string bounds = "")
    {
        var plain = Nullable.GetUnderlyingType(type) ?? type;
        var isScalar = plain.IsValueType || plain == typeof(string) || plain == typeof(ApiKey);
        if (isScalar && entry.GetChildren().FirstOrDefault(one => SourceOf(one) == SourceOf(entry)) is { } child)
            throw Error($"{name} must be a single value, not a list or a section", child);
        try
        {
            if (type == typeof(ApiKey))
                return ApiKey.Parse(entry.Value ?? "");
            return entry.Get(type, binder => binder.ErrorOnUnknownConfiguration = true);
        }
        catch (EgregoreEnvironmentException e)
        {
            throw Error($"{name}: {e.Message}", entry);
        }
        catch (Exception e) when (e is InvalidOperationException or FormatException)
        {
            // The exception is dropped, because its message may quote a secret.
            throw Error(
                Expected(plain) is { } expected ? $"{name} is '{entry.Value}'; it must be {expected}{bounds}"
                    : type == typeof(byte[]) ? $"{name} must be written in Base64"
                    : $"{name} cannot be read as {plain.Name}",
                entry
            );
        }
    }

    private static string BoundsOf(PropertyInfo property) =>
        property.GetCustomAttribute<RangeAttribute>() switch
        {
            null => "",
            { Maximum: int.MaxValue } range => $", {OptionBounds.Describe(range)} and at most {int.MaxValue}",
            var range => $", {OptionBounds.Describe(range)}",
        };

    /// <summary>Describes a type whose values are not secrets. Null for any other.</summary>
    private static string? Expected(Type type) =>
        type.IsEnum ? $"one of {string.Join(", ", Enum.GetNames(type))}"
        : type == typeof(bool) ? "true or false"
        : type == typeof(TimeSpan) ? "a duration, HH:MM:SS"
        : type == typeof(double) || type == typeof(float) ? "a number"
        : type.IsPrimitive ? "a whole number in plain digits"
        : null;

    private EgregoreEnvironmentException Unknown(IConfigurationSection entry, string prefix, string[] known)
    {
        var message = $"{prefix}{entry.Key} is not an option";
        if (known.MinBy(name => Distance(name, entry.Key)) is { } nearest)
            message += $"; the nearest name is {prefix}{nearest}";
        if (prefix.Length == 0 && entry.GetChildren().Any())
            message += ". A module's section needs that module";
        return Error(message, entry);
    }

    private EgregoreEnvironmentException Error(string message, IConfigurationSection? entry)
    {
        var source = (entry is null ? null : SourceOf(entry)) switch
        {
            null => null,
            FileConfigurationProvider { Source: var file } => file.FileProvider?.GetFileInfo(file.Path!).PhysicalPath
                ?? file.Path,
            EnvironmentVariablesConfigurationProvider and var variables =>
                $"the environment variable {FirstKey(variables, entry!.Path).Replace(":", "__")}",
            CommandLineConfigurationProvider => "the command line",
            var other => other.ToString(),
        };
        return new EgregoreEnvironmentException(source is null ? message : $"{message} (set by {source})");
    }

    private IConfigurationProvider? SourceOf(IConfigurationSection entry) =>
        root?.Providers.LastOrDefault(source =>
            source.TryGet(entry.Path, out _) || source.GetChildKeys([], entry.Path).Any()
        );

    private static string FirstKey(IConfigurationProvider source, string path) =>
        !source.TryGet(path, out _) && source.GetChildKeys([], path).FirstOrDefault() is { } child
            ? FirstKey(source, $"{path}:{child}")
            : path;

    /// <summary>
    /// The Levenshtein distance, ignoring case. A name that contains the other, as <c>SessionsMax</c> contains
    /// <c>Sessions</c>, is at most 2 away.
    /// </summary>
    private static int Distance(string known, string actual)
    {
        var row = Enumerable.Range(0, actual.Length + 1).ToArray();
        foreach (var letter in known)
        {
            var diagonal = row[0]++;
            for (var i = 1; i < row.Length; i++)
            {
                var change = diagonal + (char.ToUpperInvariant(letter) == char.ToUpperInvariant(actual[i - 1]) ? 0 : 1);
                diagonal = row[i];
                row[i] = Math.Min(change, Math.Min(row[i], row[i - 1]) + 1);
            }
        }

        return known.Contains(actual, StringComparison.OrdinalIgnoreCase) ? Math.Min(row[^1], 2) : row[^1];
    }
}
