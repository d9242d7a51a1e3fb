using Xunit.Abstractions;

namespace Egregore.Protocol.Tests.Hostile;

public sealed class EnvelopeFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public void Damaged_messages_never_throw() => Fuzz(count: 20_000, seed: 1);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Many_more_damaged_messages_never_throw() => Fuzz(count: 500_000, Soak.Seed);

    private void Fuzz(int count, int seed)
    {
        var report = EnvelopeFuzz.Run(count, seed);
        output.WriteLine(
            $"{report.Inputs} inputs, {report.Envelopes} sound envelopes, {report.Payloads} sound payloads"
        );
        foreach ((var error, var times) in report.Refused)
        {
            output.WriteLine($"{error}: {times}");
        }
        // The run must cover both accepted and rejected inputs, and many reasons for rejection.
        Assert.InRange(report.Envelopes, count / 10, count * 9 / 10);
        Assert.InRange(report.Payloads, count / 20, count);
        Assert.True(report.Refused.Count >= 8, string.Join(", ", report.Refused.Keys));
    }
}
