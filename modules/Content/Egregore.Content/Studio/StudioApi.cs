using Egregore.Content.Sharing;
using Egregore.Content.Sharing.Node;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Content.Studio;

/// <summary>Answers the requests of the studio's page, and sends it an event whenever an asset changes.</summary>
internal sealed class StudioApi
{
    private const int RequestBytesMax = 1 << 20;
    private const int BrowseMax = 100;
    private const int QueriesMax = 4;
    private const int QueryMs = 300;

    // With fewer matches, the hash table is searched when the player stops typing, and again each minute.
    private const int EnoughMatches = 12;
    private const int TypingMs = 400;
    private const int SearchAgainMs = 60_000;

    private readonly IClientModuleContext _host;
    private readonly SharingNode _node;
    private readonly DraftGenerator _drafts;
    private readonly List<StoreQuery> _queries = [];
    private long _queryDueMs;
    private (string Text, long AtMs, bool IsDue) _typed = ("", 0, false);

    public StudioApi(IClientModuleContext host, SharingNode node, DraftGenerator drafts)
    {
        _host = host;
        _node = node;
        _drafts = drafts;
        node.Library.Changed += entry => Emit(Describe(entry));
        node.Voting.Changed += OnRoundChanged;
        node.PendingShares.Added += asset =>
            Emit(Catalog.Describe(asset) with { Status = AssetStatus.Voting, IsPending = true });
        node.Roster.Changed += _ =>
        {
            foreach (var entry in Library.RemoveTakenDown())
            {
                Emit(
                    Describe(entry) with
                    {
                        Status = AssetStatus.Removed,
                        Objection = ContentCatalog.TakenDownMessage,
                    }
                );
            }
        };
    }

    private ContentCatalog Catalog => _node.Rules.Catalog;

    private Library Library => _node.Library;

    private Voters Voters => _node.Roster.Voters;

