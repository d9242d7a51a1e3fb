using Egregore.Content.Agents;
using Egregore.Content.Taste;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// What players like. It is learned from their stars, and agents make new things after it.
public sealed partial class ContentClient
{
    private const int AgentsMax = 256;
    private const int TrustAgainMs = 60_000;

    private readonly PreferenceModel _taste = new();
    private readonly Memories _memories = new();
    private readonly Latest<ContentId, ContentAgent> _agents = new(AgentsMax);
    private readonly Dictionary<PeerId, long> _knownSinceMs = [];
    private long _trustedAtMs;
    private int _ownReviews;

    /// <summary>An agent makes one thing for the player, and hears later how it was liked.</summary>
    private Creation MakeOne(ThingType kind, Make make, ulong seed)
    {
        var task = new AgentTask(kind, Host.Self, seed)
        {
            Words = _options.Words,
            Theme = ThemeOf(make, seed),
            Level = Math.Clamp(make.Level, (byte)1, (byte)Recipe.LevelMax),
        };
        var agent = new ContentAgent(task, _memories, _taste, Host.NowMs);
        var creation = agent.Make();
        _agents.Set(ContentId.Of(creation.ToArray()), agent);
        return creation;
    }

    private static string ThemeOf(Make make, ulong seed) =>
        make.Theme.Length > 0
            ? make.Theme
            : ContentGenerator.Themes[(int)(seed % (ulong)ContentGenerator.Themes.Length)];

    private void Learn(ContentId creation, int stars)
    {
        if (_agents.TryGetValue(creation, out var agent))
            agent.Learn(stars, Host.NowMs);
    }

    private void Rate(Entry entry, PeerId player, byte stars)
    {
        _taste.Rate(player, TrustOf(player), entry.Id, entry.Tags, stars);
        if (player == Host.Self)
        {
            _ownReviews++;
            Learn(entry.Id, stars);
        }

        _isChanged = true;
    }

    /// <summary>Newcomers' ratings do not count for others: somebody may have brought many of them.</summary>
    private double TrustOf(PeerId player) => player == Host.Self || TrustedWeightOf(player) > 0 ? 1 : 0;

    private void Meet()
    {
        var nowMs = Host.NowMs;
        if (_knownSinceMs.Count >= KnownMax)
            _knownSinceMs.Clear();
        foreach (var player in Players)
            _knownSinceMs.TryAdd(player, nowMs);
        if (nowMs - _trustedAtMs < TrustAgainMs)
            return;
        _trustedAtMs = nowMs;
        foreach (var player in _knownSinceMs.Keys)
            _taste.SetTrust(player, TrustOf(player));
    }

    /// <summary>Whether enough is known of the player's own taste to say what they will like.</summary>
    private bool IsKnown => _ownReviews >= PreferenceModel.PersonalMin;

    private double Expect(Entry entry) => _taste.Predict(Host.Self, entry.Id, entry.Tags);

    private Answer Answer(MyTaste taste)
    {
        if (taste.Erase)
        {
            ForgetRatings();
            _memories.Clear();
            _agents.Clear();
        }

        var wrong = taste.Add.IsEmpty ? null : AddProfile(taste.Add.Span);
        if (taste.Erase || !taste.Add.IsEmpty)
            KeepAtOnce();

        return new Answer
        {
            Text = wrong ?? "",
            Profile = (ReadProfile(_taste.Export(Host.Self)) with { Memories = _memories.Export() }).ToArray(),
            Wishes = _taste.Wishes(Host.Self),
        };
    }

    private void ForgetRatings()
    {
        _taste.Erase(Host.Self);
        _ownReviews = 0;
    }

    /// <summary>Adds the ratings and memories of any bytes; gives null, or one sentence.</summary>
    private string? AddProfile(ReadOnlySpan<byte> bytes)
    {
        if (_taste.Import(Host.Self, 1, bytes) is { } wrong)
            return wrong;
        var profile = ReadProfile(bytes);
        _ownReviews = Math.Max(_ownReviews, profile.Ratings.Length);
        return profile.Memories.IsEmpty ? null : _memories.Import(profile.Memories.Span);
    }

    private static Profile ReadProfile(ReadOnlySpan<byte> bytes) =>
        Profile.TryRead(bytes, VerifyLimits.OfSize(PreferenceModel.ProfileBytesMax), out var profile)
        == VerifyError.None
            ? profile!
            : new Profile();
}
