using System.Globalization;
using System.Text;

namespace Egregore.Tools.Scenarios;

/// <summary>Maps a simulation's numeric settings to command-line options.</summary>
/// <typeparam name="T">The settings.</typeparam>
/// <param name="command">The command's name, as typed after <c>./egregore</c>.</param>
/// <param name="seeded">Returns a copy of the settings with another seed.</param>
/// <param name="all">The option names without <c>--</c>, each with its getter and setter.</param>
internal sealed class Knobs<T>(string command, Func<T, ulong, T> seeded, params Knob<T>[] all)
    where T : class, new()
{
    /// <summary>No setting needs a larger value, which might overflow an integer.</summary>
    private const double NumberMax = 1_000_000;

    private static readonly T s_defaults = new();

    /// <summary>The command line that reproduces these settings: the seed, and all non-default values.</summary>
    public string ToCommandLine(T settings, ulong seed)
    {
        var text = new StringBuilder("./egregore ").Append(command);
        text.Append(CultureInfo.InvariantCulture, $" --seed {seed}");
        foreach (var knob in all)
        {
            if (knob.Get(settings) != knob.Get(s_defaults))
                text.Append(CultureInfo.InvariantCulture, $" --{knob.Name} {knob.Get(settings)}");
        }

        return text.ToString();
    }

    /// <summary>Parses numeric options. Returns an error message, or an empty string on success.</summary>
    public string Parse(IReadOnlyList<string> arguments, ref T settings)
    {
        for (var i = 0; i < arguments.Count; i += 2)
        {
            var value = i + 1 < arguments.Count ? arguments[i + 1] : "";
            if (arguments[i] == "--seed" && ulong.TryParse(value, CultureInfo.InvariantCulture, out var seed))
            {
                settings = seeded(settings, seed);
                continue;
            }

            var knob = Array.Find(all, knob => "--" + knob.Name == arguments[i]);
            if (
                knob is null
                || !double.TryParse(value, CultureInfo.InvariantCulture, out var number)
                || !(Math.Abs(number) <= NumberMax)
            )
            {
                return $"unknown option or invalid value for {command}: {arguments[i]} {value}";
            }

            settings = knob.Set(settings, number);
        }

        return "";
    }
}

/// <summary>One numeric option, with its getter and setter.</summary>
internal sealed record Knob<T>(string Name, Func<T, double> Get, Func<T, double, T> Set);
