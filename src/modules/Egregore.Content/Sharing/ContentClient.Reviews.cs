using System.Buffers.Binary;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// Ratings are signed, so that a player who joins later can get them from any peer.
public sealed partial class ContentClient
{
    private const int ReviewsToCheckMax = 2_048;
    private const int ReviewsAtOnce = 16;

    private readonly Queue<Review> _reviewsToCheck = new();
    private int _reviewsInCheck;

    private static ReadOnlySpan<byte> ReviewMark => "egregore/review/1"u8;

    /// <summary>Rates an asset or a draft with 1 to 5 stars. Other players get only the ratings of assets.</summary>
    public bool Review(ContentId creation, int stars)
    {
        if (_library.Find(creation) is not { } entry)
            return RateDraft(creation, stars);
        if (stars is < 1 or > 5 || entry.IsOut)
            return false;
        var review = new Review
        {
            Creation = creation.ToArray(),
            Stars = (byte)stars,
            Time = Math.Max(Host.NowMs, entry.Own.Time + 1),
            PublicKey = Host.PublicKey,
        };
        entry.Own = review;
        Rate(entry.Id, entry.Tags, Host.Self, review.Stars);
        Tell(entry);
        Host.Sign(SignedBytes(review), signature =>
        {
            if (signature.IsEmpty || entry.Own.Time != review.Time)
                return;
            entry.Own = review with { Signature = signature };
            Keep(entry, Host.Self, entry.Own);
            Host.Publish(Signed.Pack(Word.Review(entry.Own)));
            _server.Send(Word.Review(entry.Own));
            KeepAtOnce();
        });
        return true;
    }

    private bool Receive(PeerId from, Review review)
    {
        if (!IsWellFormed(review) || PeerId.FromPublicKey(review.PublicKey.Span) != from)
            return false;
        Verify(review);
        return true;
    }

    private bool Receive(Reviews reviews)
    {
        foreach (var review in reviews.All.Take(Entry.ReviewsMax))
        {
            if (_reviewsToCheck.Count < ReviewsToCheckMax && IsWellFormed(review))
                _reviewsToCheck.Enqueue(review);
        }

        return true;
    }

    /// <summary>A few signatures at a time.</summary>
    private void CheckReviews()
    {
        while (_reviewsInCheck < ReviewsAtOnce && _reviewsToCheck.TryDequeue(out var review))
        {
            var player = PeerId.FromPublicKey(review.PublicKey.Span);
            if (_library.Find(ContentId.Read(review.Creation.Span)) is { } entry && entry.Lacks(player, review, _trust))
                Verify(review);
        }
    }

    private void Verify(Review review)
    {
        _reviewsInCheck++;
        Host.Verify(review.PublicKey.Span, review.Signature.Span, SignedBytes(review), isRight =>
        {
            _reviewsInCheck--;
            var player = PeerId.FromPublicKey(review.PublicKey.Span);
            if (
                !isRight
                || Host.WeightOf(player) == 0
                || _library.Find(ContentId.Read(review.Creation.Span)) is not { } entry
            )
            {
                return;
            }

            if (player == Host.Self && review.Time > entry.Own.Time)
                entry.Own = review;
            Rate(entry.Id, entry.Tags, player, review.Stars);
            Keep(entry, player, review);
        });
    }

    private void Keep(Entry entry, PeerId player, Review review)
    {
        if (!entry.Lacks(player, review, _trust))
            return;
        _library.Add(entry, player, review, _trust);
        _isChanged = true;
        Tell(entry);
    }

    /// <summary>Nobody can date a review ahead, so that it would count for ever.</summary>
    private bool IsWellFormed(Review review) =>
        review.Stars is >= 1 and <= 5
        && review.Creation.Length == ContentId.SizeBytes
        && PlayerKeys.IsWellFormed(review.PublicKey.Span)
        && review.Signature.Length == EnvelopeCodec.SignatureBytes
        && review.Time <= Host.NowMs + TimeMsMax;

    internal static byte[] SignedBytes(Review review)
    {
        var bytes = new byte[ReviewMark.Length + ContentId.SizeBytes + 9];
        ReviewMark.CopyTo(bytes);
        review.Creation.Span.CopyTo(bytes.AsSpan(ReviewMark.Length));
        bytes[^9] = review.Stars;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(bytes.Length - 8), review.Time);
        return bytes;
    }
}
