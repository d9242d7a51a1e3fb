using Egregore.Language;

namespace Egregore.Content.Tests;

/// <summary>Commands, functions, expressions and strings in players' dialogs.</summary>
public sealed class SharedDialogTests
{
    private const string SecondNode = "\n===\ntitle: B\n---\nHello.";

    private static readonly ContentCatalog Catalog = new(
        StandardContent.All,
        new()
        {
            DialogMethods = new Dictionary<string, YarnSignature>
            {
                ["wave"] = new(typeof(void), [typeof(int)]),
                ["gold"] = new(typeof(int), []),
            },
        }
    );

    [Theory]
    [InlineData(
        "<<declare $drink = \"tea\">>\n-> Ale.\n    <<set $drink to \"ale\">>\n-> Any.\n{npc()}: One {$drink}."
    )]
    [InlineData("<<wave {dice(6) * 2}>>\nYou have {gold() + 1} coins, {player()}.")]
    [InlineData("<<if gold() > 70 and opinion() < -5>>\n<<jump B>>\n<<endif>>" + SecondNode)]
    [InlineData("<<if random() > 0.99>>\n<<detour B>>\n<<endif>>" + SecondNode)]
    [InlineData("<<if visited_count(\"A\") > 2>>\n<<jump B>>\n<<endif>>" + SecondNode)]
    [InlineData("-> Sorry. <<if remembers(\"theft\")>>\n-> Hi. <<if not remembers(\"theft\")>>")]
    [InlineData("<<set $n to min($n + 1, 5)>>\n-> More. <<once>>\n-> Again. <<if $n < 9>>\n    <<jump A>>")]
    public void A_dialog_may_compute(string body) => Assert.Null(Check(body));

    [Theory]
    [InlineData("<<wave much>>", "argument 1 of wave needs a whole number")]
    [InlineData("{secret()}", "there is no function secret")]
    [InlineData("{1 / (dice(6) - 4)}", "divided by zero")]
    [InlineData("-> Buy. <<if gold() > 3>>", "nothing to choose")]
    [InlineData("<<if dice(6) > 6>>\n<<jump B>>\n<<endif>>" + SecondNode, "No path leads to the node B")]
    [InlineData("<<set $a to \"shit\">>", "The text A")]
    [InlineData("<<set $a to \"sh\">>\nOh {$a}it.", "A computed text")]
    [InlineData("<<set $a to $a + $a + \"a\">>\n<<jump A>>", "more than 1000 characters")]
    [InlineData("<<set $n to $n + 1>>\n-> Again.\n    <<jump A>>\n-> Bye.", "bound counters")]
    [InlineData("<<call int(random() + random() + random() + random() + random())>>", "20000 steps")]
    [InlineData("<<jump A>>", "loop")]
    [InlineData("<<detour A>>", "detours nest")]
    public void A_hostile_or_broken_dialog_is_refused_with_the_reason(string body, string reason) =>
        Assert.Contains(reason, Check(body));

    [Fact]
    public void A_dialog_stores_a_bounded_number_of_values() =>
        Assert.Contains("17 variables", Check(string.Concat(Enumerable.Repeat("-> Hi. <<once>>\n", 17))));

    private static string? Check(string body)
    {
        Assert.Null(YarnFile.Parse($"title: A\n---\n{body}\n===\n", out var file));
        var bytes = StandardContent.Dialogs.Encode(new Dialog { Name = "Talk", Yarn = file.Write() });
        return Catalog.Check(bytes, out _).Problems.FirstOrDefault()?.Message;
    }
}
