using System.Collections.Immutable;
using Egregore.Content.Agents;
using Egregore.Content.Taste;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// What players like. It is learned from their stars, and agents make new things after it.
public sealed partial class ContentClient
{
    private const int AgentsMax = 256;
    private const int ShownDraftsMax = 1_024;
    private const int TrustAgainMs = 60_000;

    private readonly PreferenceModel _taste = new();
    private readonly Memories _memories = new();
    private readonly Latest<ContentId, ContentAgent> _agents = new(AgentsMax);
    private readonly Latest<ContentId, ImmutableArray<string>> _shownDrafts = new(ShownDraftsMax);
    private readonly Dictionary<PeerId, long> _knownSinceMs = [];
    private long _trustedAtMs;
    private int _ownReviews;

    private ContentAgent StartAgent(ContentKind kind, Make make, ulong seed)
    {
        var task = new AgentTask(kind.Type, Host.Self, seed)
        {
            KindName = kind.Kind,
            Words = _options.Words,
            Theme = make.Theme,
            Level = Math.Clamp(make.Level, (byte)1, (byte)Recipe.LevelMax),
        };
        return new ContentAgent(task, _memories, _taste, Host.NowMs);
    }

    /// <summary>Generates a draft. Its agent is kept, to learn how the draft is rated.</summary>
    private Creation? MakeOne(ContentKind kind, Make make, ulong seed, out string? problem)
    {
        var (agent, failure) = (StartAgent(kind, make, seed), (string?)null);
        var made =
            kind.Type == ThingType.Custom || make.IsLearned
                ? agent.Make(recipe => _studio.Generate(kind, recipe, out failure))
                : agent.Make();
        if (made is not null)
            _agents.Set(ContentId.Of(made.ToArray()), agent);
        problem = failure;
        return made;
    }

    /// <summary>Rates a draft that the studio has shown. The rating stays on this machine.</summary>
    private bool RateDraft(ContentId draft, int stars)
    {
        if (stars is < 1 or > 5 || !_shownDrafts.TryGetValue(draft, out var tags))
            return false;
        Rate(draft, tags, Host.Self, (byte)stars);
        KeepAtOnce();
        return true;
    }

    private void Learn(ContentId creation, int stars)
    {
        if (_agents.TryGetValue(creation, out var agent))
            agent.Learn(stars, Host.NowMs);
    }

    private void Rate(ContentId id, ImmutableArray<string> tags, PeerId player, byte stars)
    {
        _taste.Rate(player, TrustOf(player), id, tags, stars);
        if (player == Host.Self)
        {
            _ownReviews++;
            Learn(id, stars);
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
