using Egregore.Peer.Tests.Support;

namespace Egregore.Peer.Tests;

/// <summary>
/// Tests the limits of chat and the shared map in docs/guides/client.md just below, at and above each value.
/// </summary>
public sealed class LimitTests
{
    private readonly Arena _arena = new();
    private readonly ClientCore _ada;
    private readonly ClientCore _bob;

    public LimitTests()
    {
        var (ada, bob) = (_arena.Add("Ada"), _arena.Add("Bob"));
        (_ada, _bob) = (ada.ClientCore, bob.ClientCore);
        _arena.Join(ada, bob);
        _arena.Run(2_000);
    }

    [Theory]
    [InlineData(1_023, true)]
    [InlineData(1_024, true)]
    [InlineData(1_025, false)]
    public void Bytes_of_a_chat_message_or_a_broadcast(int bytes, bool fits)
    {
        var heard = new List<string>();
        _bob.ChatReceived += (_, said) => heard.Add(said);
        _bob.BroadcastReceived += (_, told) => heard.Add(told);
        var text = TextOf(bytes);
        Assert.Equal((fits, fits), (_ada.Say(text, _arena.NowMs), _ada.Broadcast(text, _arena.NowMs)));
        _arena.Run(1_000);
        Assert.Equal(fits ? [text, text] : [], heard);
    }

    [Theory]
    [InlineData(255, 10, true)]
    [InlineData(256, 10, true)]
    [InlineData(257, 10, false)]
    [InlineData(10, 4_095, true)]
    [InlineData(256, 4_096, true)]
    [InlineData(10, 4_097, false)]
    public void Bytes_of_a_shared_key_and_value(int keyBytes, int valueBytes, bool fits)
    {
        var (key, value) = (TextOf(keyBytes), TextOf(valueBytes));
        Assert.Equal(fits, _ada.Share(key, value, _arena.NowMs));
        _arena.Run(1_000);
        Assert.Equal(fits ? (value, value) : (null, null), (_ada.Shared(key), _bob.Shared(key)));
    }

    [Fact]
    public void Shared_keys_include_deleted_ones()
    {
        // These writes bypass the rate limit, under which they would take seven minutes.
        var eve = _arena.Add("Eve").ClientCore;
        for (var i = 1; i <= 4_094; i++)
            eve.Mesh.Shared.Set($"{i}", "x");
        Assert.True(eve.Share("4095", "x", _arena.NowMs));
        Assert.True(eve.Share("4096", "x", _arena.NowMs));
        Assert.False(eve.Share("4097", "x", _arena.NowMs));
        Assert.True(eve.Share("1", null, _arena.NowMs));
        Assert.False(eve.Share("4097", "x", _arena.NowMs));
        Assert.True(eve.Share("1", "y", _arena.NowMs));
    }

    [Theory]
    [InlineData(199, true)]
    [InlineData(200, true)]
    [InlineData(201, false)]
    public void Bytes_of_a_report(int bytes, bool fits) => Assert.Equal(fits, _ada.Report(_bob.Self, TextOf(bytes)));

    /// <summary>One character fewer than bytes, so that a count of characters fails.</summary>
    private static string TextOf(int bytes) => "é" + new string('x', bytes - 2);
}
