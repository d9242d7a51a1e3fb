using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// The library outlives the page.
public sealed partial class ContentClient
{
    private const int KeepMs = 5_000;
    private const int KeptBytesMax = 16 << 20;

    private const string DamagedText =
        "The library that this browser kept is damaged. You get it again from players who are here.";

    private bool _isChanged;
    private long _keptMs;

    /// <summary>For the player's own changes: the page may be closed next.</summary>
    private void KeepAtOnce()
    {
        (_isChanged, _keptMs) = (true, 0);
        Keep();
    }

    /// <summary>Keeps the library now and then, if it has changed.</summary>
    private void Keep()
    {
        var nowMs = Host.NowMs;
        if (!_isChanged || nowMs - _keptMs < KeepMs)
            return;
        (_isChanged, _keptMs) = (false, nowMs);
        Host.Save(
            new Shelf
            {
                Things =
                [
                    .. _archive
                        .Things.Concat(_library.Entries)
                        .SelectMany(entry =>
                            entry.Verdicts.Select(
                                (verdict, i) =>
                                    new KeptThing
                                    {
                                        Certificate = verdict.Certificate.ToArray(),
                                        Reviews = i == 0 ? ReviewsOf(entry) : [],
                                    }
                            )
                        ),
                ],
                Memories = _memories.Export(),
                Profile = _taste.Export(Host.Self),
                Roster = _trust.Roster,
                Contests = [.. Contests.Book.Records],
                Outbox = [.. _server.Outbox],
            }.ToArray()
        );
    }

    private static ImmutableArray<Review> ReviewsOf(Entry entry) =>
        entry.Own.Signature.IsEmpty || entry.Reviews.Contains(entry.Own)
            ? [.. entry.Reviews]
            : [.. entry.Reviews, entry.Own];

    /// <summary>
    /// Takes back what was kept. The machine is the player's own: signatures are not checked again, but everything else
    /// is.
    /// </summary>
    public override void Restore(ReadOnlySpan<byte> state)
    {
        if (
            state.Length > Math.Max(KeptBytesMax, 2 * (_options.BytesMax + _options.KeptBytesMax))
            || Shelf.TryRead(state, VerifyLimits.OfSize(state.Length), out var shelf) != VerifyError.None
        )
        {
            Host.Emit(new Answer { Text = DamagedText }.ToArray());
            return;
        }

        if (shelf!.Roster is { } roster && !_hasHeardServer)
            Adopt(roster);
        foreach (var record in shelf.Contests)
            Contests.Book.Add(record);
        foreach (var proposal in shelf.Outbox)
            _server.Upload(proposal);
        _library.Load(() => RestoreThings(shelf));

        // The profile knows better than the reviews what was erased, or brought from another device.
        if (!shelf.Profile.IsEmpty)
        {
            ForgetRatings();
            AddProfile(shelf.Profile.Span);
        }

        // Damaged ones are as good as none.
        if (!shelf.Memories.IsEmpty)
            _memories.Import(shelf.Memories.Span);
        // If the roster came first, it was saved with an empty library.
        _isChanged = _hasHeardServer;
    }

    /// <summary>Takes a certificate from the server or from this machine's storage, and returns its entry.</summary>
    private Entry? AcceptVerified(Certificate certificate)
    {
        if (Read(certificate) is not { } round)
            return null;
        foreach (var ballot in certificate.Ballots.Where(IsWellFormed))
            round.TryVote(PeerId.FromPublicKey(ballot.PublicKey.Span), ballot);
        if (round.IsAccepted)
            Accept(round, certificate);
        return _library.Find(round.CreationId);
    }

    private void RestoreThings(Shelf shelf)
    {
        foreach (var thing in shelf.Things)
        {
            if (
                Certificate.TryRead(thing.Certificate.Span, out var certificate) != VerifyError.None
                || AcceptVerified(certificate!) is not { } entry
            )
            {
                continue;
            }

            foreach (var review in thing.Reviews.Where(IsWellFormed))
            {
                var player = PeerId.FromPublicKey(review.PublicKey.Span);
                if (player == Host.Self)
                    entry.Own = review;
                Rate(entry.Id, entry.Tags, player, review.Stars);
                _library.Add(entry, player, review, _trust);
            }

            Tell(entry);
        }
    }
}
