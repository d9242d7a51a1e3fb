using System.Collections.Immutable;
using Egregore.Content.Words;
using Egregore.Language;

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
                    new YarnDeclare(Asked, new YarnLiteral(false)),
                    new YarnDeclare(Trusted, new YarnLiteral(false)),
                    new YarnDeclare(Agreed, new YarnLiteral(false)),
                    new YarnLine(new YarnLiteral(teller.Tell("sight"))),
                    Say(teller, "greet"),
                    Say(teller, subject + " open"),
                    Jump("Talk"),
                ]
            ),
            new(
                "Talk",
                [
                    new YarnOptions([
                        .. Shuffle(
                            teller,
                            Option(asked.Question, When(Asked, false), [Jump("Topic")]),
                            Option(life.Question, When(Trusted, false), [Jump("Life")])
                        ),
                        Option(secret.Question, When(Trusted, true), [Jump("Secret")]),
                        Option(teller.Tell("bye"), null, [Jump("Farewell")]),
                    ]),
                ]
            ),
            new("Topic", Topic(teller, subject, asked.Answer)),
            new("Life", [life.Answer, new YarnSet(Trusted, new YarnLiteral(true)), Say(teller, "again"), Jump("Talk")]),
            new("Secret", [Say(teller, "warm"), secret.Answer, Jump("Farewell")]),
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
            new YarnSet(Asked, new YarnLiteral(true)),
            new YarnOptions([
                .. Shuffle(
                    teller,
                    Option(yes.Question, null, [new YarnSet(Agreed, new YarnLiteral(true)), yes.Answer]),
                    Option(why.Question, null, [why.Answer]),
                    Option(no.Question, null, [no.Answer])
                ),
            ]),
            Say(teller, "again"),
            Jump("Talk"),
        ];
    }

    private static YarnBranch[] Shuffle(TextTemplates teller, params YarnBranch[] options)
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

    private static YarnLine Line(TextTemplates teller, string text) =>
        new(new YarnLiteral(text), Speaker: new YarnLiteral(teller["speaker"]));

    private static YarnBranch Option(string text, YarnExpression? condition, ImmutableArray<YarnStatement> body) =>
        new(condition, body, new YarnLiteral(text));

    private static YarnJump Jump(string title) => new(new YarnLiteral(title));

    private static YarnExpression When(string variable, bool value) =>
        value ? new YarnVariable(variable) : new YarnUnary("not", new YarnVariable(variable));
}
