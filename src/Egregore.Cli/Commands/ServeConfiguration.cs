using Egregore.Server;
using Microsoft.Extensions.Configuration;

namespace Egregore.Cli.Commands;

/// <summary>The configuration of <c>egregore serve</c>. Each source overrides those before it.</summary>
internal static class ServeConfiguration
{
    private const string ApiKeysVariable = "EGREGORE_API_KEYS";

    /// <param name="library">The game's library.</param>
    /// <param name="flags">The flags that were given, with their arguments.</param>
    /// <param name="settings">The arguments of <c>--set</c>, each <c>KEY=VALUE</c>.</param>
    /// <exception cref="EgregoreEnvironmentException">A file cannot be read.</exception>
    public static IConfigurationRoot Build(
        string library,
        IEnumerable<(ServeFlag Flag, string[] Arguments)> flags,
        IEnumerable<string> settings
    )
    {
        var builder = CommandSettings.Sources(library);
        var keys = Environment.GetEnvironmentVariable(ApiKeysVariable) ?? "";
        builder.Add(
            new Source($"the environment variable {ApiKeysVariable}").WithList(
                nameof(ServerOptions.ApiKeys),
                keys.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            )
        );
        foreach (var (flag, arguments) in flags)
            builder.Add(SourceOf(flag, arguments));
        var set = new Source("--set");
        foreach (var parts in settings.Select(setting => setting.Split('=', 2)))
            set.Put(parts[0], parts[1]);
        return CommandSettings.Build(builder.Add(set));
    }

    private static Source SourceOf(ServeFlag flag, string[] arguments)
    {
        var source = new Source(flag.Name);
        if (flag.IsList)
            return source.WithList(flag.Setting, arguments);
        var values = flag.Convert?.Invoke(arguments[0]);
        foreach (var (index, key) in flag.Setting.Split(' ').Index())
            source.Put(key, values?[index] ?? arguments[0]);
        return source;
    }

    /// <summary>Values in the engine's section. Errors quote the source's name.</summary>
    private sealed class Source(string name) : ConfigurationProvider, IConfigurationSource
    {
        public void Put(string key, string value) => Set($"{ServerOptions.SectionName}:{key}", value);

        public Source WithList(string key, string[] values)
        {
            foreach (var (index, value) in values.Index())
                Put($"{key}:{index}", value);
            return this;
        }

        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public override string ToString() => name;
    }
}
