using System.Collections.Immutable;
using Egregore.Content.Words;

namespace Egregore.Content.Dialogs;

/// <summary>
/// Makes dialogs: a greeting, then questions in any order. A player who asks about the speaker's life is told a secret.
/// </summary>
internal static class DialogGenerator
{
    private const string Trusted = "$trusted";
    private const string Asked = "$asked";
    private const string Agreed = "$agreed";

    /// <summary>The first draw of <see cref="Make"/>.</summary>
    public static Dialog Outline(TextTemplates teller, Wishes wishes) =>
        new() { Topic = (DialogTopic)wishes.FirstOrAny("topic", Names.Topics, teller) };

    public static Dialog Make(TextTemplates teller, Wishes wishes)
    {
        var topic = (int)Outline(teller, wishes).Topic;
        teller["speaker"] = teller["first"];
        var subject = Names.Topics[topic];
        var asked = Ask(teller, subject + " ask");
        var life = Ask(teller, "dialog life");
        var secret = Ask(teller, "dialog secret");
        var file = new YarnFile([
            new(
                "Start",
                [
                    new YarnDeclare(Asked, YarnValue.Of(false)),
                    new YarnDeclare(Trusted, YarnValue.Of(false)),
                    new YarnDeclare(Agreed, YarnValue.Of(false)),
                    new YarnLine(teller.Tell("sight")),
                    Say(teller, "greet"),
                    Say(teller, subject + " open"),
                    new YarnJump("Talk"),
                ]
            ),
            new(
                "Talk",
                [
                    new YarnOptions([
                        .. Shuffle(
                            teller,
                            new YarnOption(asked.Question, When(Asked, false), [new YarnJump("Topic")]),
                            new YarnOption(life.Question, When(Trusted, false), [new YarnJump("Life")])
                        ),
                        new(secret.Question, When(Trusted, true), [new YarnJump("Secret")]),
                        new(teller.Tell("bye"), null, [new YarnJump("Farewell")]),
                    ]),
                ]
            ),
            new("Topic", Topic(teller, subject, asked.Answer)),
            new(
                "Life",
                [life.Answer, new YarnSet(Trusted, YarnValue.Of(true)), Say(teller, "again"), new YarnJump("Talk")]
            ),
            new("Secret", [Say(teller, "warm"), secret.Answer, new YarnJump("Farewell")]),
            new(
                "Farewell",
                [
                    new YarnIf([
                        new(When(Agreed, true), [Say(teller, subject + " end")]),
                        new(null, [Say(teller, "farewell")]),
                    ]),
                ]
            ),
        ]);
        return new Dialog
        {
            Name = Names.Title(teller.Tell("dialog name")),
            Yarn = file.Write(),
            Topic = (DialogTopic)topic,
        };
    }

    /// <summary>What the dialog is about: the player agrees, declines, or asks again.</summary>
    private static ImmutableArray<YarnStatement> Topic(TextTemplates teller, string subject, YarnLine answer)
    {
        var (yes, no, why) = (
            Ask(teller, subject + " yes"),
            Ask(teller, subject + " no"),
            Ask(teller, subject + " why")
        );
        return
        [
            answer,
            new YarnSet(Asked, YarnValue.Of(true)),
            new YarnOptions([
                .. Shuffle(
                    teller,
                    new YarnOption(yes.Question, null, [new YarnSet(Agreed, YarnValue.Of(true)), yes.Answer]),
                    new YarnOption(why.Question, null, [why.Answer]),
                    new YarnOption(no.Question, null, [no.Answer])
                ),
            ]),
            Say(teller, "again"),
            new YarnJump("Talk"),
        ];
    }

    private static YarnOption[] Shuffle(TextTemplates teller, params YarnOption[] options)
    {
        for (var left = options.Length; left > 1; left--)
        {
            var other = teller.Random.Next(left);
            (options[left - 1], options[other]) = (options[other], options[left - 1]);
        }
        return options;
    }

    private static YarnLine Say(TextTemplates teller, string list) => Line(teller, teller.Tell(list));

    private static (string Question, YarnLine Answer) Ask(TextTemplates teller, string list)
    {
        var parts = teller.Tell(list).Split(" | ");
        return (parts[0], Line(teller, parts[1]));
    }

    private static YarnLine Line(TextTemplates teller, string text) => new($"{teller["speaker"]}: {text}");

    private static YarnCondition When(string variable, bool value) =>
        new(variable, YarnComparison.Is, YarnValue.Of(value));
}