    public StudioResponse Handle(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > RequestBytesMax)
            return Result($"That is too large: the limit is {RequestBytesMax >> 20} MiB.");
        if (StudioRequest.TryRead(bytes, VerifyLimits.OfSize(RequestBytesMax), out var read) != VerifyError.None)
            return Result("This page is from a different version of the game.");
        var response = read!.Request.Value switch
        {
            ListKinds => new() { Kinds = Catalog.ListKinds(), NeedsServer = !_node.Rules.AllowsGroups },
            Open open => Catalog.Open(open.Asset.Span),
            Edit edit => Catalog.Edit(edit),
            Generate generate => _drafts.Generate(generate),
            ImportDraft import => _drafts.Import(import.Input.Span, import.Output.Span),
            Train train => _drafts.Train(train.Kind),
            EditProfile profile => _drafts.EditProfile(profile),
            Share share => Result(_node.PendingShares.Share(share.Asset, share.IsUnchecked)),
            Browse browse => Browse(browse),
            AssetRating rating => Result(
                Rate(ContentId.Read(rating.AssetId.Span), rating.Stars) ? null : "It cannot be rated."
            ),
            AssetReport report => Result(Report(report)),
            Appeal appeal => Result(_node.Appeals.Start(ContentId.Read(appeal.AssetId.Span), appeal.Objection)),
            Decide decide => Result(_node.Appeals.Vote(ContentId.Read(decide.AssetId.Span), decide.Yes)),
            ListAppeals => new() { Assets = [.. Library.Entries.Where(NeedsAttention).Select(Describe)] },
            ListContests => new()
            {
                Contests = _node.Contests.List(),
                IsEstablished = Voters.Has(_host.Self),
                VoterCount = (uint)Voters.Roster.Voters.Length,
            },
            StartContest start => Result(_node.Contests.Start(start)),
            EnterContest enter
                when Catalog.IsServerFirst
                    && Library.Find(ContentId.Of(enter.Asset.Span)) is not { IsRemoved: false } => Result(
                "Share it first, and enter it when it is in the library. Otherwise another player could sell it."
            ),
            EnterContest enter => Result(_node.Contests.Enter(enter)),
            VoteInContest vote => Result(_node.Contests.Vote(vote)),
            _ => new StudioResponse(),
        };
        foreach (var draft in response.Assets.Where(asset => asset.Status == AssetStatus.Draft))
            _drafts.OnShown(draft);
        return response;
    }

    public void Tick()
    {
        if (_typed.IsDue && _host.NowMs - _typed.AtMs >= TypingMs)
        {
            _typed.IsDue = false;
            _node.HashTable.Find(_typed.Text);
        }
        if (_host.NowMs >= _queryDueMs && _queries is [var query, ..])
        {
            _queryDueMs = _host.NowMs + QueryMs;
            if (_host.SendToServer(MessageBody.StoreQuery(query).Pack()))
                _queries.RemoveAt(0);
        }
    }

    /// <summary>Requests assets that the library lacks from the server.</summary>
    public void Fetch(IEnumerable<ulong> keys)
    {
        var missing = keys.Except(Library.Entries.Select(entry => entry.KeyOf(0))).Take(MessageRules.FetchMax);
        if (new Fetch { Certificates = [.. missing] } is { Certificates.IsEmpty: false } fetch)
            _host.SendToServer(MessageBody.Fetch(fetch).Pack());
    }

    public void Notify(string text) => _host.Emit(Result(text).ToArray());

    public void OnReceipt(Proposal proposal, string problem)
    {
        if (Library.Find(proposal.AssetId()) is { } entry)
            Emit(Describe(entry));
        else if (_node.Rules.Validate(proposal.Asset.Span, out var asset) is null)
            Emit(Catalog.Describe(asset) with { Status = AssetStatus.Refused, Reasons = [problem] });
        if (problem is not "")
            Notify(problem);
    }

    private static StudioResponse Result(string? problem) => new() { Text = problem ?? "" };

    private static bool Matches(Entry entry, string text) =>
        text is ""
        || entry
            .Tags.Concat(ContentTexts.Of(entry.Asset).Select(one => one.Text))
            .Any(one => one.Contains(text, StringComparison.OrdinalIgnoreCase));

    private bool NeedsAttention(Entry entry) =>
        _node.Appeals.MayVote(entry) || (entry.IsRemoved && entry.Author == _host.Self);

    private double Predict(Entry entry) => _drafts.Preferences.Predict(_host.Self, entry.Id, entry.Tags);

    private bool Rate(ContentId id, int stars)
    {
        var entry = Library.Find(id);
        if (stars is < 1 or > 5 || entry is { IsRemoved: true })
            return false;
        if (entry is null)
            return _drafts.TryRate(id, stars);
        _node.Ratings.Rate(entry, stars);
        Emit(Describe(entry));
        return true;
    }

    private string? Report(AssetReport report) =>
        report.Reason.Length is 0 or > MessageRules.ReasonLengthMax
            ? $"Give a reason of 1 to {MessageRules.ReasonLengthMax} characters."
        : _host.SendToServer(MessageBody.AssetReport(report).Pack()) ? null
        : "The server is not reachable. Try again later.";

    private StudioResponse Browse(Browse browse)
    {
        var (text, isId) = (browse.Text, ContentId.TryParse(browse.Text, out var id));
        var found = Library.Entries.Where(entry =>
            !entry.IsRemoved
            && (browse.Kind is "" || Catalog.KindOf(entry.Asset).Kind == browse.Kind)
            && ((isId && entry.Id == id) || Matches(entry, text))
        );
        var ordered = browse.Order switch
        {
            Order.ForMe => found.Where(entry => entry.OwnRating is null).OrderByDescending(Predict),
            Order.Best => found.OrderByDescending(one =>
                (one.ScoreBy(Voters), Voters.Has(one.Author), one.MeanBy(Voters))
            ),
            _ => found.OrderByDescending(entry => entry.TimeMs),
        };
        var all = ordered.ThenBy(entry => entry.Id.A).ToArray();

        if (isId && all.Length == 0)
        {
            Library.Pin(id);
            _node.HashTable.Find(id);
            Fetch([id.A]);
        }
        if (text != _typed.Text || _host.NowMs - _typed.AtMs > SearchAgainMs)
            _typed = (text, _host.NowMs, all.Length < EnoughMatches);
        var query = new StoreQuery
        {
            Text = text[..Math.Min(text.Length, ContentTexts.NameLengthMax)],
            Kind = browse.Kind,
        };
        if (!_queries.Contains(query))
            _queries.Add(query);
        if (_queries.Count > QueriesMax)
            _queries.RemoveAt(0);
        return new()
        {
            Total = (uint)all.Length,
            Assets = [.. all.Take(Math.Min((int)browse.Count, BrowseMax)).Select(Describe)],
        };
    }

    private void Emit(AssetInfo asset) => _host.Emit(new StudioResponse { Assets = [asset] }.ToArray());

    private void OnRoundChanged(Round round)
    {
        if ((round.IsAppeal ? Library.FindHeld(round.AssetId) : Library.Find(round.AssetId)) is { } entry)
            Emit(Describe(entry));
        // A failed vote is not final for its author, since the server decides next.
        else if (!round.IsOpen && _node.PendingShares.Contains(round.AssetId))
            Emit(Describe(round) with { Status = AssetStatus.Voting, Weight = 0, IsPending = true });
        else
            Emit(Describe(round));
    }

    private AssetInfo Describe(Round round) =>
        (round.Problem is null ? Catalog.Describe(round.Asset) : new AssetInfo()) with
        {
            Id = round.AssetId.ToArray(),
            Asset = round.Proposal.Asset,
            Author = round.Proposal.Author,
            Status = round.IsOpen ? AssetStatus.Voting : AssetStatus.Refused,
            Yes = (uint)round.YesWeight,
            No = (uint)round.NoWeight,
            Weight = (uint)round.Weight,
            Reasons = round.Reasons,
            IsGroup = round.IsGroup,
        };

    private AssetInfo Describe(Entry entry) =>
        Describe(entry.Decisions[0]) with
        {
            Status = entry.IsRemoved ? AssetStatus.Removed : AssetStatus.Accepted,
            IsPending = _node.PendingShares.Contains(entry.Id),
            OriginalName = Library.Find(ContentId.Read(entry.Asset.Original.Span)) is { IsRemoved: false } original
                ? ContentTexts.NameOf(original.Asset)
                : "",
            Stars = (float)entry.MeanBy(Voters),
            RatingCount = (uint)entry.Ratings.Count,
            OwnStars = entry.OwnRating?.Stars ?? 0,
            Expected =
                entry.OwnRating is null && _drafts.Preferences.IsPersonal(_host.Self) ? (float)Predict(entry) : 0,
            Objection = (_node.Appeals.RoundOf(entry) ?? (entry.IsRemoved ? entry.Decisions[^1] : null))
                ?.Proposal
                .Objection
                ?? "",
            MayVote = _node.Appeals.MayVote(entry),
        };
}
