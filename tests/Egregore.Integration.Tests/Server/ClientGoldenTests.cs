using System.Text.Json;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Pages;
using Egregore.Server.Tests.Support;
using Egregore.World;

namespace Egregore.Server.Tests;

/// <summary>
/// Rows as C# writes them, pinned for the page (<c>web/test/client.test.ts</c>), and calls as the page writes them.
/// <c>EGREGORE_UPDATE_GOLDEN=1</c> regenerates the rows.
/// </summary>
public sealed class ClientGoldenTests
{
    private static readonly JsonSerializerOptions Json = new(GameFiles.Json) { WriteIndented = true };

    private static readonly WorldDefinition World = WorldDefinition.Of(new EveryKindGame());

    private static readonly EveryKindGame.Thing Full = new(
        ulong.MaxValue,
        true,
        -5,
        60_000,
        long.MinValue,
        0.5f,
        -1.25,
        "Grüße",
        EveryKindGame.Colour.DarkBlue,
        new PeerId(0x0123456789abcdef, 0x1),
        new PeerId(2, 3),
        new EveryKindGame.Spot(-2, 70_000),
        0,
        new byte[] { 1, 2, 255 },
        [new EveryKindGame.Spot(1, 2), new EveryKindGame.Spot(3, 4)],
        ["a", ""],
        9
    );

    private static readonly EveryKindGame.Thing Plain = new(
        1,
        false,
        0,
        0,
        0,
        0,
        0,
        "",
        EveryKindGame.Colour.Red,
        default,
        null,
        default,
        null,
        default,
        [],
        []
    );

    [Fact]
    public void Rows_are_the_pinned_bytes()
    {
        var json = JsonSerializer.Serialize(
            new
            {
                Game = GameDescription.Of(new EveryKindGame(), World, "EveryKind", ["EveryKind.dll"], [], [], "0"),
                Full = Convert.ToHexStringLower(Full.ToArray()),
                Plain = Convert.ToHexStringLower(Plain.ToArray()),
            },
            Json
        );
        var path = Golden("client-rows.json");
        if (Environment.GetEnvironmentVariable("EGREGORE_UPDATE_GOLDEN") == "1")
            File.WriteAllText(path, json + "\n");
        Assert.Equal(File.ReadAllText(path), json + "\n");
    }

    [Fact]
    public void Calls_encoded_by_the_page_have_the_expected_effect_in_C_sharp()
    {
        var json = File.ReadAllText(Golden("client-calls.json"));
        var calls = JsonSerializer.Deserialize<Dictionary<string, string>>(json)!;
        var output = new Output();
        var transactor = new Transactor(World, new TransactorOptions(), output);
        var session = transactor.Sessions.Open(new PeerId(1, 1), 0, 1).Session;
        uint request = 0;
        foreach (var (_, arguments) in calls)
        {
            transactor.Calls.Submit(
                session,
                new CallRequest
                {
                    Request = ++request,
                    Reducer = "put_thing",
                    Arguments = Convert.FromHexString(arguments),
                }.ToArray(),
                1
            );
        }

        var things = transactor.Db.Table<EveryKindGame.Thing, ulong>();
        Assert.Equal(Text(Full), Text(things.Find(Full.Id)));
        Assert.Equal(Text(Plain), Text(things.Find(Plain.Id)));
    }

    /// <summary>Compare as bytes, so that lists with equal elements are equal.</summary>
    private static string Text(EveryKindGame.Thing? thing) =>
        thing is null ? "there is none" : Convert.ToHexString(thing.ToArray());

    private static string Golden(string name)
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "egregore.slnx")))
            folder = Path.GetDirectoryName(folder)!;
        return Path.Combine(folder, "web", "test", "golden", name);
    }

    private sealed class Output : ITransactorOutput
    {
        public void Send(ulong session, Kind kind, ReadOnlySpan<byte> payload) { }

        public void ReducerFailed(string reducer, Exception exception) => throw exception;
    }
}
