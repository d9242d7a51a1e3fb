using System.Collections.Immutable;
using System.Diagnostics;
using System.Text.Json;
using Egregore.Language;

namespace Egregore.Content.Tests;

public sealed class YarnRunnerTests
{
    // Yarn 2, which bondage.js can run too.
    private const string Inn = """
        title: Start
        ---
        <<declare $gold = 7>>
        <<declare $name = "stranger">>
        <<declare $fed = false>>
        Host: Welcome, {$name}. You have {$gold} gold.
        -> Soup for {1 + 2}. <<if $gold >= 3 and not $fed>>
            <<set $gold to $gold - 3>>
            <<set $fed to true>>
            <<give soup {$gold % 3}>>
            -> More salt.
                Host: No.
            -> Thanks.
                <<set $name to "dear " + $name>>
        -> A room. <<if $gold gt 5 || $name is "dear stranger">>
            <<jump Room>>
        -> Nothing.
            <<stop>>
        <<if $fed && $gold * 2 < 9>>
            Host: Anything else, {$name}?
        <<elseif $fed>>
            Host: Rich, are we?
        <<else>>
            Host: Never.
        <<endif>>
        -> A room, please.
            <<jump Room>>
        -> No.
        Goodbye.
        ===
        title: Room
        ---
        Host: That is {(price("bed") + 1) / 2} gold.
        ===
        """;

    private static readonly Dictionary<string, YarnSignature> Methods = new()
    {
        ["give"] = new(typeof(void), [typeof(string), typeof(int)], OptionalCount: 1),
        ["rest"] = new(typeof(void), [typeof(DayOfWeek), typeof(bool)]),
        ["price"] = new(typeof(int), [typeof(string)]),
    };

    [Theory]
    [InlineData(
        "{1 + 2 * 3} {(1 + 2) * 3} {10 - 3 - 2} {10 - (3 - 2)} {7 % 4} {-7 / 2} {0.1 + 0.2}",
        "7 9 5 9 3 -3.5 0.3"
    )]
    [InlineData("{true or true and false} {true xor true} {not true == false} {!(1 lte 2)}", "false false true false")]
    [InlineData("""{"a" + "\"b}#" == "a\"b}#"} {"1" neq "2"} {-0}""", "true true 0")]
    [InlineData("{round(2.6)} {floor(-1.5)} {inc(2)} {dec(2.5)} {max(1, 2)} {round_places(1.26, 1)}", "3 -2 3 2 2 1.3")]
    [InlineData("""{number("4") + 1} {string(4) + "1"} {dice(6)} {random_range(3, 5)}""", "5 41 6 5")]
    [InlineData(
        "<<set $n to $n + 2>><<set $n *= 4>> // twice\n<<set $s = $t>>\n<<set $t = \"x\">>\n{$n}{$s}{$t}",
        "8x"
    )]
    [InlineData(@"A \# \{b\} \<\<c\>\> 1/2 < 3 // no", "A # {b} <<c>> 1/2 < 3")]
    [InlineData(
        "{\"Bo\"}b: Hi: you #glad #line:1\nNote\\: none\nAt 10:30",
        "[Bob] Hi: you #glad#line:1|Note: none|At 10:30"
    )]
    [InlineData(
        "<<give \"red {1} apple\" 2>>\n<<give x{1 + 1}>>\n<<rest monday true>>",
        "give(red 1 apple,2)|give(x2)|rest(Monday,True)"
    )]
    [InlineData("<<call price(\"a\")>>\nDone", "Done")]
    [InlineData("No <<if false>>\nYes <<if true>> #t\n<<if(true)>>One line\n<<endif>>", "Yes #t|One line")]
    [InlineData("=> A\n=> B\n    More\n=> C <<if false>>", "B|More")]
    [InlineData("-> No <<if false>>\nSkipped", "Skipped")]
    [InlineData("-> A\n-> B\n\n-> C", "-> A|-> B|-> C")]
    [InlineData("<<detour B>>\n<<detour {\"B\"}>>\n{visited_count(\"B\")} {visited(\"Start\")}", "First|Again|2 false")]
    [InlineData("-> Ask <<once>>\n    <<jump Start>>\n-> Leave", "-> Ask|-> Leave|-> Leave")]
    // Implicit declarations.
    [InlineData("<<if not $met and $gold < 1>>\n{$met} {$gold}\n<<endif>>", "false 0")]
    [InlineData("{$a}{$a == $b}{$b + \"x\"} {-$c} {price($d)} {round($e + $f)}", "truex 0 0 0")]
    [InlineData("-> A <<if $known>>\n-> B{$n}\n<<give {$item} {$n}>>", "-> B0|give(,0)")]
    [InlineData("<<give {$n}>>\n<<set $n to 2>>\n<<set $n to $m>>\n{$n}", "give(0)|0")]
    // Uneven indentation.
    [InlineData("  -> A\n      In A\n-> B\n    In B\n  -> C\nEnd", "-> A|-> B|-> C|In A|End")]
    [InlineData("-> A\n-> B\n        In B\n    After", "-> A|-> B|After")]
    [InlineData("-> A\n  One\n      Two\n  Three\n-> B", "-> A|-> B|One|Two|Three")]
    [InlineData("-> A\n    -> X\n        In X\n      -> Y\n  -> B", "-> A|-> B|-> X|-> Y|In X")]
    [InlineData("-> A\n    -> X\n\n    -> Y\n-> B", "-> A|-> B|-> X|-> Y")]
    // Pauses.
    [InlineData("<<wait 1>>\nA\nB\n<<wait 0.25>>\n<<wait {1 / 4}>>\n-> C\n<<wait -1>>\nD", "1000 ms|A|B|500 ms|-> C|D")]
    [InlineData(
        "<<wait 20>>\nA\n<<wait 99999999999>>\nB\n<<wait 1>>\n-> C\n<<wait 2>>",
        "20000 ms|A|10000 ms|B|-> C|2000 ms"
    )]
    public void A_script_runs_and_is_written_back(string body, string expected)
    {
        var text =
            $"\uFEFFtitle: Start\r\n---\n{body}\n===\n"
            + "title: B\n---\n<<once>>\nFirst\n<<else>>\nAgain\n<<endonce>>\n<<return>>\nNever\n===";
        Assert.Null(YarnFile.Parse(text, out var file));
        Assert.Null(YarnFile.Parse(file.Write(), out var again));
        Assert.Equal(file.Write(), again.Write());
        Assert.All([text, file.Write()], one => Assert.Equal(expected, string.Join('|', Play(one, []))));
    }

