using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Egregore.Cli.Commands;
using Egregore.Server;
using Egregore.Server.Core;
using Egregore.Server.Options;

namespace Egregore.Architecture.Tests;

/// <summary>
/// Prints docs/reference/options.md from the options' doc comments, attributes and defaults. A <c>value</c> tag
/// replaces a default that depends on the machine.
/// </summary>
internal sealed class OptionsReference(IEnumerable<ServerModule> modules)
{
    private const string Introduction = """
        # Options

        Every option of the server and its modules is in the configuration section `Egregore`. Each of these sources
        overrides the ones above it:

        | Source | Example |
        |---|---|
        | `appsettings.json` | `{ "Egregore": { "SessionsMax": 100, "ZoneLoad": { "BusyPlayers": 50 } } }` |
        | `appsettings.ENVIRONMENT.json` | the same, for `DOTNET_ENVIRONMENT` (by default `Production`) |
        | environment variables | `Egregore__SessionsMax=100`, `Egregore__ZoneLoad__BusyPlayers=50` |
        | `EGREGORE_API_KEYS` | `ApiKeys`, separated by commas |
        | the flags of [`serve`](commands.md#serve) | `--sessions 100 --zone-players 50` |
        | `--set` | `--set SessionsMax=100 --set ZoneLoad:BusyPlayers=50` |

        - The files are in the game's project folder, or beside a published game. Relative paths in options start at the
          working directory.
        - A list is a JSON array, numbered keys (`Egregore__Proxies__0`, `Egregore__Proxies__1`), or a single value. The
          last source that sets a list replaces all of it.
        - Options are read once, at the start. An unknown key or an invalid value ends the start with an error that
          names the key and its source. A module's section is unknown to a server without that module.
        - `Egregore:Config` holds the [game's own settings](../guides/server-side.md#configuration), under any keys.
        - An application of your own passes its configuration: `services.AddEgregore<MyGame>(builder.Configuration)`.

        """;

    private const string Number = "#,0.###";

    private readonly StringBuilder _text = new(Introduction);
    private readonly ServeFlag[] _flags = [.. ServeFlags.All, .. modules.SelectMany(module => module.Flags)];
    private readonly Dictionary<Assembly, ILookup<string, XElement>> _comments = [];
    private readonly HashSet<string> _keys = [];

    public static string Print(ServerModule[] modules)
    {
        var reference = new OptionsReference(modules);
        reference.Section(new ServerOptions(), "");
        foreach (var section in ModuleSection.Of(modules))
            reference.Section(Activator.CreateInstance(section.Type)!, section.Name + ":");
        Assert.Empty(reference._flags.SelectMany(flag => flag.Setting.Split(' ')).Except(reference._keys));
        return reference._text.ToString();
    }

    private void Section(object defaults, string prefix)
    {
        var type = defaults.GetType();
        var summary = Comment(type, $"T:{type.FullName}", "summary");
        _text.Append($"\n## {(prefix.Length == 0 ? "Server" : prefix[..^1])}\n\n{summary}\n\n");
        _text.Append("| Option | Default | Range | Description |\n|---|---|---|---|\n");
        var properties = OptionBounds
            .Configurable(type)
            .OrderBy(property => property.DeclaringType != type)
            .ThenBy(property => property.MetadataToken)
            .ToLookup(OptionBounds.IsSection);
        foreach (var property in properties[false])
            Row(property, property.GetValue(defaults), prefix + property.Name);
        foreach (var property in properties[true])
            Section(property.GetValue(defaults)!, $"{prefix}{property.Name}:");
        foreach (var property in properties[false])
        {
            if (OptionsReader.NamedSectionOf(property.PropertyType) is { } each)
                Section(Activator.CreateInstance(each)!, $"{prefix}{property.Name}:NAME:");
        }
    }

    private void Row(PropertyInfo property, object? value, string key)
    {
        _keys.Add(key);
        var (type, id) = (property.DeclaringType!, $"P:{property.DeclaringType!.FullName}.{property.Name}");
        var summary = Comment(type, id, "summary") ?? throw new InvalidOperationException($"{id} has no summary");
        var flags = _flags
            .Where(flag => flag.Setting.Split(' ').Contains(key))
            .Select(flag => $" Flag: `{flag.Name}`.");
        var shown = Comment(type, id, "value") ?? Default(value);
        _text.Append($"| `{key}` | {shown} | {Range(property)} | {summary}{string.Concat(flags)} |\n");
    }

    private static string Default(object? value) =>
        value switch
        {
            null or "" or ICollection { Count: 0 } => "none",
            bool flag => flag ? "`true`" : "`false`",
            string or Enum or TimeSpan => $"`{value}`",
            _ => ((IFormattable)value).ToString(Number, CultureInfo.InvariantCulture),
        };

    private static string Range(PropertyInfo property)
    {
        var type = property.PropertyType;
        var bounds = property
            .GetCustomAttributes<ValidationAttribute>()
            .Select(rule => OptionBounds.Describe(rule, Number))
            .FirstOrDefault();
        return type.IsEnum ? string.Join(", ", Enum.GetNames(type).Select(name => $"`{name}`"))
            : OptionsReader.ElementOf(type) is not null ? (bounds is null ? "a list" : $"a list of {bounds}")
            : type == typeof(string) && bounds is not null ? $"length {bounds}"
            : bounds ?? "";
    }

    private string? Comment(Type type, string id, string tag)
    {
        if (!_comments.TryGetValue(type.Assembly, out var members))
        {
            _comments[type.Assembly] = members = XDocument
                .Load(
                    Path.ChangeExtension(type.Assembly.Location, ".xml"),
                    System.Xml.Linq.LoadOptions.PreserveWhitespace
                )
                .Descendants("member")
                .ToLookup(member => member.Attribute("name")!.Value);
        }

        return members[id].Elements(tag).FirstOrDefault() is { } comment
            ? Regex.Replace(string.Concat(comment.Nodes().Select(Markdown)), @"\s+", " ").Trim()
            : null;
    }

    private static string Markdown(XNode node) =>
        node is XElement element
            ? $"`{element.Attribute("cref")?.Value.Split('.')[^1] ?? element.Value}`"
            : ((XText)node).Value;
}
