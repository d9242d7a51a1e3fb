using System.Buffers.Text;
using Egregore.Kernels.Work;
using Egregore.Sandbox;
using Egregore.Server;
using Egregore.Server.Access;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Net.Http.Headers;
using static Microsoft.AspNetCore.Http.StatusCodes;

namespace Egregore.Helpers;

/// <summary>An uploaded kernel.</summary>
/// <param name="Hash">The SHA-256 of the metered module, in hexadecimal.</param>
/// <param name="Bytes">The size of the metered module.</param>
public sealed record KernelUploaded(string Hash, int Bytes);

/// <summary>A task.</summary>
/// <param name="Kernel">The kernel's hash, in hexadecimal.</param>
/// <param name="Input">Its input, in base64 or base64url.</param>
/// <param name="Class"><c>critical</c>, <c>simulated</c> or <c>cosmetic</c>, if stricter than the kernel's.</param>
/// <param name="DeadlineMs">The time that helpers have, 1 to 60,000. Default 200.</param>
public sealed record TaskSubmitted(string Kernel, string Input, string? Class, int? DeadlineMs);

/// <summary>A task's first result.</summary>
/// <param name="Outcome"><c>provisional</c>, <c>verified</c> or <c>failed</c>.</param>
/// <param name="Output">The kernel's output in base64; null if the task has failed.</param>
/// <param name="Failure">Why it has failed.</param>
/// <param name="By">The evidence: <c>none</c>, <c>server</c>, <c>replication</c> or <c>trust</c>.</param>
/// <param name="Level">The source: <c>peer</c>, <c>anotherpeer</c>, <c>cloud</c> or <c>server</c>.</param>
/// <param name="Fuel">The fuel of the run.</param>
/// <param name="Ms">The time since submission.</param>
public sealed record TaskAnswer(
    string Outcome,
    string? Output,
    string? Failure,
    string By,
    string Level,
    ulong Fuel,
    double Ms
);

/// <summary>The HTTP routes. Anybody may download kernels. Reports, uploads and tasks need an API key.</summary>
internal static class WorkApi
{
    private const int TaskBodyBytesMax = 2 << 20;
    private const string ClassRule = "class must be critical, simulated or cosmetic";

    public static void Map(IEndpointRouteBuilder app, HelpersOptions options)
    {
        app.MapGet("/kernels/{name}", Download)
            .WithTags("work")
            .WithSummary("A kernel's metered module (HASH.wasm), or an input to warm it up (HASH.sample)")
            .Produces(Status200OK, contentType: "application/wasm")
            .ProducesProblem(Status404NotFound);

        var work = app.MapGroup("/api").WithTags("work");
        work.MapGet("/help-wanted", ListWanted).WithSummary("The worlds of this node that want help");

        var reports = work.MapGroup("");
        reports.RequireApiKey(ApiRoles.Auditor);
        reports
            .MapGet("/kernels", (WorkReporter reporter) => reporter.Report().Kernels)
            .WithSummary("The kernels, with their numbers of tasks");
        reports
            .MapGet("/work", (WorkReporter reporter) => reporter.Report())
            .WithSummary("The helpers of this node, and their work");
        reports
            .MapGet("/demo/blast", (BlastDemo demo) => demo.Scene)
            .WithSummary("The bodies of the demonstration, and the helper that has computed each pile");
        reports
            .MapGet("/ledger.csv", (WorkService host) =>
                Results.Text(host.Read((_, _) => host.Credits.ToCsv()), "text/csv")
            )
            .WithSummary("The latest transfers of work credits")
            .Produces(Status200OK, contentType: "text/csv");

        var keyed = work.MapGroup("")
            .ProducesProblem(Status401Unauthorized)
            .ProducesProblem(Status503ServiceUnavailable);
        keyed.RequireApiKey(ApiRoles.Publisher);
        keyed
            .MapPost("/kernels", UploadAsync)
            .AddEndpointFilter(RequireSandboxAsync)
            .WithSummary("Upload a kernel (application/wasm, not metered): it is validated, metered and hashed")
            .WithMetadata(new RequestSizeLimitAttribute(KernelModule.BytesMax))
            .Produces<KernelUploaded>()
            .ProducesProblem(Status400BadRequest);
        keyed
            .MapDelete("/kernels/{hash}", Revoke)
            .WithSummary("Revoke an uploaded kernel")
            .ProducesProblem(Status404NotFound);
        keyed
            .MapPost("/tasks", RunAsync)
            .AddEndpointFilter(RequireSandboxAsync)
            .WithSummary("Submit a task, and wait for its first result")
            .WithMetadata(new RequestSizeLimitAttribute(TaskBodyBytesMax))
            .Produces<TaskAnswer>()
            .ProducesProblem(Status400BadRequest);
        keyed
            .MapPost("/demo/blast", BlastAsync)
            .AddEndpointFilter(RequireSandboxAsync)
            .WithSummary("Load the helpers with the physics of a blast, for the console's demonstration")
            .Produces<BlastResult>()
            .ProducesProblem(Status409Conflict);
    }

    private static async ValueTask<object?> RequireSandboxAsync(
        EndpointFilterInvocationContext context,
        EndpointFilterDelegate next
    ) => WasmtimeEngine.LoadError is { } error ? Problem(error, Status503ServiceUnavailable) : await next(context);

    private static List<WantedHelp> ListWanted(WorkService host, HelpersOptions options, EgregoreWorlds worlds)
    {
        var publicRooms = worlds.ListRooms().Select(room => room.Room).ToHashSet();
        return options.Enabled ? host.Read((_, _) => host.Demand.List(publicRooms, host.NowMs)) : [];
    }

