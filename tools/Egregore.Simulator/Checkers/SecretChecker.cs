using System.Globalization;
using System.Text;
using Egregore.Simulator.Devices;
using Egregore.Testing;

namespace Egregore.Simulator.Checkers;

/// <summary>Checks <see cref="Property.Secrecy"/>.</summary>
internal sealed class SecretChecker(TestWorld world, Features features, RunLog log)
{
    /// <summary>The server delays by ticks, and a call may run in a tick that began before it was made.</summary>
    private const int NewsAgeMsMin = (MatrixGame.DelaySeconds * 1_000) - 500;

    private static readonly byte[] Mark = Encoding.ASCII.GetBytes(Secret.Mark);
    private static readonly byte[] NewsMark = Encoding.ASCII.GetBytes(Secret.NewsMark);

    /// <summary>The seats of a device share what they see.</summary>
    public static bool IsSeatOf(PeerId device, PeerId player) =>
        Enumerable.Range(0, MatrixGame.SeatsMax).Any(number => device.LocalSeat(number) == player);

    /// <summary>Finds the marked values in any bytes.</summary>
    public void Search(Device device, ReadOnlySpan<byte> bytes)
    {
        while (bytes.IndexOf(Mark) is >= 0 and var index)
        {
            bytes = bytes[(index + Mark.Length)..];
            // The rest of the value may be in the next part of a long message.
            var text = Encoding.ASCII.GetString(bytes[..Math.Min(bytes.Length, PeerId.TextLength)]);
            if (!PeerId.TryParse(text, out var reader))
                continue;
            log.Count("secrets delivered");
            if (!IsSeatOf(device.Id, reader))
                log.Fail(new(Property.Secrecy, "a client has received a secret", $"{device.Name} has {reader}'s"));
        }
    }

    /// <summary>Finds the values that a delayed spectator has received too early.</summary>
    public void SearchNews(Device device, ReadOnlySpan<byte> bytes)
    {
        if (!device.IsSpectator || !features.Has(Features.DelayedSpectators))
            return;
        while (bytes.IndexOf(NewsMark) is >= 0 and var index)
        {
            bytes = bytes[(index + NewsMark.Length)..];
            var digits = bytes[..Math.Min(bytes.Length, Secret.NewsDigits)];
            if (!long.TryParse(digits, CultureInfo.InvariantCulture, out var atMs))
                continue;
            log.Count("news delivered to delayed spectators");
            if (world.NowMs - atMs < NewsAgeMsMin)
                log.Fail(new(Property.Secrecy, "a delayed spectator is up to date", device.Name));
        }
    }

    public void CheckNeighbour(Device device, PeerId peer)
    {
        if (features.Has(Features.Fog) && MatrixGame.IsCloaked(peer) && !IsSeatOf(device.Id, peer))
            log.Fail(new(Property.Secrecy, "a client sees through the fog", $"{device.Name} was told of {peer}"));
    }
}
