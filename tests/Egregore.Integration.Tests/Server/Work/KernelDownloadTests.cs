using System.IO.Compression;
using System.Net;
using Egregore.Helpers;
using Egregore.Kernels.Work;
using Egregore.Server.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Work;

public sealed class KernelDownloadTests
{
    [Fact]
    public async Task A_kernel_is_compressed_once_and_asked_for_once()
    {
        await using var server = await TestServer.StartAsync();
        var library = server.Server.Services.GetRequiredService<WorkService>().Library;
        var kernel = Egregore.Kernels.StandardKernels.All[0].Hash;
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/kernels/{kernel}.wasm");
        request.Headers.AcceptEncoding.ParseAdd("gzip, br");
        using var response = await server.Http.SendAsync(request);
        Assert.Equal("br", Assert.Single(response.Content.Headers.ContentEncoding));
        Assert.Contains("immutable", response.Headers.CacheControl!.ToString(), StringComparison.Ordinal);
        using var module = new MemoryStream();
        await using (var brotli = new BrotliStream(response.Content.ReadAsStream(), CompressionMode.Decompress))
            await brotli.CopyToAsync(module);
        Assert.Equal(kernel, KernelHash.Of(module.ToArray()));
        Assert.True(library.Find(kernel)!.Brotli.IsValueCreated, "the compressed module was not cached");

        using var again = new HttpRequestMessage(HttpMethod.Get, $"/kernels/{kernel}.wasm");
        again.Headers.AcceptEncoding.ParseAdd("br");
        again.Headers.IfNoneMatch.Add(response.Headers.ETag!);
        using var unchanged = await server.Http.SendAsync(again);
        Assert.Equal(HttpStatusCode.NotModified, unchanged.StatusCode);
    }

    [Theory]
    [InlineData("POST /api/tasks")]
    [InlineData("POST /api/demo/blast")]
    [InlineData("POST /api/kernels?name=x")]
    public async Task A_stranger_is_turned_away_before_a_body_is_read(string request)
    {
        await using var server = await TestServer.StartAsync();
        // The body is never sent, so a server that waited for it could not respond.
        var answer = await server.RawAsync(
            request,
            "Content-Type: application/json\r\nContent-Length: 2000000\r\nAuthorization: Bearer nobody\r\n"
        );
        Assert.StartsWith("HTTP/1.1 401 ", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_helpers_name_is_shown_without_bidi_or_invisible_characters()
    {
        await using var server = await TestServer.StartAsync();
        await using var helper = await TestHelper.JoinAsync(server, name: "\u202Enimda\u2066\u200B\u3164 of all");
        var report = await server.WaitAsync(report => report.Work().Helpers.Count == 1);
        Assert.Equal("nimda of all", report.Work().Helpers[0].Name);
    }
}
