using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Egregore.Helpers.Lend;

internal enum LendState
{
    Connecting,

    /// <summary>The server is unreachable.</summary>
    Away,
    Refused,
    Paused,
    Ready,
    Computing,
    Leaving,
}

/// <summary>The state and the metrics of a running helper, as <c>--json</c> prints them.</summary>
internal sealed record LendStatus
{
    public LendState State { get; set; }

    /// <summary>The reason for the state; may be empty.</summary>
    public string Why { get; set; } = "";

    /// <summary>The last error that has not ended the connection.</summary>
    public string? Problem { get; set; }

    public int BusyWorkers { get; set; }
    public int FreeWorkers { get; set; }
    public int Restarts { get; set; }
    public long Done { get; set; }
    public long Failed { get; set; }
    public long Cancelled { get; set; }
    public long Accepted { get; set; }

    /// <summary>Results that the server has judged late, wrong or refused.</summary>
    public long Rejected { get; set; }

    /// <summary>Receipts whose signature is not the server's.</summary>
    public long Forged { get; set; }

    public double BusySeconds { get; set; }
    public long EarnedMillionths { get; set; }
    public long? BalanceMillionths { get; set; }

    /// <summary>The server's trust, 0 to 1, by the kernel's name.</summary>
    public KeyValuePair<string, double>[] Trust { get; set; } = [];

    public HourlyPay? Hourly { get; set; }

    /// <summary>Removes characters that could control a terminal, or hide or reorder later text.</summary>
    public static string Sanitize(string text) => string.Concat(text.EnumerateRunes().Where(IsPrintable).Take(400));

    public override string ToString() =>
        $"{State.ToString().ToLowerInvariant()}{(Why is "" ? "" : $" ({Why})")}: {Done} done, {Accepted} accepted, "
        + $"{Rejected + Failed} rejected or failed, {EarnedMillionths / 1e6:0.######} work credits"
        + string.Concat(Trust.Select(kernel => $", {kernel.Value:P0} trust in {kernel.Key}"));

    private static bool IsPrintable(Rune rune) =>
        Rune.GetUnicodeCategory(rune)
            is not (
                UnicodeCategory.Control
                or UnicodeCategory.Format
                or UnicodeCategory.LineSeparator
                or UnicodeCategory.ParagraphSeparator
                or UnicodeCategory.PrivateUse
            );
}

/// <summary>The end of a task, or its receipt.</summary>
/// <param name="Type"><c>task</c> or <c>receipt</c>.</param>
/// <param name="Lease">The task's lease.</param>
/// <param name="State"><c>sent</c>, the task's fault, or the receipt's verdict.</param>
/// <param name="Fuel">The fuel that was used, or paid for.</param>
/// <param name="Text">The reason for a fault or a verdict.</param>
/// <param name="CreditsMillionths">A receipt's payment.</param>
/// <param name="Signed">Whether a receipt's signature is the server's; null if it has none.</param>
internal sealed record TaskEvent(
    string Type,
    ulong Lease,
    string State,
    ulong Fuel,
    string Text,
    long CreditsMillionths = 0,
    bool? Signed = null
);

/// <summary>Shows a helper's progress.</summary>
internal interface ILendView
{
    /// <summary>The interval between calls of <see cref="Show(LendStatus)"/> while the state does not change.</summary>
    int IntervalMs { get; }

    void Show(LendStatus status);

    void Show(TaskEvent task);
}

/// <summary>Lines for a terminal or a log file.</summary>
internal sealed class PlainView(TextWriter output) : ILendView
{
    public int IntervalMs => 10_000;

    public void Show(LendStatus status)
    {
        object?[] parts = [status, status.Hourly, status.Problem];
        output.WriteLine(string.Join("; ", parts.OfType<object>().Select(part => LendStatus.Sanitize($"{part}"))));
    }

    public void Show(TaskEvent task)
    {
        if (task.Signed == false)
            output.WriteLine($"the receipt for lease {task.Lease} is forged: its signature is not the server's");
    }
}

/// <summary>One JSON object on each line. The serializer escapes control characters.</summary>
internal sealed class JsonView(TextWriter output) : ILendView
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    public int IntervalMs => 1_000;

    public void Show(LendStatus status) =>
        output.WriteLine(JsonSerializer.Serialize(new { type = "figures", figures = status }, Json));

    public void Show(TaskEvent task) => output.WriteLine(JsonSerializer.Serialize(task, Json));
}
