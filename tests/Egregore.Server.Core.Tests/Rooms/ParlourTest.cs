using Egregore.Games;
using Egregore.Internal;
using Egregore.Protocol;
using Egregore.Server.Core.Tests.Support;
using Egregore.Testing;
using Egregore.World;
using static Egregore.Games.Parlour;

namespace Egregore.Server.Core.Tests;

/// <summary>A world of <see cref="Parlour"/>, and helpers that read its notes.</summary>
public abstract class ParlourTest
{
    protected const string Room = "blue";

    protected static Hello Hello { get; } = new() { Ticket = "" };

    protected TestWorld World { get; } = new TestWorld<Parlour>();

    /// <summary>The hooks that have run for a peer, in order.</summary>
    protected string Story(PeerId peer, string? room = Room) =>
        string.Join(' ', World.Rows<Note>(room).Where(note => note.Who == peer).Select(note => note.What));

    protected static string Refusal(Func<TestPlayer> join) => Assert.Throws<InvalidOperationException>(join).Message;

    protected void AssertReplays(string? room = Room) =>
        Assert.Empty(JournalReplay.Run(WorldDefinition.Of(new Parlour()), World.Journal(room ?? "")).Mismatches);

    /// <summary>Connects and says hello, without waiting for the answer.</summary>
    private protected RawClient SendHello(Hello hello, EcdsaP256? key = null, string? room = Room)
    {
        var client = new RawClient(World, key, room);
        client.Send(Kind.Hello, hello with { Ticket = client.Ticket() });
        return client;
    }
}
