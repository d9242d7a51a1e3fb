using System.Text;
using Egregore.Client.Core.Mesh;
using Egregore.Client.Core.Tests.Support;
using Egregore.Protocol;

namespace Egregore.Client.Core.Tests;

/// <summary>Chat, through the server and on the mesh.</summary>
public sealed class MeshChatTests
{
    private readonly Arena _arena = new();
    private readonly Puppet _ada;
    private readonly Puppet _bob;
    private readonly List<(PeerId Speaker, string Text)> _received = [];

    public MeshChatTests()
    {
        (_ada, _bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        _bob.ClientCore.ChatReceived += (speaker, text) => _received.Add((speaker, text));
    }

    [Fact]
    public void Messages_reach_others_and_the_sender_as_plain_text()
    {
        var own = new List<string>();
        _ada.ClientCore.ChatReceived += (_, text) => own.Add(text);
        _arena.Join(_bob);
        _ada.Client.IsOffline = false;
        // There is no session yet, so the message waits for one.
        Assert.True(_ada.ClientCore.Say("Hello", _arena.NowMs));
        _arena.Join(_ada, _bob);
        _arena.Run(2_000);
        Assert.True(_ada.ClientCore.Say("Grüße\u001b[2J\n", _arena.NowMs));
        _arena.Run(1_000);
        Assert.Equal(["Hello", "Grüße [2J "], _received.Select(message => message.Text));
        Assert.All(_received, message => Assert.Equal(_ada.Id, message.Speaker));
        Assert.Equal(["Hello", "Grüße [2J "], own);
    }

    [Fact]
    public void An_honest_sender_is_told_if_a_message_is_too_long_or_too_frequent()
    {
        _arena.Join(_ada, _bob);
        var say = (string text) => _ada.ClientCore.Say(text, _arena.NowMs);
        Assert.False(say(""));
        Assert.False(say(new string('x', 1_025)));
        Assert.Equal([true, true, true, true, false], Enumerable.Range(0, 5).Select(i => say($"{i}")));
        _arena.Run(1_000);
        Assert.Equal([true, true, false], Enumerable.Range(5, 3).Select(i => say($"{i}")));
        _arena.Run(1_000);
        Assert.Equal(6, _received.Count);
        Assert.Equal(0, _bob.ClientCore.Stats.ChatRefused);
    }

    [Fact]
    public void A_player_who_floods_during_an_outage_is_muted_for_a_while()
    {
        _arena.Join(_ada, _bob);
        _arena.Run(2_000);
        _arena.StopServer();
        Flood(100, 10);
        Assert.Equal(8, _received.Count);
        Assert.Equal(92, _bob.ClientCore.Stats.ChatRefused);

        _arena.Run(5_000);
        Flood(1, 10);
        Assert.Equal(8, _received.Count);
        _arena.Run(6_000);
        Flood(1, 1_025);
        Assert.Equal(8, _received.Count);
        Flood(1, 1_024);
        Assert.Equal(9, _received.Count);
    }

    /// <summary>Floods the mesh like a modified client that ignores its own rate limit.</summary>
    private void Flood(int count, int bytes)
    {
        for (var i = 0; i < count; i++)
        {
            var text = Encoding.UTF8.GetBytes($"{i}".PadRight(bytes));
            _ada.ClientCore.Mesh.Publish(GossipTopic.Chat, text);
            // Receivers verify at most 32 messages at a time.
            if (i % 32 == 31)
                _arena.Run(50);
        }

        _arena.Run(1_000);
    }
}
