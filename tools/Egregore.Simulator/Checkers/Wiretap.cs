using Egregore.Protocol;
using Egregore.Simulator.Devices;

namespace Egregore.Simulator.Checkers;

/// <summary>Shows the checkers all that a device receives: on its socket, as a datagram, or over a link.</summary>
internal sealed record Wiretap(SecretChecker Secrets, LimitChecker Limits, RunLog Log)
{
    /// <param name="device">The receiver.</param>
    /// <param name="from">The other end of a direct link; none for the server.</param>
    /// <param name="message">One envelope.</param>
    public void Hear(Device device, PeerId from, ReadOnlySpan<byte> message)
    {
        Secrets.Search(device, message);
        Secrets.SearchNews(device, message);
        if (!from.IsNone || EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None)
            return;
        // Signatures differ from run to run.
        var mayBeSigned = envelope.HasSender || envelope.Header.Kind is Kind.Trust or Kind.Handoff;
        Log.Hear(mayBeSigned ? [(byte)envelope.Header.Kind] : message);
        if (envelope.HasSender)
            Limits.OnForwarded(device, envelope);
        else if (envelope.Header.Kind == Kind.Welcome && WelcomeView.TryRead(envelope.Payload, out var one) == default)
            Limits.OnWelcome(device, sentMs: (long)one.Time);
        else if (envelope.Header.Kind == Kind.Neighbours)
            CheckNeighbours(device, envelope.Payload);
    }

    private void CheckNeighbours(Device device, ReadOnlySpan<byte> payload)
    {
        if (Neighbours.TryRead(payload, out var neighbours) != VerifyError.None)
            return;
        foreach (var neighbour in neighbours!.Peers)
        {
            Secrets.CheckNeighbour(device, neighbour.Peer);
            var name = neighbour.Name;
            if (name.Length > 0 && PlayerName.Problem(name) is not null)
                Log.Fail(new(Property.Limits, "a player is shown an invalid name", Uri.EscapeDataString(name)));
        }
    }
}
