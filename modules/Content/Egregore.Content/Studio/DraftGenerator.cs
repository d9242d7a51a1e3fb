using System.Collections.Immutable;
using Egregore.Content.Agents;
using Egregore.Content.Kernels;
using Egregore.Content.Learning;
using Egregore.Content.Preferences;
using Egregore.Content.Sharing;
using Egregore.Content.Sharing.Node;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Studio;

/// <summary>Learns the player's preferences from ratings and votes, and generates drafts that follow them.</summary>
internal sealed class DraftGenerator
{
    private const int CountMax = 12;
    private const int AgentsMax = 256;
    private const int ShownMax = 1_024;
    private const int Attempts = 32;
    private const int CandidatesMax = 12;
    private const int ExamplesMin = 3;
    private const int ExamplesMax = 60;
    private const int StepsPerBatch = 300;

    // The rating that a vote's outcome gives to the agent that generated the asset.
    private const int AcceptedStars = 4;
    private const int RefusedStars = 1;

    private readonly IClientModuleContext _host;
    private readonly SharingNode _node;
    private readonly BoundedMap<ContentId, ImmutableArray<string>> _shownTags = new(ShownMax);
    private BoundedMap<ContentId, ContentAgent> _agents = new(AgentsMax);
    private LearnedModel? _learned;

    public DraftGenerator(IClientModuleContext host, SharingNode node)
    {
        _host = host;
        _node = node;
        node.Ratings.Rated += (entry, player, stars) => Rate(player, entry.Id, entry.Tags, stars);
        node.Library.Added += entry => Remember(entry.Id, AcceptedStars);
        node.Library.Removed += entry => Remember(entry.Id, RefusedStars);
        node.PendingShares.Refused += id => Remember(id, RefusedStars);
        node.Roster.Changed += previous =>
        {
            foreach (var voter in previous.Roster.Voters.Concat(node.Roster.Voters.Roster.Voters))
                Preferences.SetTrust(voter.Member, TrustOf(voter.Member));
        };
    }

    public event Action? ProfileChanged;

    public PreferenceModel Preferences { get; } = new();

    public Memories Memories { get; private set; } = new();

    private ContentCatalog Catalog => _node.Rules.Catalog;

    /// <summary>Notes a draft that the page shows, so that the player can rate it.</summary>
    public void OnShown(AssetInfo draft) => _shownTags[ContentId.Read(draft.Id.Span)] = draft.Tags;

    /// <summary>Rates a draft, on this client only. Returns false if the page has not shown it lately.</summary>
    public bool TryRate(ContentId draft, int stars)
    {
        if (_shownTags[draft] is not { IsDefault: false } tags)
            return false;
        Rate(_host.Self, draft, tags, stars);
        ProfileChanged?.Invoke();
        return true;
    }

    public StudioResponse Generate(Generate request)
    {
        if (Catalog.Find(request.Kind) is not { } kind)
            return new() { Text = "This game has no such kind." };
        var (drafts, problem) = (new List<AssetInfo>(), (string?)null);
        for (var i = 0UL; kind.CanGenerate && i < Math.Clamp(request.Count, (byte)1, (byte)CountMax); i++)
        {
            var agent = StartAgent(request.Seed + i);
            var mayFail = kind.Type == AssetDataType.Custom || request.IsLearned;
            if (
                agent.Make(recipe =>
                    mayFail ? Search(kind, request, recipe, out problem) : ContentGenerator.Make(recipe)
                ) is
                { } draft
            )
            {
                drafts.Add(Catalog.Describe(draft));
                _agents[ContentId.Read(drafts[^1].Id.Span)] = agent;
            }
        }

        var input = ContentKernel.InputOf(StartAgent(request.Seed).Plan(out _));
        drafts.AddRange(_node.Rules.Run(ModRole.Generator, input).SelectMany(output => Import(input, output).Assets));
        return new()
        {
            Assets = [.. drafts],
            GeneratorInput = input,
            Text = problem ?? "",
        };

        ContentAgent StartAgent(ulong seed)
        {
            var recipe = new Recipe(kind.Type, seed)
            {
                KindName = kind.Kind,
                Words = Catalog.Options.Words,
                Theme = request.Theme,
                Level = Math.Clamp((int)request.Level, 1, Recipe.LevelMax),
            };
            return new(recipe, _host.Self, Memories, Preferences, _host.NowMs);
        }
    }

    /// <summary>Turns the untrusted output of a generator kernel into a draft.</summary>
    public StudioResponse Import(ReadOnlySpan<byte> input, ReadOnlySpan<byte> output) =>
        ContentKernel.ReadAsset(Catalog, input, output, out var asset) is { } problem
            ? new() { Text = problem }
            : new() { Assets = [Catalog.Describe(asset!)] };

