using Egregore.Simulator.Devices;

namespace Egregore.Simulator.Checkers;

/// <summary>
/// A message reaches everybody else in its world once, and no other room. Otherwise its sender is told, as a muted one
/// always is.
/// </summary>
internal static class ChatChecker
{
    private const string Text = "Is anybody there?";
    private const double DeliverySeconds = 0.5;

    /// <summary>Call it only while there are no faults.</summary>
    public static Failure? Check(Stage stage, DeterministicRandom random)
    {
        if (stage.HonestDevices.Where(device => device.IsPlaying).ToArray() is not [_, ..] players)
            return null;
        var (speaker, isMuted) = (random.Pick(players), random.Chance(1, 4));
        var listeners = stage.HonestDevices.Where(device => device.Player is { IsConnected: true }).ToArray();
        var isRefused = false;
        if (isMuted)
            stage.Operator.Sanction(speaker.Id, isBan: false, seconds: 1);
        speaker.Player!.ClientCore.RefusedByServer += _ => isRefused = true;
        speaker.Player.Say(Text);
        stage.World.Advance(DeliverySeconds);
        stage.Log.Count(isRefused ? "refused chat probes" : "delivered chat probes");
        if (isMuted && !isRefused)
            return new(Property.Refusal, "a muted player is not refused", speaker.Name);
        return listeners
            .Where(listener => listener.Player!.IsConnected && !IsRight(listener))
            .Select(listener => new Failure(
                Property.Liveness,
                "chat is lost, doubled or leaked",
                $"from {speaker.Name} to {listener.Name}"
            ))
            .FirstOrDefault();

        bool IsRight(HonestDevice listener)
        {
            var copies = listener.Player!.Chat.Count(line => line == (speaker.Id, Text));
            // Unless the game filters chat, a client shows its own line at once.
            if (listener == speaker)
                return copies == 1 || isRefused;
            if (isRefused || listener.Room != speaker.Room)
                return copies == 0;
            return copies == 1 || (copies == 0 && listener.WorldName != speaker.WorldName);
        }
    }
}
