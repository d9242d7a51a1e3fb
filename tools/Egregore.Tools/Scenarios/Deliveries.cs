using System.Globalization;
using Egregore.Client.Core.Mesh;
using Egregore.Protocol;
using Egregore.SharedState;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios;

/// <summary>Broadcasts numbered messages, and counts their deliveries and their copies.</summary>
internal sealed class Deliveries(Swarm swarm, int bodyBytes)
{
    private const int DigitsMax = 8;

    private readonly List<Message> _messages = [];
    private readonly List<float> _latenciesMs = [];

    public void Publish(TestPlayer origin)
    {
        var text = $"#{_messages.Count:D8}".PadRight(bodyBytes, '.');
        _messages.Add(new Message(origin, text, swarm.NowMs));
        swarm.Require(
            Plain.SharedOf(origin).Broadcast(text),
            $"{origin.Name} could not broadcast: --rate is too high for so few peers"
        );
        origin.Client.Flush();
    }

    /// <summary>An envelope has arrived, and the client core has not seen it yet.</summary>
    public void OnArrival(TestPlayer player, in EnvelopeView envelope)
    {
        if (
            envelope.Header.Kind == Kind.Gossip
            && GossipView.TryRead(envelope.Payload, out var gossip) == VerifyError.None
            && gossip.Topic == (byte)GossipTopic.Module
            && ContentShareView.TryRead(gossip.Body, out var share) == VerifyError.None
            && SharedMessageView.TryRead(share.Body, out var message) == VerifyError.None
            && message.BroadcastUtf8 is [(byte)'#', .. var rest]
            && rest.Length >= DigitsMax
            && int.TryParse(rest[..DigitsMax], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number < _messages.Count
        )
        {
            var copies = _messages[number].Copies;
            copies[player] = copies.GetValueOrDefault(player) + 1;
        }
    }

    public void OnBroadcast(TestPlayer player, PeerId origin, string text)
    {
        var message =
            text.Length > DigitsMax
            && int.TryParse(text.AsSpan(1, DigitsMax), CultureInfo.InvariantCulture, out var number)
                ? _messages.ElementAtOrDefault(number)
                : null;
        if (message is null || message.Text != text || message.Origin.Id != origin)
            swarm.Require(false, $"{player.Name} received a message that nobody published");
        else if (message.Origin == player || !message.Receivers.Add(player))
            swarm.Require(false, $"{player.Name} received message {text[..(DigitsMax + 1)]} twice");
        else if (IsExpected(player, message.AtMs))
            _latenciesMs.Add((float)(swarm.NowMs - message.AtMs));
    }

    /// <summary>Whether a player should get a message that was published at that time.</summary>
    public required Func<TestPlayer, double, bool> IsExpected { get; init; }

    public SimulationReport Fill(SimulationReport report)
    {
        var expected = _messages.ConvertAll(message =>
            swarm
                .Players.Where(player => player != message.Origin && IsExpected(player, message.AtMs))
                .Select(player =>
                    (Has: message.Receivers.Contains(player), Copies: message.Copies.GetValueOrDefault(player))
                )
                .ToArray()
        );
        var all = expected.SelectMany(players => players).DefaultIfEmpty((Has: true, Copies: 0)).ToArray();
        _latenciesMs.Sort();
        return report with
        {
            Messages = _messages.Count,
            Delivered = all.Count(one => one.Has) / (double)all.Length,
            Everywhere = expected.Select(players => players.All(one => one.Has) ? 1 : 0).DefaultIfEmpty(1).Average(),
            P50Ms = Measures.Percentile(_latenciesMs, 0.50),
            P99Ms = Measures.Percentile(_latenciesMs, 0.99),
            MaxMs = Measures.Percentile(_latenciesMs, 1),
            CopiesMean = all.Average(one => one.Copies),
            CopiesMax = all.Max(one => one.Copies),
        };
    }

    private sealed record Message(TestPlayer Origin, string Text, double AtMs)
    {
        public HashSet<TestPlayer> Receivers { get; } = [];

        public Dictionary<TestPlayer, int> Copies { get; } = [];
    }
}
