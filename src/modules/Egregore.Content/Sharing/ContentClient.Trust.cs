using Egregore.Wire;

namespace Egregore.Content.Sharing;

// The server signs the roster. A machine learns the server's key only from the server, and stores it. So a player who
// returns while the server is down can accept a newer roster from any peer.
public sealed partial class ContentClient
{
    private readonly HashSet<PeerId> _trustSentTo = [];
    private readonly Dictionary<PeerId, long> _trustCheckedMs = [];
    private Voters _trust = new(new Roster());

    // A stored roster may be that of another server at this address.
    private bool _hasHeardServer;

    /// <inheritdoc/>
    public override void ReceiveFromServer(ReadOnlySpan<byte> message)
    {
        if (Letter.TryRead(message, out var letter) != VerifyError.None)
            return;
        switch (letter!.Word.Value)
        {
            case Roster roster:
                _hasHeardServer = true;
                Adopt(roster);
                break;
            // While peers vote, the upload only claims the authorship. The outbox sends it again afterwards.
            case Certificate certificate when !IsVotedOn(certificate):
                AcceptVerified(certificate);
                break;
            case Reviews reviews:
                Receive(reviews);
                break;
            case StoreQuery found:
                _server.Fetch(
                    found
                        .Keys.Except(_library.Entries.Select(entry => entry.Id.A))
                        .Where(key => !_library.HasForgotten(key))
                );
                break;
            case Receipt { Creation.IsEmpty: true } refusal:
                Host.Emit(new Answer { Text = refusal.Problem }.ToArray());
                break;
            case Receipt receipt when !_isVotedOn(ContentId.Read(receipt.Creation.Span)):
                Receive(receipt);
                break;
            case ContestSync sync:
                Contests.ReceiveFromServer(sync);
                break;
        }
    }

    /// <summary>The weight of a player's vote; 0 for a newcomer, and for one that this machine saw cheat.</summary>
    private int TrustedWeightOf(PeerId player) => Host.WeightOf(player) * _trust.WeightOf(player);

    private bool IsVotedOn(Certificate certificate) =>
        Proposal.TryRead(certificate.Proposal.Span, out var proposal) == VerifyError.None
        && _isVotedOn(ContentId.Of(proposal!.Creation.Span));

    private void Receive(Receipt receipt)
    {
        var id = ContentId.Read(receipt.Creation.Span);
        if (_server.Settle(id) is not { } proposal)
            return;
        KeepAtOnce();
        if (_library.Find(id) is { } entry)
            Tell(entry);
        else if (CheckAll(proposal.Creation.Span, out var creation) is null)
            Tell(_studio.Describe(creation) with { Standing = Standing.Refused, Reasons = [receipt.Problem] });
        if (receipt.Problem is not "")
            Host.Emit(new Answer { Text = receipt.Problem }.ToArray());
    }

    private void Adopt(Roster roster)
    {
        _isChanged |= !Signed.Bytes(roster).AsSpan().SequenceEqual(Signed.Bytes(_trust.Roster));
        _trust = new Voters(roster);
        _trustSentTo.Clear();
        _trustedAtMs = 0;
        Contests.Book.Voters = _trust;
        foreach (
            var entry in _library.Entries.Concat(_archive.Things).Where(entry => _trust.IsRemoved(entry.Id.A)).ToArray()
        )
        {
            _library.Remove(entry);
            _archive.Remove(entry.Id);
            Tell(Describe(entry) with { Standing = Standing.TakenOut, Objection = TakenDown });
        }
    }

    /// <summary>Once for each player, who may know another key than this machine.</summary>
    private void OfferTrust(PeerId player, long theirTime)
    {
        if (theirTime != 0 && theirTime < _trust.Time && _trustSentTo.Count < AuthorsMax && _trustSentTo.Add(player))
            Host.Send(player, Word.Roster(_trust.Roster).Pack());
    }

    private bool Receive(PeerId from, Roster roster)
    {
        if (
            Signed.Signer(roster.PublicKey, roster.Signature) is null
            || !IsNext(roster)
            || !MayServe(from, _trustCheckedMs)
        )
        {
            return false;
        }
        Host.Verify(roster.PublicKey.Span, roster.Signature.Span, Signed.Bytes(roster), isRight =>
        {
            if (isRight && IsNext(roster))
                Adopt(roster);
        });
        return true;
    }

    private bool IsNext(Roster roster) =>
        roster.Time > _trust.Time && roster.PublicKey.Span.SequenceEqual(_trust.Roster.PublicKey.Span);
}