    private static IResult Download(string name, WorkService host, HttpContext context)
    {
        var file = KernelHash.TryParse(Path.GetFileNameWithoutExtension(name), out var hash)
            ? host.Library.Find(hash)
            : null;
        if (file?.Sample is { } sample && Path.GetExtension(name) == ".sample")
            return TypedResults.Bytes(sample, "application/octet-stream");
        if (file is null || Path.GetExtension(name) != ".wasm")
            return Problem("there is no such kernel or sample", Status404NotFound);

        var (encoding, bytes) =
            Accepts("br") ? ("br", file.Brotli.Value)
            : Accepts("gzip") ? ("gzip", file.Gzip.Value)
            : ((string?)null, file.Module);
        var headers = context.Response.Headers;
        // The name is the content's hash, so the file never changes.
        headers.CacheControl = "public, max-age=31536000, immutable";
        (headers.Vary, headers.ContentEncoding) = ("Accept-Encoding", encoding);
        return TypedResults.Bytes(
            bytes,
            "application/wasm",
            entityTag: new EntityTagHeaderValue($"\"{hash}{encoding}\"")
        );

        bool Accepts(string token) =>
            context
                .Request.GetTypedHeaders()
                .AcceptEncoding.Any(one =>
                    one.Value.Equals(token, StringComparison.OrdinalIgnoreCase) && one.Quality != 0
                );
    }

    private static async Task<IResult> UploadAsync(
        HttpContext context,
        WorkService host,
        HelpersOptions options,
        string name,
        string @class = "simulated",
        long price = 1_000,
        ulong fuel = 2_000_000_000,
        int output = 256 * 1024,
        int input = 256 * 1024
    )
    {
        if (name.Length is 0 or > 32 || !name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-'))
            return Problem("name must have 1 to 32 lower-case letters, digits and dashes");
        if (ParseClass(@class) is not { } kind)
            return Problem(ClassRule);
        if (price is < 0 or > 1_000_000_000 || fuel is 0 or > 1UL << 40)
            return Problem("price must be 0 to 1000000000 millionths per million fuel, and fuel 1 to 2^40");
        if (Math.Min(input, output) < 1 || Math.Max(input, output) > WorkLimits.TaskBytesMax)
            return Problem($"input and output must be 1 to {WorkLimits.TaskBytesMax} bytes");

        try
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            var metered = KernelModule.Meter(body.ToArray(), options.Sandbox);
            var manifest = new KernelManifest
            {
                Hash = KernelHash.Of(metered),
                Name = name,
                Class = kind,
                PricePerMegafuel = price,
                FuelMax = fuel,
                OutputBytesMax = output,
                InputBytesMax = input,
            };
            return host.AddKernel(manifest, metered, isUploaded: true)
                ? TypedResults.Ok(new KernelUploaded(manifest.Hash.ToString(), metered.Length))
                : Problem("the server has too many kernels", Status503ServiceUnavailable);
        }
        catch (Exception e) when (e is KernelRefusedException or BadHttpRequestException)
        {
            return Problem(e.Message, (e as BadHttpRequestException)?.StatusCode ?? Status400BadRequest);
        }
    }

    private static IResult Revoke(string hash, WorkService host) =>
        KernelHash.TryParse(hash, out var kernel) && host.RevokeKernel(kernel)
            ? TypedResults.NoContent()
            : Problem("there is no such uploaded kernel", Status404NotFound);

    private static async Task<IResult> RunAsync(WorkService host, TaskSubmitted request, CancellationToken cancel)
    {
        if (!KernelHash.TryParse(request.Kernel, out var kernel))
            return Problem("kernel must be a hash of 64 hexadecimal digits");
        if (request.Class is not null && ParseClass(request.Class) is null)
            return Problem(ClassRule);
        if (request.Input?.Replace('+', '-').Replace('/', '_') is not { } input || !Base64Url.IsValid(input))
            return Problem("input must be base64 or base64url");
        if (request.DeadlineMs is < 1 or > 60_000)
            return Problem("deadlineMs must be 1 to 60000");

        var task = new WorkTask
        {
            Kernel = kernel,
            Input = Base64Url.DecodeFromChars(input),
            Class = ParseClass(request.Class),
            DeadlineMs = request.DeadlineMs ?? 200,
        };
        var result = await host.RunAsync(task, cancel);
        if (result.Failure is TaskFailure.UnknownKernel or TaskFailure.TooLarge)
            return Problem(result.Error!);
        if (result.Failure is TaskFailure.NoCredit or TaskFailure.Overloaded)
            return Problem(result.Error!, Status503ServiceUnavailable);
        return TypedResults.Ok(
            new TaskAnswer(
                result.Outcome.ToString().ToLowerInvariant(),
                result.Error is null ? Convert.ToBase64String(result.Output.Span) : null,
                result.Error is null ? null : result.Failure.ToString(),
                result.By.ToString().ToLowerInvariant(),
                result.Level.ToString().ToLowerInvariant(),
                result.Fuel,
                result.ElapsedUs / 1_000.0
            )
        );
    }

    private static async Task<IResult> BlastAsync(BlastDemo demo, CancellationToken cancel) =>
        await demo.RunAsync(cancel) is { } result
            ? TypedResults.Ok(result)
            : Problem("another blast is running", Status409Conflict);

    private static VerificationClass? ParseClass(string? text) =>
        Enum.TryParse<VerificationClass>(text, ignoreCase: true, out var kind) && Enum.IsDefined(kind) ? kind : null;

    private static ProblemHttpResult Problem(string text, int status = Status400BadRequest) =>
        TypedResults.Problem(text, statusCode: status);
}