    [Fact]
    public void A_jump_within_a_detour_does_not_return()
    {
        const string Script =
            "title: Start\n---\n<<detour B>>\nNever\n===\ntitle: B\n---\n<<jump C>>\n===\ntitle: C\n---\nEnd\n===";
        Assert.Equal("End", string.Join('|', Play(Script, [])));
    }

    [Theory]
    [InlineData("<<steal 1>>", "there is no command steal; the game has give, rest")]
    [InlineData("{cost()}", "there is no function cost; the game has price")]
    [InlineData("<<price a>>", "there is no command price; the game has give, rest")]
    [InlineData("<<give>>", "give takes 1 to 2 argument(s), not 0")]
    [InlineData("<<give a 1.5>>", "argument 2 of give needs a whole number, not '1.5'")]
    [InlineData("{price(1)}", "argument 1 of price needs a string, not a number")]
    [InlineData("<<jump Nowhere>>", "there is no node Nowhere")]
    [InlineData("{visited(\"Nowhere\")}", "there is no node Nowhere")]
    [InlineData("{$glod}", "the type of $glod is unknown; add <<declare $glod = …>>")]
    [InlineData("<<declare $a = 1>><<set $a to \"x\">>", "$a needs a number, not a string")]
    [InlineData("{$a == $b}", "the type of $a is unknown; add <<declare $a = …>>")]
    [InlineData("{$a > 1} {not $a}", "'not' needs a bool, not a number")]
    [InlineData("<<wait soon>>", "argument 1 of wait needs a number, not 'soon'")]
    [InlineData("{wait(1)}", "there is no function wait; the game has price")]
    [InlineData("-> A <<if 1>>", "a condition needs a bool, not a number")]
    [InlineData("{\"a\" + 1}", "'+' needs a string, not a number")]
    [InlineData("{1 / 0}", "a number is divided by zero, or has more than 15 digits")]
    [InlineData("<<give a {1 / 2}>>", "'0.5' is not a whole number")]
    [InlineData("{dice(0)}", "the random range is invalid")]
    [InlineData("<<jump Start>>", "the dialog has run 10000 statements without an option; it may be an endless loop")]
    [InlineData("Again\n<<jump Start>>", "more than 100 lines follow each other without an option")]
    [InlineData("<<detour Start>>", "detours nest more than 16 deep")]
    [InlineData("<<set $s to $s + $s + \"x\">><<jump Start>>", "a text has more than 1000 characters")]
    public void An_error_names_its_file_and_line(string body, string expected)
    {
        var error = Assert.Throws<YarnException>(() => Play($"title: Start\n---\n{body}\n===", []));
        Assert.Equal($"a.yarn, line 3: {expected}.", error.Message);
    }

