using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Sharing.Node;

/// <summary>Signs and verifies ratings. Because they are signed, a late joiner can get them from any peer.</summary>
internal sealed class RatingSync(IClientModuleContext host, RosterSync roster, Library library)
{
    private const int QueuedMax = 2_048;
    private const int VerifyingMax = 16;

    private readonly Queue<AssetRating> _queue = new();
    private int _verifying;

    /// <summary>Raised with the asset, the player and the stars of each authentic rating.</summary>
    public event Action<Entry, PeerId, int>? Rated;

    /// <summary>Raised when this player's rating is signed.</summary>
    public event Action? Published;

    public void Rate(Entry entry, int stars)
    {
        var rating = entry.OwnRating = new AssetRating
        {
            AssetId = entry.Id.ToArray(),
            Stars = (byte)stars,
            Time = Math.Max(host.NowMs, entry.OwnRating?.Time + 1 ?? 0),
            PublicKey = host.PublicKey,
        };
        Rated?.Invoke(entry, host.Self, stars);
        host.Sign(Signed.Bytes(rating), signature =>
        {
            if (signature.IsEmpty || entry.OwnRating.Time != rating.Time)
                return;
            library.Add(entry, host.Self, entry.OwnRating = rating with { Signature = signature });
            var message = MessageBody.AssetRating(entry.OwnRating).Pack();
            host.Publish(message);
            host.SendToServer(message);
            Published?.Invoke();
        });
    }

    /// <summary>Adds a rating whose signature is verified, or that comes from storage.</summary>
    public void Add(Entry entry, AssetRating rating)
    {
        if (MessageRules.RaterOf(rating, host.NowMs) is not { } player)
            return;
        if (player == host.Self && rating.Time > (entry.OwnRating?.Time ?? long.MinValue))
            entry.OwnRating = rating;
        Rated?.Invoke(entry, player, rating.Stars);
        library.Add(entry, player, rating);
    }

    /// <summary>Handles a gossiped rating, and returns whether to forward it.</summary>
    public bool Receive(PeerId from, AssetRating rating)
    {
        if (MessageRules.RaterOf(rating, host.NowMs) != from)
            return false;
        Verify(from, rating);
        return true;
    }

    public bool Receive(Ratings ratings)
    {
        var wellFormed = ratings
            .All.Take(MessageRules.RatingsMax)
            .Where(one => MessageRules.RaterOf(one, host.NowMs) is not null);
        foreach (var rating in wellFormed.Take(QueuedMax - _queue.Count))
            _queue.Enqueue(rating);
        return true;
    }

    public void Tick()
    {
        while (_verifying < VerifyingMax && _queue.TryDequeue(out var rating))
        {
            var player = PeerId.FromPublicKey(rating.PublicKey.Span);
            if (EntryOf(rating)?.Lacks(player, rating, roster.Voters) == true)
                Verify(player, rating);
        }
    }

    private Entry? EntryOf(AssetRating rating) => library.Find(ContentId.Read(rating.AssetId.Span));

    private void Verify(PeerId player, AssetRating rating)
    {
        _verifying++;
        host.Verify(rating.PublicKey.Span, rating.Signature.Span, Signed.Bytes(rating), isValid =>
        {
            _verifying--;
            if (isValid && host.WeightOf(player) > 0 && EntryOf(rating) is { } entry)
                Add(entry, rating);
        });
    }
}
