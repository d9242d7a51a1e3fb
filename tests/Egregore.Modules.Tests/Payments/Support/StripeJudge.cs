using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Egregore.Tools.Scenarios.Money;

namespace Egregore.Payments.Tests.Support;

/// <summary>Stripe's own Node library and OpenAPI schema, in one process that ends with the tests.</summary>
internal static class StripeJudge
{
    private static readonly string SchemaFile = Beside("../../../../../shared/data/stripe-requests-2023-08-16.json");

    private static readonly Lazy<Process> Node = new(() =>
        Process.Start(
            new ProcessStartInfo("node", [Beside("../node/judge.mjs")])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!
    );

    public static bool HasSchema => File.Exists(SchemaFile);

    public static string Sign(string payload, long timestamp) => Sign(payload, timestamp, MoneyRig.WebhookSecret);

    public static string Sign(string payload, long timestamp, string secret) =>
        Query(
            new
            {
                sign = new
                {
                    payload,
                    timestamp,
                    secret,
                },
            }
        );

    /// <summary>Describes how a request violates the schema; empty if it is valid.</summary>
    public static string ProblemOf(StripeRequest request) => Query(new { request, schemaFile = SchemaFile });

    /// <summary>Without the schema, it checks nothing, and one skipped test says so.</summary>
    public static void AssertValid(FakeStripe stripe)
    {
        if (HasSchema)
            Assert.All(stripe.Requests, request => Assert.Equal("", ProblemOf(request)));
    }

    private static string Query(object question)
    {
        lock (Node)
        {
            Node.Value.StandardInput.WriteLine(JsonSerializer.Serialize(question));
            return Node.Value.StandardOutput.ReadLine() ?? throw new IOException("judge.mjs has failed; run npm ci.");
        }
    }

    private static string Beside(string path, [CallerFilePath] string here = "") =>
        Path.GetFullPath(path, Path.GetDirectoryName(here)!);
}
