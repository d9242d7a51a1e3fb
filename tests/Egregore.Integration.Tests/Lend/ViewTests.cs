using System.Text.Json;
using Egregore.Helpers.Lend;

namespace Egregore.Lend.Tests;

/// <summary>The output of <c>egregore lend</c>.</summary>
public sealed class ViewTests
{
    private static readonly LendStatus Status = new()
    {
        State = LendState.Paused,
        Why = "banned\u0007\u202e",
        Problem = "\u001b[2Jfailed",
        Done = 100,
        Accepted = 95,
        Failed = 2,
        EarnedMillionths = 1_250_000,
        Trust = [new("probe\u001b", 0.973)],
    };

    [Fact]
    public void Plain_lines_have_the_metrics_and_none_of_the_servers_control_characters()
    {
        using var output = new StringWriter { NewLine = "\n" };
        var view = new PlainView(output);
        view.Show(Status);
        view.Show(new TaskEvent("receipt", 6, "Accepted", 9, "", Signed: true));
        view.Show(new TaskEvent("receipt", 7, "Accepted", 9, "", Signed: false));
        Assert.Equal(
            "paused (banned): 100 done, 95 accepted, 2 rejected or failed, 1.25 work credits, 97 % trust in probe; "
                + "[2Jfailed\nthe receipt for lease 7 is forged: its signature is not the server's\n",
            output.ToString()
        );
    }

    [Fact]
    public void Json_lines_have_a_type_and_escape_control_characters()
    {
        using var output = new StringWriter { NewLine = "\n" };
        var view = new JsonView(output);
        view.Show(Status);
        view.Show(new TaskEvent("task", 7, "sent", 9, ""));
        var lines = output.ToString().TrimEnd().Split('\n');
        Assert.All(lines, line => Assert.True(line.All(c => c is >= ' ' and <= '~')));
        Assert.StartsWith("""{"type":"figures","figures":{"state":"paused",""", lines[0], StringComparison.Ordinal);
        Assert.Equal(7, JsonElement.Parse(lines[1]).GetProperty("lease").GetInt32());
    }
}
