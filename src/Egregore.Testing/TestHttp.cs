// These types only describe requests and responses. No socket is opened.
#pragma warning disable RS0030

using System.Net;
using System.Text;

namespace Egregore.Testing;

/// <summary>Stands in for the services that effects call with <c>ctx.Http</c>. Nothing leaves the test.</summary>
public sealed class TestHttp
{
    // How long an effect may take in real time, for work other than HTTP.
    private static readonly TimeSpan EffectTimeout = TimeSpan.FromSeconds(30);

    private readonly List<TestRequest> _requests = [];
    private TaskCompletionSource _unanswered = new();

    internal TestHttp() { }

    /// <summary>
    /// Answers each request, in no virtual time. Return null for a service that never answers, or throw an
    /// <see cref="HttpRequestException"/> for one that cannot be reached. Default: status 200 with <c>{}</c>.
    /// </summary>
    public Func<TestRequest, TestResponse?> Respond { get; set; } = _ => new TestResponse(200);

    /// <summary>All requests so far, the oldest first.</summary>
    public IReadOnlyList<TestRequest> Requests
    {
        get
        {
            lock (_requests)
                return [.. _requests];
        }
    }

    internal HttpMessageHandler CreateHandler() => new Handler(this);

    /// <summary>
    /// Runs an attempt until it has ended or is waiting for a response that never comes. Virtual time does not advance.
    /// </summary>
    internal Task<byte[]?> Start(Func<Task<byte[]?>> attempt)
    {
        var unanswered = _unanswered = new TaskCompletionSource();
        // Tests that run in parallel can keep all threads of the pool busy for longer than the timeout.
        var task = Task
            .Factory.StartNew(attempt, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .Unwrap();
        Task.WaitAny([task, unanswered.Task], EffectTimeout);
        return task;
    }

    private sealed class Handler(TestHttp http) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage message,
            CancellationToken cancellationToken
        )
        {
            var request = new TestRequest(
                message.Method.Method,
                message.RequestUri!.AbsoluteUri,
                message
                    .Headers.Concat(message.Content?.Headers.AsEnumerable() ?? [])
                    .ToDictionary(
                        one => one.Key,
                        one => string.Join(", ", one.Value),
                        StringComparer.OrdinalIgnoreCase
                    ),
                message.Content is null ? "" : await message.Content.ReadAsStringAsync(cancellationToken)
            );
            TestResponse? scripted;
            lock (http._requests)
            {
                http._requests.Add(request);
                scripted = http.Respond(request);
            }

            if (scripted is null)
            {
                http._unanswered.TrySetResult();
                return await new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(cancellationToken);
            }

            var response = new HttpResponseMessage((HttpStatusCode)scripted.Status)
            {
                Content = new StringContent(scripted.Body, Encoding.UTF8, "application/json"),
            };
            foreach (var (name, value) in scripted.Headers)
                response.Headers.TryAddWithoutValidation(name, value);
            return response;
        }
    }
}

/// <summary>An HTTP request of an effect.</summary>
/// <param name="Method">Such as <c>POST</c>.</param>
/// <param name="Url">The whole URL.</param>
/// <param name="Headers">The headers, by case-insensitive name. A POST has an <c>Idempotency-Key</c>.</param>
/// <param name="Body">The body as text; empty if there is none.</param>
public sealed record TestRequest(string Method, string Url, IReadOnlyDictionary<string, string> Headers, string Body);

/// <summary>The scripted answer to a <see cref="TestRequest"/>.</summary>
/// <param name="Status">The HTTP status, such as 200 or 503.</param>
/// <param name="Body">The body, which is sent as JSON.</param>
public sealed record TestResponse(int Status, string Body = "{}")
{
    /// <summary>More headers, such as <c>Retry-After</c>.</summary>
    public Dictionary<string, string> Headers { get; } = [];
}
