using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Taste;

// What belongs to the player: to take along, bring back, or erase.
public sealed partial class PreferenceModel
{
    /// <summary>The longest profile.</summary>
    public const int ProfileBytesMax = 1 << 20;

    /// <summary>A player's ratings as bytes, for <see cref="Import"/> here or elsewhere.</summary>
    public byte[] Export(PeerId player) =>
        new Profile
        {
            Ratings =
            [
                .. (_raters.GetValueOrDefault(player)?.Ratings ?? []).Select(rating => new ProfileRating
                {
                    Creation = rating.Of.Id.ToArray(),
                    Stars = (byte)rating.Stars,
                    Tags = rating.Of.Tags,
                }),
            ],
        }.ToArray();

    /// <summary>Adds the ratings of a profile to a player's. Takes any bytes, and never throws.</summary>
    /// <param name="player">Whose profile it is.</param>
    /// <param name="trust">As for <see cref="Rate"/>.</param>
    /// <param name="profile">As <see cref="Export"/> writes it.</param>
    /// <returns>Null if all went well, else one sentence. Of a broken profile nothing is added.</returns>
    public string? Import(PeerId player, double trust, ReadOnlySpan<byte> profile)
    {
        if (profile.Length > ProfileBytesMax)
            return $"The profile has {profile.Length} bytes; it may have {ProfileBytesMax}.";
        var error = Profile.TryRead(profile, VerifyLimits.OfSize(ProfileBytesMax), out var read);
        if (error != VerifyError.None || read is null)
            return $"The bytes are not a profile ({error}).";
        if (read.Ratings.Length > _options.RatingsMax)
            return $"The profile has {read.Ratings.Length} ratings; it may have {_options.RatingsMax}.";
        foreach (var rating in read.Ratings)
        {
            if (rating.Creation.Length != ContentId.SizeBytes || rating.Stars is < 1 or > 5)
                return "The profile has a rating without a creation, or without 1 to 5 stars.";
        }
        foreach (var rating in read.Ratings)
        {
            // What a profile says of a creation counts only until somebody has seen it.
            var creation = ContentId.Read(rating.Creation.Span);
            var tags = _creations.GetValueOrDefault(creation)?.Tags ?? rating.Tags;
            if (Rate(player, trust, creation, tags, rating.Stars) is { } full)
                return full;
        }
        return null;
    }

    /// <summary>Forgets a player and all that the player rated. False: nothing was known.</summary>
    public bool Erase(PeerId player)
    {
        if (!_raters.Remove(player, out var rater))
            return false;
        Forget();
        foreach (var rating in rater.Ratings.ToArray())
            Remove(rating);
        return true;
    }
}
