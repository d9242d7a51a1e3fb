using Egregore.Content.Kernels;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// What the page of the players' studio asks, and what it is told.
public sealed partial class ContentClient
{
    private const int MakeMax = 12;
    private const int BrowseMax = 100;
    private const int QuestionBytesMax = 1 << 20;

    /// <inheritdoc/>
    public override byte[] HandleRequest(ReadOnlySpan<byte> request)
    {
        if (request.Length > QuestionBytesMax)
            return new Answer { Text = $"That is too large: it may have {QuestionBytesMax >> 20} MiB." }.ToArray();
        if (Question.TryRead(request, VerifyLimits.OfSize(QuestionBytesMax), out var asked) != VerifyError.None)
            return new Answer { Text = "This page is of another version." }.ToArray();
        var answer = asked!.Request.Value switch
        {
            Make make => Answer(make),
            Share share => new Answer { Text = Share(share.Creation) ?? "" },
            Browse browse => Answer(browse),
            Review review => new Answer
            {
                Text = Review(ContentId.Read(review.Creation.Span), review.Stars) ? "" : "It is not in the library.",
            },
            Open open => _studio.Open(open.Creation.Span),
            Edit edit => _studio.Edit(edit),
            ListKinds => new Answer { Kinds = _studio.ListKinds() },
            Train train => _studio.Train(train.Kind, WellRated),
            Complaint complaint => new Answer { Text = Report(complaint) ?? "" },
            ListContests => new Answer
            {
                Contests = Contests.List(_studio.Describe),
                IsEstablished = _trust.Has(Host.Self),
                VoterCount = (uint)_trust.Roster.Voters.Length,
            },
            StartContest start => new Answer { Text = Contests.Start(start) ?? "" },
            EnterContest enter => new Answer { Text = Enter(enter) ?? "" },
            VoteInContest vote => new Answer { Text = Contests.Vote(vote) ?? "" },
            MyTaste taste => Answer(taste),
            Appeal appeal => new Answer { Text = Appeal(ContentId.Read(appeal.Creation.Span), appeal.Objection) ?? "" },
            Decide decide => new Answer { Text = Decide(ContentId.Read(decide.Creation.Span), decide.Yes) ?? "" },
            Adopt adopt => Answer(adopt),
            Appeals => new Answer { Listed = [.. ForThePlayer.Select(entry => Describe(entry))] },
            _ => new Answer(),
        };
        foreach (var draft in answer.Listed.Where(listed => listed.Standing == Standing.Draft))
            _shownDrafts.Set(ContentId.Read(draft.Id.Span), draft.Tags);
        return answer.ToArray();
    }

    /// <summary>What this player or the established ones like, the best first.</summary>
    private IEnumerable<Creation> WellRated =>
        _library
            .Entries.Where(entry => !entry.IsOut && entry.WorthBy(_trust).Stars > Entry.NeutralStars)
            .OrderByDescending(entry => entry.WorthBy(_trust).Stars)
            .ThenBy(entry => entry.Id.A)
            .Select(entry => entry.Round.Creation);

    private Answer Answer(Make make)
    {
        if (_catalog.Find(make.Kind) is not { } kind)
            return new Answer { Text = "Nobody can make that." };
        var (made, problem) = (new List<Creation>(), (string?)null);
        for (var i = 0UL; kind.CanGenerate && i < Math.Clamp(make.Count, (byte)1, (byte)MakeMax); i++)
        {
            if (MakeOne(kind, make, make.Seed + i, out problem) is { } valid)
                made.Add(valid);
        }

        var input = ContentKernel.InputOf(StartAgent(kind, make, make.Seed).Plan(), kind.Kind);
        return new Answer
        {
            Listed = [.. made.Concat(MakeByGame(input)).Select(_studio.Describe)],
            GeneratorInput = input,
            Text = problem ?? "",
        };
    }

    private string? Report(Complaint complaint) =>
        complaint.Reason.Length is 0 or > ContentTexts.LineLengthMax
            ? $"Say why in 1 to {ContentTexts.LineLengthMax} characters."
        : _server.Send(Word.Complaint(complaint)) ? null
        : "The server is not reachable. Try again later.";

