using System.Collections.Immutable;
using Egregore.Content.Words;
using Egregore.Language;

namespace Egregore.Content.Dialogs;

/// <summary>
/// Generates a dialog as a random tree of scenes under a hub. One branch is the topic, which the player accepts or
/// declines. The others are about the speaker, and one of them may unlock a secret.
/// </summary>
internal sealed class DialogGenerator(TextTemplates templates)
{
    private const string Trusted = "$trusted";
    private const string Agreed = "$agreed";
    private const string Farewell = "Farewell";
    private const int QuoteLengthMax = 200;

    private readonly Scene _hub = new("Talk", "", "", Parent: null);
    private readonly List<Scene> _scenes = [];

    public static Dialog Generate(Recipe recipe)
    {
        var templates = new TextTemplates(recipe, "dialogs");
        var wanted = new WantedTags(recipe.Wanted);
        var speaker = recipe.Speaker;
        var topic = wanted.FirstOrAny("topic", Names.Topics, templates);
        templates["speaker"] =
            speaker?.Name.Split(' ')[0] is [_, ..] name && name.All(char.IsLetter) ? name : templates["first"];
        var generator = new DialogGenerator(templates);
        generator.AddTopic(Names.Topics[topic]);
        generator.AddSmallTalk(speaker);
        return new Dialog
        {
            Topic = (DialogTopic)topic,
            Yarn = generator.Write(),
            Name = Names.Title(templates.Expand("dialog name")),
        };
    }

    private void AddTopic(string topic)
    {
        var opening = Add("Topic", templates.Expand(topic + " ask"), _hub);
        var details = templates.Random.Chance(2, 3)
            ? Add("Details", templates.Expand(topic + " why"), opening)
            : opening;
        Add("Accept", templates.Expand(topic + " yes"), templates.Random.Chance(1, 2) ? details : opening).Sets =
            Agreed;
        Add("Decline", templates.Expand(topic + " no"), templates.Random.Chance(1, 2) ? details : opening);
    }

    private void AddSmallTalk(Character? speaker)
    {
        var random = templates.Random;
        var trade = Names.Classes[(int?)speaker?.Class ?? random.Next(Names.Classes.Length)];
        List<(string Title, string Exchange)> subjects = [("Trade", templates.Expand(trade))];
        if (speaker is not null || random.Chance(1, 2))
        {
            var trait = Names.Traits[(int?)speaker?.Traits[0] ?? random.Next(Names.Traits.Length)];
            subjects.Add(("Nature", $"{templates.Expand("self")} | {templates.Expand(trait)}"));
        }
        // A character has a past already, which an invented one would contradict.
        if (speaker?.Backstory.Split(". ")[0].TrimEnd('.') is { Length: <= QuoteLengthMax } past)
            subjects.Add(("Past", $"{templates.Expand("story question")}, “{past}.” | {templates.Expand("story")}"));
        else if (speaker is null && random.Chance(2, 3))
            subjects.Add(("Past", templates.Expand("life")));
        if (random.Chance(1, 2))
            subjects.Add(("Gossip", templates.Expand("gossip")));

        List<Scene> parents = [_hub];
        foreach (var (title, exchange) in random.Shuffle(subjects))
            parents.Add(Add(title, exchange, random.Pick(parents)));
        if (!random.Chance(2, 3))
            return;
        parents[^1].Sets = Trusted;
        Add("Secret", templates.Expand("dialog secret"), _hub).Needs = Trusted;
    }

    private Scene Add(string title, string exchange, Scene parent)
    {
        if (exchange.Split(" | ") is not [var question, var answer])
            throw new InvalidOperationException($"'{exchange}' in the word file dialogs must be 'question | answer'.");
        _scenes.Add(new Scene(title, question, answer, parent));
        return _scenes[^1];
    }

    private string Write()
    {
        var variables = _scenes.Select(scene => scene.Sets).OfType<string>();
        var parting = new YarnIf([
            new(new YarnVariable(Agreed), [Line(templates.Expand("agreed"))]),
            new(null, [Line(templates.Expand("farewell"))]),
        ]);
        return new YarnFile([
            new(
                "Start",
                [
                    .. variables.Select(name => new YarnDeclare(name, new YarnLiteral(false))),
                    new YarnLine(new YarnLiteral(templates.Expand("sight"))),
                    Line(templates.Expand("greet")),
                    Jump(_hub.Title),
                ]
            ),
            new(_hub.Title, [new YarnOptions([.. Questions(_hub), Option(templates.Expand("bye"), Farewell)])]),
            .. _scenes.Select(scene => new YarnNode(scene.Title, [.. Body(scene)])),
            new(Farewell, [parting]),
        ]).Write();
    }

    private IEnumerable<YarnStatement> Body(Scene scene)
    {
        yield return Line(scene.Answer);
        if (scene.Sets is { } variable)
            yield return new YarnSet(variable, new YarnLiteral(true));
        var mayEnd = scene.Title is "Accept" or "Decline" or "Secret";
        yield return Questions(scene) switch
        {
            [] => Jump(mayEnd && templates.Random.Chance(1, 2) ? Farewell : _hub.Title),
            [var only] => new YarnOptions([only, Option(templates.Expand("back"), _hub.Title)]),
            var several => new YarnOptions(several),
        };
    }

    private ImmutableArray<YarnBranch> Questions(Scene parent) =>
        templates.Random.Shuffle(
            _scenes
                .Where(scene => ReferenceEquals(scene.Parent, parent))
                .Select(scene => Option(scene.Question, scene.Title, scene.Needs))
        );

    private YarnLine Line(string text) => new(new YarnLiteral(text), Speaker: new YarnLiteral(templates["speaker"]));

    private static YarnBranch Option(string text, string target, string? needs = null) =>
        new(needs is null ? null : new YarnVariable(needs), [Jump(target)], new YarnLiteral(text));

    private static YarnJump Jump(string title) => new(new YarnLiteral(title));

    /// <summary>A question of the player and its answer. It becomes a node.</summary>
    private sealed record Scene(string Title, string Question, string Answer, Scene? Parent)
    {
        public string? Sets { get; set; }

        public string? Needs { get; set; }
    }
}
