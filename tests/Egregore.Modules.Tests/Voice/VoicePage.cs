using Egregore.Protocol;
using Egregore.Testing;
using Egregore.Voice.Server;

namespace Egregore.Voice.Tests;

/// <summary>Speaks the protocol of <c>/modules/voice.js</c> for a player, and records what the server sends.</summary>
internal sealed class VoicePage
{
    private VoiceJoin? _join;

    public VoicePage(TestPlayer player)
    {
        Player = player;
        player.ModuleMessageReceived += (_, bytes) =>
        {
            VoiceMessage.TryRead(bytes.Span, out var message);
            Received.Add(message!);
            if (message!.Hello && _join is not null)
                Send(new() { Join = _join });
        };
    }

    public TestPlayer Player { get; }

    public VoicePeer Id => new(Player.Id.High, Player.Id.Low);

    public List<VoiceMessage> Received { get; } = [];

    public IEnumerable<VoiceState> States => Received.Select(message => message.State).OfType<VoiceState>();

    public VoiceState State => States.Last();

    public VoicePeer[] Partners => [.. State.Partners];

    public VoiceSignal[] Signals => [.. Received.Select(message => message.Signal).OfType<VoiceSignal>()];

    public VoicePage Join(bool hidesAddress = false, params VoicePeer[] blocked)
    {
        Send(new() { Join = _join = new() { HidesAddress = hidesAddress, Blocked = [.. blocked] } });
        return this;
    }

    public void Signal(VoicePage to, string sdp = "v=0", VoicePeer? from = null) =>
        Send(
            new()
            {
                Signal = new()
                {
                    Sender = from,
                    Target = to.Id,
                    Sdp = sdp,
                },
            }
        );

    public void Send(VoiceMessage message) => Assert.True(Player.SendToModule("voice", message.ToArray()));
}
