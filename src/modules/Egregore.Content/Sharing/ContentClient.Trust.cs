using Egregore.Wire;

namespace Egregore.Content.Sharing;

// Electors' weights are signed by the server. A machine learns the server's key only from the server, and stores it. So
// a player who returns while the server is down can accept a newer snapshot from any peer.
public sealed partial class ContentClient
{
    private readonly HashSet<PeerId> _trustSentTo = [];
    private readonly Dictionary<PeerId, long> _trustCheckedMs = [];
    private TrustSnapshot _trust = new();
    private TrustSnapshot? _fromTruth;

    /// <summary>As how many newcomers a player counts; 0: this machine has seen it break the rules.</summary>
    private int TrustedWeightOf(PeerId player) => Host.WeightOf(player) * _trust.WeightOf(player);

    private void TakeTrustFromTruth()
    {
        if (Host.Trust is { } told && !ReferenceEquals(told, _fromTruth))
            Adopt(_fromTruth = told);
    }

    private void RestoreTrust(ReadOnlySpan<byte> bytes)
    {
        if (_fromTruth is null && TrustSnapshot.TryRead(bytes, out var kept) == VerifyError.None)
            _trust = kept!;
    }

    private void Adopt(TrustSnapshot snapshot)
    {
        // It is kept with the library's next change: an idle tab must not write over what another tab has kept.
        _trust = snapshot;
        _trustSentTo.Clear();
    }

    /// <summary>Once for each player, who may know another key than this machine.</summary>
    private void OfferTrust(PeerId player, long theirTime)
    {
        if (theirTime != 0 && theirTime < _trust.Time && _trustSentTo.Count < AuthorsMax && _trustSentTo.Add(player))
            Host.Send(player, Pack(Word.NewerTrust(new NewerTrust { Snapshot = _trust.ToArray() })));
    }

    private bool Receive(PeerId from, NewerTrust newer)
    {
        if (
            _trust.PublicKey.IsEmpty
            || TrustSnapshot.TryRead(newer.Snapshot.Span, out var snapshot) != VerifyError.None
            || snapshot!.Players.Length != snapshot.Weights.Length
            || !IsNext(snapshot)
            || !MayServe(from, _trustCheckedMs)
        )
        {
            return false;
        }

        Host.Verify(_trust.PublicKey.Span, snapshot.Signature.Span, snapshot.SigningBytes(), isRight =>
        {
            if (isRight && IsNext(snapshot))
                Adopt(snapshot);
        });
        return true;
    }

    private bool IsNext(TrustSnapshot snapshot) =>
        snapshot.Time > _trust.Time && snapshot.PublicKey.Span.SequenceEqual(_trust.PublicKey.Span);
}
