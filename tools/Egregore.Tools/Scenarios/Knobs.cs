using System.Globalization;
using System.Text;

namespace Egregore.Scenarios;

/// <summary>The numbers of a simulation's settings, as the command line names them.</summary>
/// <typeparam name="T">The settings.</typeparam>
/// <param name="command">Behind <c>./egregore</c>.</param>
/// <param name="seeded">The same settings with another seed.</param>
/// <param name="all">Names without <c>--</c>, and how each is read and set.</param>
internal sealed class Knobs<T>(string command, Func<T, ulong, T> seeded, params Knob<T>[] all)
    where T : class, new()
{
    /// <summary>What is larger is no setting, and might not fit into a whole number.</summary>
    private const double NumberMax = 1_000_000;

    private static readonly T s_defaults = new();

    /// <summary>The command that runs these settings again: the seed, and what is not as usual.</summary>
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

    /// <summary>Reads options, each with a number; gives an error for the person, empty if there is none.</summary>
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
                return $"not an option of {command}, or its value is wrong: {arguments[i]} {value}";
            }

            settings = knob.Set(settings, number);
        }

        return "";
    }
}

/// <summary>One of them.</summary>
internal sealed record Knob<T>(string Name, Func<T, double> Get, Func<T, double, T> Set);
