using System.IO.Compression;
using Egregore.Games;
using Microsoft.Playwright;

namespace Egregore.EndToEnd.Tests;

/// <summary>
/// <c>tests/released/0.1.0/browser.json.gz</c> has the IndexedDB databases of a player of <see cref="Cellar"/>: an
/// identity, a room on the device, and a save. They must open in every later version, so never write the file again.
/// </summary>
[Trait("Suite", "Full")]
public sealed class StoredBrowserTests(BrowserFixture browser) : IClassFixture<BrowserFixture>
{
    private const string Player = "1b16f1ef44d204a5a35696b8334d0c9c";

    // In the file, bytes are Base64, and a key is a JSON Web Key.
    private const string Restore = """
        async (json) => {
          const curve = { name: 'ECDSA', namedCurve: 'P-256' };
          const revive = async (value) => {
            if (value?.$bytes !== undefined) return Uint8Array.fromBase64(value.$bytes);
            const key = value?.$key;
            if (key) return crypto.subtle.importKey('jwk', key, curve, !key.d, key.key_ops);
            if (value?.constructor === Object) for (const name in value) value[name] = await revive(value[name]);
            return value;
          };
          for (const { name, version, store, entries } of JSON.parse(json)) {
            await revive(entries);
            const opening = indexedDB.open(name, version);
            opening.onupgradeneeded = () => {
              const table = opening.result.createObjectStore(store);
              for (const key in entries) table.put(entries[key], key);
            };
            await new Promise((onsuccess, onerror) => Object.assign(opening, { onsuccess, onerror }));
            opening.result.close();
          }
        }
        """;

    [Fact]
    public async Task What_the_first_release_has_stored_in_a_browser_opens_whole()
    {
        using var server = await ServerProcess.StartAsync(typeof(Cellar).Assembly.Location);
        await using var ada = await browser.VisitAsync(server.Address + "/health");
        var page = ada.Page;
        await page.EvaluateAsync(Restore, await ReadFixtureAsync());

        Assert.Equal(Player, await RunAsync(page, "(await api.join()).self"));
        await page.ReloadAsync();
        await RunAsync(page, "window.world = await api.join({ host: 'device' })");
        Assert.Equal("king", await RunAsync(page, "world.hands.get(world.self).card"));
        Assert.Equal("xxx,xxx,last", await RunAsync(page, "world.barrels.map(({ label }) => label)"));
        Assert.Equal("4", await RunAsync(page, "await world.fill(1, 1)"));
        await ada.UntilAsync("world.notes.some(({ text }) => text === 'bang 1')");

        Assert.Equal(
            "Day 3",
            await RunAsync(page, "(await api.listSaves({ host: 'device' })).map((one) => one.title)")
        );
        await RunAsync(page, "world.leave(), window.world = await api.join({ host: 'device', load: 1 })");
        Assert.Equal("ace", await RunAsync(page, "world.hands.get(world.self).card"));
        Assert.Empty(ada.Errors);
    }

    private static async Task<string> ReadFixtureAsync()
    {
        var path = Path.Combine(ServerProcess.Root(), "tests/released/0.1.0/browser.json.gz");
        using var text = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        return await text.ReadToEndAsync();
    }

    private static Task<string> RunAsync(IPage page, string expression) =>
        page.EvaluateAsync<string>(
                $"async () => {{ const api = await import('/egregore.js'); return String(({expression})); }}"
            )
            .WaitAsync(Patience.Time);
}
