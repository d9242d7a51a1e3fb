using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// What the page of the players' workshop asks, and what it is told.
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
            Rename rename => Answer(rename),
            MyTaste taste => Answer(taste),
            Appeal appeal => new Answer { Text = Appeal(ContentId.Read(appeal.Creation.Span), appeal.Objection) ?? "" },
            Decide decide => new Answer { Text = Decide(ContentId.Read(decide.Creation.Span), decide.Yes) ?? "" },
            Adopt adopt => Answer(adopt),
            Appeals => new Answer { Listed = [.. ForThePlayer.Select(entry => Describe(entry))] },
            _ => new Answer(),
        };
        return answer.ToArray();
    }

    private Answer Answer(Make make)
    {
        if (make.Kind is 0 or > (byte)ThingType.Dialog)
            return new Answer { Text = "Nobody can make that." };
        var made = Enumerable
            .Range(0, Math.Clamp(make.Count, (byte)1, (byte)MakeMax))
            .Select(i => MakeOne(make, make.Seed + (ulong)i));
        var input = InputOf(make);
        return new Answer
        {
            Listed = [.. made.Concat(MakeByGame(input)).Select(creation => Describe(creation))],
            GeneratorInput = input,
        };
    }

    private static Answer Answer(Rename rename)
    {
        if (ContentValidator.Check(rename.Creation.Span, out var creation) is { } wrong)
            return new Answer { Text = wrong };
        // By the name that it has: the page wants to show it.
        if (rename.Name.Length == 0)
            return new Answer { Listed = [Describe(creation)] };
        var story = rename.Story.Length > 0 ? rename.Story : null;
        var renamed = creation with
        {
            Thing = creation.Thing.Value switch
            {
                Character character => Thing.Character(
                    character with
                    {
                        Name = rename.Name,
                        Backstory = story ?? character.Backstory,
                    }
                ),
                Item item => Thing.Item(item with { Name = rename.Name, Lore = story ?? item.Lore }),
                Quest quest => Thing.Quest(quest with { Name = rename.Name, Summary = story ?? quest.Summary }),
                Dialog dialog => Thing.Dialog(dialog with { Name = rename.Name }),
                _ => creation.Thing,
            },
        };
        return ContentValidator.Check(renamed.ToArray(), out _) is { } mistake
            ? new Answer { Text = mistake }
            : new Answer { Listed = [Describe(renamed)] };
    }

    private Answer Answer(Browse browse)
    {
        var found = _library.Entries.Where(entry =>
            !entry.IsOut
            && (browse.Kind == 0 || (byte)entry.Round.Creation.Thing.Type == browse.Kind)
            && Matches(entry, browse.Text)
        );
        var ordered = browse.Order switch
        {
            Order.ForMe => found.Where(entry => entry.Own.Stars == 0).OrderByDescending(Expect),
            Order.Best => found.OrderByDescending(entry => entry.Mean).ThenByDescending(entry => entry.Reviews.Count),
            _ => found.OrderByDescending(entry => entry.Round.Proposal.Time),
        };
        var all = ordered.ThenBy(entry => entry.Id.A).ToArray();
        SeekWhatIsTyped(browse.Text, all.Length);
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
        || entry.Tags.Any(tag => tag.Contains(text, StringComparison.OrdinalIgnoreCase))
        || ContentTexts
            .Of(entry.Round.Creation)
            .Any(read => read.Text.Contains(text, StringComparison.OrdinalIgnoreCase));

    private void Tell(Round round) =>
        Tell(
            (round.IsAppeal ? FindHeld(round.CreationId) : _library.Find(round.CreationId)) is { } entry
                ? Describe(entry)
                : Describe(round)
        );

    private void Tell(Entry entry) => Tell(Describe(entry));

    private void Tell(Listed listed) => Host.Emit(new Answer { Listed = [listed] }.ToArray());

    private static ImmutableArray<string> TextsOf(Creation creation) =>
        [.. ContentTexts.Of(creation).Select(read => read.Text)];

    private static Listed Describe(Creation creation)
    {
        var bytes = creation.ToArray();
        return new Listed
        {
            Id = ContentId.Of(bytes).ToArray(),
            Creation = bytes,
            Tags = ContentTags.Of(creation),
            Texts = TextsOf(creation),
        };
    }

    private static Listed Describe(Round round) =>
        new()
        {
            Id = round.CreationId.ToArray(),
            Creation = round.Proposal.Creation,
            Tags = round.Wrong is null ? ContentTags.Of(round.Creation) : [],
            Texts = round.Wrong is null ? TextsOf(round.Creation) : [],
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
            Stars = (float)entry.Mean,
            Reviews = (uint)entry.Reviews.Count,
            OwnStars = entry.Own.Stars,
            Expected = entry.Own.Stars == 0 && IsKnown ? (float)Expect(entry) : 0,
            Standing = entry.IsOut ? Standing.TakenOut : Standing.Accepted,
            Objection = AppealOf(entry)?.Proposal.Objection
                ?? (entry.IsOut ? entry.Verdicts[^1].Round.Proposal.Objection : ""),
            IsAsked = IsAsked(entry),
        };
}
