using Egregore.Server.Core.Routing;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Joining;

/// <summary>The steps of a join that are not repeated when its hello is tried again.</summary>
internal enum HelloStage
{
    New,

    /// <summary>It has counted towards the player's rate of joins.</summary>
    Counted,

    /// <summary>The player's name is stored too.</summary>
    Named,
}

/// <summary>A client's attempt to join.</summary>
/// <param name="Connection">Its new connection.</param>
/// <param name="Verified">Its hello.</param>
/// <param name="Stage">How far it has come.</param>
internal sealed record JoinAttempt(Connection Connection, VerifiedHello Verified, HelloStage Stage = HelloStage.New)
{
    public PeerId Peer => Verified.Peer;

    public Protocol.Hello Hello => Verified.Hello;

    public SeatKind Kind =>
        Connection is SeatConnection ? SeatKind.LocalPlayer
        : Hello.IsSpectator ? SeatKind.Spectator
        : SeatKind.Player;
}

/// <summary>
/// The attempts of players who are between two zones, join too often, or wait for shared rows. Each connection has at
/// most one, until it times out.
/// </summary>
/// <remarks>Belongs to the world's loop.</remarks>
internal sealed class WaitingHellos
{
    private readonly Queue<JoinAttempt> _attempts = [];

    public int Count => _attempts.Count;

    public IEnumerable<PeerId> Players => _attempts.Select(attempt => attempt.Peer);

    /// <summary>Tries it again in the loop's next iteration, from a stage.</summary>
    public void Add(JoinAttempt attempt, HelloStage stage) =>
        _attempts.Enqueue(attempt.Stage == stage ? attempt : attempt with { Stage = stage });

    public JoinAttempt Take() => _attempts.Dequeue();
}
