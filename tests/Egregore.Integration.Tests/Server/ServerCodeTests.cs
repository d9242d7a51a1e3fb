using System.Net;
using System.Net.Http.Json;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text;
using System.Text.Json;
using Egregore.Internal;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>Server-only code is absent from the files that browsers download.</summary>
public sealed class ServerCodeTests
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly
        | BindingFlags.Instance
        | BindingFlags.Static
        | BindingFlags.Public
        | BindingFlags.NonPublic;

    private static readonly string FileName = Path.GetFileName(typeof(Vault).Assembly.Location);

    [Fact]
    public async Task No_served_file_has_a_secret_of_the_game()
    {
        await using var server = await TestServer.StartAsync(game: new Vault());
        var description = await server.Http.GetFromJsonAsync<JsonElement>("/_egregore/game.json");
        var files = description.GetProperty("files").Deserialize<string[]>()!;
        var original = await File.ReadAllBytesAsync(typeof(Vault).Assembly.Location);
        var served = await server.Http.GetByteArrayAsync("/_egregore/game/" + FileName);

        Assert.True(Has(served, "SHOWN-PREDICTED"));
        foreach (var secret in "CONSTANT JOIN LAMBDA BYTES INTERNAL EFFECT HELPER METHOD INITIALIZER".Split(' '))
        {
            Assert.True(Has(original, "HUSH-" + secret), secret);
            Assert.False(Has(served, "HUSH-" + secret), secret);
        }

        Assert.Contains(FileName, files);
        Assert.DoesNotContain("Egregore.Effects.dll", files);
        using var symbols = await server.Http.GetAsync("/_egregore/game/" + Path.ChangeExtension(FileName, "pdb"));
        Assert.Equal(HttpStatusCode.NotFound, symbols.StatusCode);
    }

    [Fact]
    public async Task The_served_assembly_is_valid_and_keeps_what_a_browser_runs()
    {
        await using var server = await TestServer.StartAsync(game: new Vault());
        using var bytes = new MemoryStream(await server.Http.GetByteArrayAsync("/_egregore/game/" + FileName));
        var assembly = new AssemblyLoadContext("page").LoadFromStream(bytes);
        var type = assembly.GetType(typeof(Vault).FullName!)!;
        foreach (
            var each in assembly
                .GetTypes()
                .Where(one => one.FullName!.StartsWith(type.FullName!, StringComparison.Ordinal))
        )
        {
            foreach (var method in each.GetMethods(Declared).Where(method => !method.ContainsGenericParameters))
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
        }

        var game = (Game)Activator.CreateInstance(type)!;
        var (page, own) = (WorldDefinition.Of(game), WorldDefinition.Of(new Vault()));
        Assert.Equal(
            new World.Journal.GameLayouts(own).Bytes.ToArray(),
            new World.Journal.GameLayouts(page).Bytes.ToArray()
        );
        Assert.Null(type.GetMethod("Notify", Declared));
        var failures = new Failures();
        var transactor = new Transactor(page, new TransactorOptions(), failures);
        transactor.Run(Vault.Calls.Guess(""), default, 0);
        transactor.Run(Vault.Calls.Dig("ada"), default, 0);
        Assert.Equal("Vault.Guess runs only on the server.", failures[0]);
        // The predicted reducer has run through the reducer that it calls, up to the effect that a prediction skips.
        Assert.StartsWith("notify is not an [Effect]", failures[1], StringComparison.Ordinal);
    }

    /// <summary>This assembly is the game's too, so it names the texts in upper case.</summary>
    private static bool Has(byte[] bytes, string text) =>
        new[] { Encoding.UTF8, Encoding.Unicode }.Any(encoding =>
            bytes.AsSpan().IndexOf(encoding.GetBytes(text.ToLowerInvariant())) >= 0
        );

    private sealed class Failures : List<string>, ITransactorOutput
    {
        public void Send(ulong session, Protocol.Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) => Add(exception.Message);
    }
}
