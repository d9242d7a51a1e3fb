using Egregore.Language;

namespace Egregore.Content.Sharing;

/// <summary>The bounds and checks of messages that clients and the server apply alike.</summary>
internal static class MessageRules
{
    /// <summary>The maximum number of assets in one request.</summary>
    public const int FetchMax = 16;

    public const int ReasonLengthMax = 300;

    /// <summary>An asset's ratings are a pseudo-random sample, which is the same in any order of arrival.</summary>
    public const int RatingsMax = 50;

    public const int NeutralStars = 3;

    /// <summary>Whether an untrusted text is short and polite, and has no control or direction characters.</summary>
    public static bool IsPresentable(string text) =>
        text.Length <= ReasonLengthMax
        && !text.Any(letter => letter is < ' ' or (>= '\u202A' and <= '\u202E') or (>= '\u2066' and <= '\u2069'))
        && LanguageFilter.Default.Check(text) is null;

    /// <summary>
    /// The claimed author of a rating, not yet verified; null if the rating is malformed or dated in the future.
    /// </summary>
    public static PeerId? RaterOf(AssetRating rating, long nowMs) =>
        rating is { Stars: >= 1 and <= 5, AssetId.Length: ContentId.SizeBytes }
        && rating.Time <= nowMs + Signed.AheadMsMax
            ? Signed.Signer(rating.PublicKey, rating.Signature)
            : null;
}