    [Theory]
    [InlineData("<<set gold to 1>>", "invalid variable name")]
    [InlineData("<<if $a = 1>>", "expected >>")]
    [InlineData("<<give \"a>>", "closing quote")]
    [InlineData("{1 +}", "lacks a value")]
    [InlineData("[[Go|Town]]", "Yarn 1")]
    [InlineData("-> Go <<jump Town>>", "on its own line")]
    [InlineData("<<declare $a = 1 as string>>", "does not match its type")]
    [InlineData("<<enum Food>>", "not supported")]
    public void A_syntax_error_says_what_to_do(string line, string part)
    {
        var error = YarnFile.Parse($"title: A\n---\n{line}\n===", out _);
        Assert.StartsWith("Line 3 ", error);
        Assert.Contains(part, error);
    }

    [Theory]
    [InlineData("(")]
    [InlineData("-")]
    [InlineData("1+")]
    [InlineData("f(")]
    public void An_expression_cannot_overflow_the_stack(string piece)
    {
        var text = $"title: A\n---\n{{{string.Concat(Enumerable.Repeat(piece, 100_000))}";
        Assert.Contains("more than 128 parts", YarnFile.Parse(text, out _));
    }

    [Fact]
    public void A_damaged_script_gives_an_error_or_runs()
    {
        string[] pieces =
        [
            "<<",
            ">>",
            "{",
            "}",
            "\"",
            "\\",
            "\n",
            "\n\n",
            "->",
            "=>",
            "#",
            "(",
            "$",
            " ",
            ": ",
            "once ",
        ];
        var (random, ran) = (new Random(1), 0);
        for (var i = 0; i < 3_000; i++)
        {
            var at = random.Next(Inn.Length - 4);
            var text = Inn.Remove(at, random.Next(4)).Insert(at, pieces[random.Next(pieces.Length)]);
            if (YarnFile.Parse(text, out var file) is not null)
                continue;
            Assert.Null(YarnFile.Parse(file.Write(), out _));
            var error = Record.Exception(() => Play(text, []));
            Assert.True(error is null or YarnException, $"{error}\n{text}");
            ran += error is null ? 1 : 0;
        }
        Assert.InRange(ran, 300, 2_700);
    }

    [PlayerFact]
    public void Another_implementation_gives_the_same_transcript()
    {
        int[][] ways =
        [
            [0, 0, 0],
            [0, 1, 1],
            [0, 1, 0],
            [1],
            [2],
        ];
        var start = new ProcessStartInfo("node", ["transcript.mjs"])
        {
            WorkingDirectory = PlayerFactAttribute.Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var player = Process.Start(start)!;
        player.StandardInput.Write(JsonSerializer.Serialize(new { yarn = Inn, ways }));
        player.StandardInput.Close();
        var reference = JsonSerializer.Deserialize<string[][]>(player.StandardOutput.ReadToEnd())!;

        // Here, commands run before the lines of their turn are delivered.
        Assert.Equal(reference.Select(Sorted), ways.Select(route => Sorted(Play(Inn, route))));
        static string Sorted(IEnumerable<string> lines) =>
            string.Join('|', lines.OrderBy(line => line.StartsWith("give", StringComparison.Ordinal)));
    }

    /// <summary>
    /// Plays a script, and returns its lines and commands. After the given choices, it takes the first option.
    /// </summary>
    private static List<string> Play(string text, int[] choices)
    {
        Assert.Null(YarnFile.Parse(text, out var file));
        var host = new Host();
        var runner = new YarnRunner(new YarnProgram([("a.yarn", file)], Methods), host);
        var turn = runner.Start("Start");
        for (var i = 0; ; i++)
        {
            foreach (var line in turn.Lines)
            {
                Wait(line.WaitMs);
                host.Transcript.Add($"{(line.Speaker == "" ? "" : $"[{line.Speaker}] ")}{line.Text}{Tags(line.Tags)}");
            }
            Wait(turn.WaitMs);
            host.Transcript.AddRange(turn.Options.Select(option => "-> " + option.Text));
            if (turn.Options.IsEmpty)
                return host.Transcript;
            turn = runner.Choose(turn.Position, turn.Options[choices.ElementAtOrDefault(i)].Index)!;
        }

        void Wait(int ms) => host.Transcript.AddRange(ms > 0 ? [$"{ms} ms"] : []);

        static string Tags(ImmutableArray<string> tags) => tags.IsEmpty ? "" : " #" + string.Join('#', tags);
    }

    private sealed class Host : IYarnContext
    {
        private readonly Dictionary<string, object> _values = [];

        public List<string> Transcript { get; } = [];

        public object? Load(string name) => _values.GetValueOrDefault(name);

        public void Store(string name, object value) => _values[name] = value;

        public int Draw(int count) => count - 1;

        public object? Invoke(string name, object[] arguments)
        {
            if (name == "price")
                return ((string)arguments[0]).Length;
            Transcript.Add($"{name}({string.Join(',', arguments)})");
            return null;
        }
    }
}