    /// <summary>Trains for a moment on the best-rated assets. After a finished training, it starts again.</summary>
    public StudioResponse Train(string name)
    {
        if (Catalog.Find(name) is not { CanGenerate: true } kind)
            return new() { Text = "This kind cannot be learned." };
        if (_learned is not { Percent: < 100 } || _learned.Kind != kind)
        {
            var liked =
                from entry in _node.Library.Entries
                let stars = entry.WorthBy(_node.Roster.Voters).Stars
                where !entry.IsRemoved && stars > MessageRules.NeutralStars && kind.Holds(entry.Asset.Data)
                orderby stars descending, entry.Id.A
                select entry.Asset;
            if (liked.Take(ExamplesMax).ToArray() is not { Length: >= ExamplesMin } examples)
                return new() { Text = $"Give four or five stars to at least {ExamplesMin} {name}s in the library." };
            _learned = new(kind, examples);
        }

        _learned.Train(StepsPerBatch);
        return new() { Total = (uint)_learned.Percent };
    }

    public StudioResponse EditProfile(EditProfile request)
    {
        if (request.Erase)
        {
            Preferences.Erase(_host.Self);
            (Memories, _agents) = (new(), new(AgentsMax));
        }
        var problem = request.Add.IsEmpty ? null : Preferences.Import(_host.Self, 1, request.Add.Span);
        if (problem is null && PreferenceModel.ReadProfile(request.Add.Span) is { Memories.IsEmpty: false } added)
            problem = Memories.Import(added.Memories.Span);
        if (request.Erase || !request.Add.IsEmpty)
            ProfileChanged?.Invoke();
        var profile = Preferences.ProfileOf(_host.Self) with { Memories = Memories.Export() };
        return new()
        {
            Text = problem ?? "",
            Profile = profile.ToArray(),
            Total = (uint)profile.Ratings.Length,
            LikedTags = Preferences.LikedTags(_host.Self),
            DislikedTags = Preferences.DislikedTags(_host.Self),
        };
    }

    /// <summary>The profile replaces the player's ratings in the library: it reflects erasures and imports.</summary>
    public void Restore(SavedState saved)
    {
        if (!saved.Profile.IsEmpty)
        {
            Preferences.Erase(_host.Self);
            Preferences.Import(_host.Self, 1, saved.Profile.Span);
        }
        Memories.Import(saved.Memories.Span);
    }

    /// <summary>Newcomers' ratings do not count for others, since one player may have many keys.</summary>
    private double TrustOf(PeerId player) => player == _host.Self || _node.Roster.WeightOf(player) > 0 ? 1 : 0;

    private void Remember(ContentId id, int stars) => _agents[id]?.Learn(stars, _host.NowMs);

    private void Rate(PeerId player, ContentId id, ImmutableArray<string> tags, int stars)
    {
        Preferences.Rate(player, TrustOf(player), id, tags, stars);
        if (player == _host.Self)
            Remember(id, stars);
    }

    /// <summary>
    /// Runs the kind's learned model, or else its generator, until the result is valid. A game's generator takes no
    /// tags, so this picks the draft with the most wanted tags among a few valid ones.
    /// </summary>
    private Asset? Search(ContentKind kind, Generate request, Recipe recipe, out string? problem)
    {
        var (seeds, valid) = (new DeterministicRandom(recipe.Seed), new List<Asset>());
        var groups = kind.Type == AssetDataType.Custom ? kind.Form.Fields.Select(field => field.Name) : [];
        var wanted = recipe.Wanted.Where(tag => groups.Contains(tag.Split(':')[0], StringComparer.OrdinalIgnoreCase));
        problem = null;
        for (var i = 0; i < Attempts && valid.Count < CandidatesMax && !valid.Exists(one => Missing(one) == 0); i++)
        {
            var next = recipe with { Seed = seeds.NextUInt64() };
            var draft =
                request.IsLearned && _learned?.Kind == kind
                    ? _learned.Make(next, keepsTheme: request.Theme is not "")
                    : new Asset
                    {
                        Data = kind.Make(next),
                        Theme = recipe.Theme,
                        Level = 1,
                    };
            if ((problem = Catalog.Check(draft.ToArray(), out _).FirstMessage) is null)
                valid.Add(draft);
        }
        problem = valid.Count > 0 ? null : $"The generator made {Attempts} invalid drafts. {problem}";
        return valid.MinBy(Missing);

        int Missing(Asset draft) => wanted.Except(ContentTags.Of(draft)).Count();
    }
}
