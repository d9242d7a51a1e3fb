using System.Text;
using Egregore.Content.Words;

namespace Egregore.Content.Learning;

/// <summary>Learns first names letter by letter, and gives them to generated characters.</summary>
internal sealed class NameModel : LearnedModel
{
    private const int Inputs = 3;
    private const int Symbols = 48;
    private const int StepsPerName = 150;
    private const int LengthMin = 3;
    private const int LengthMax = 10;
    private const int Tries = 16;

    // Symbol 0 marks the start and the end of a name, and replaces letters that do not fit in the alphabet.
    private readonly string _alphabet;
    private readonly string[] _names;

    public NameModel(IReadOnlyList<Asset> characters)
        : base(Inputs, Symbols, StepsPerName * characters.Count)
    {
        _names = [.. characters.Select(one => ((Character)one.Data.Value).Name.Split(' ')[0].ToLowerInvariant())];
        _alphabet = " " + string.Concat(string.Concat(_names).Where(char.IsLetter).Distinct().Take(Symbols - 1));
    }

    public override Asset Make(Recipe recipe)
    {
        var random = new DeterministicRandom(recipe.Seed);
        var names = Enumerable.Range(0, Tries).Select(_ => Sample(random));
        if (
            names.FirstOrDefault(name => name.Length is >= LengthMin and <= LengthMax && !_names.Contains(name)) is
            { } fresh
        )
        {
            recipe = recipe with
            {
                Words = recipe.Words.With("common", $"she: {Names.Capitalize(fresh)}\nhe: {Names.Capitalize(fresh)}"),
            };
        }
        return ContentGenerator.Make(recipe);
    }

    protected override byte DrawExample(DeterministicRandom random, Span<byte> context)
    {
        var name = _names[random.Next(_names.Length)];
        var at = random.Next(name.Length + 1);
        for (var i = 0; i < Inputs; i++)
            context[i] = SymbolAt(at - 1 - i);
        return SymbolAt(at);

        byte SymbolAt(int index) => (byte)((uint)index < name.Length ? Math.Max(0, _alphabet.IndexOf(name[index])) : 0);
    }

    private string Sample(DeterministicRandom random)
    {
        var name = new StringBuilder();
        Span<byte> context = stackalloc byte[Inputs];
        while (name.Length <= LengthMax && Net.Sample(context, random) is > 0 and var next && next < _alphabet.Length)
        {
            name.Append(_alphabet[next]);
            context[..^1].CopyTo(context[1..]);
            context[0] = next;
        }
        return name.ToString();
    }
}