    private Answer Answer(Browse browse)
    {
        var found = _library.Entries.Where(entry =>
            !entry.IsOut
            && (browse.Kind is "" || _catalog.KindOf(entry.Round.Creation).Kind == browse.Kind)
            && Matches(entry, browse.Text)
        );
        var ordered = browse.Order switch
        {
            Order.ForMe => found.Where(entry => entry.Own.Stars == 0).OrderByDescending(Expect),
            Order.Best => found
                .OrderByDescending(entry => entry.ScoreBy(_trust))
                .ThenByDescending(entry => _trust.Has(entry.Maker))
                .ThenByDescending(entry => entry.MeanBy(_trust)),
            _ => found.OrderByDescending(entry => entry.Round.Proposal.Time),
        };
        var all = ordered.ThenBy(entry => entry.Id.A).ToArray();
        if (ContentId.TryParse(browse.Text, out var id) && all.Length == 0)
        {
            Want(id);
            Seek(id);
            _server.Fetch([id.A]);
        }
        SeekWhatIsTyped(browse.Text, all.Length);
        _server.Search(browse.Text[..Math.Min(browse.Text.Length, ContentTexts.NameLengthMax)], browse.Kind);
        return new Answer
        {
            Total = (uint)all.Length,
            Listed =
            [
                .. all.Skip(browse.First).Take(Math.Min((int)browse.Count, BrowseMax)).Select(entry => Describe(entry)),
            ],
        };
    }

    private static bool Matches(Entry entry, string text) =>
        text.Length == 0
        || (ContentId.TryParse(text, out var id) && id == entry.Id)
        || entry.Tags.Any(tag => tag.Contains(text, StringComparison.OrdinalIgnoreCase))
        || ContentTexts
            .Of(entry.Round.Creation)
            .Any(read => read.Text.Contains(text, StringComparison.OrdinalIgnoreCase));

    private void Tell(Round round)
    {
        if ((round.IsAppeal ? FindHeld(round.CreationId) : _library.Find(round.CreationId)) is { } entry)
            Tell(entry);
        // A failed vote is not final for its author, since the server decides next.
        else if (round.IsClosed && _server.IsPending(round.CreationId))
            Tell(Describe(round) with { Standing = Standing.Voting, Weight = 0, IsPending = true });
        else
            Tell(Describe(round));
    }

    private void Tell(Entry entry) => Tell(Describe(entry));

    private void Tell(Listed listed) => Host.Emit(new Answer { Listed = [listed] }.ToArray());

    private Listed Describe(Round round) =>
        (round.Wrong is null ? _studio.Describe(round.Creation) : new Listed()) with
        {
            Id = round.CreationId.ToArray(),
            Creation = round.Proposal.Creation,
            Author = round.Proposal.Author,
            Time = round.Proposal.Time,
            Standing =
                round.IsAccepted ? Standing.Accepted
                : round.IsClosed ? Standing.Refused
                : Standing.Voting,
            Yes = (uint)round.Votes.YesWeight,
            No = (uint)round.NoWeight,
            Weight = (uint)round.Votes.Weight,
            Reasons = round.Reasons,
        };

    private Listed Describe(Entry entry) =>
        Describe(entry.Round) with
        {
            Stars = (float)entry.MeanBy(_trust),
            IsPending = _server.IsPending(entry.Id),
            OriginalName = _library.Find(ContentId.Read(entry.Round.Creation.Original.Span))
                is { IsOut: false } original
                ? ContentTexts.NameOf(original.Round.Creation)
                : "",
            Reviews = (uint)entry.Reviews.Count,
            OwnStars = entry.Own.Stars,
            Expected = entry.Own.Stars == 0 && IsKnown ? (float)Expect(entry) : 0,
            Standing = entry.IsOut ? Standing.TakenOut : Standing.Accepted,
            Objection = AppealOf(entry)?.Proposal.Objection
                ?? (entry.IsOut ? entry.Verdicts[^1].Round.Proposal.Objection : ""),
            IsAsked = IsAsked(entry),
        };
}
