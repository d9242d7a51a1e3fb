using System.Collections.Immutable;
using Egregore.Language;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// Rules cannot tell what is ugly, stolen or hurtful. A player who minds a thing asks others to take it out, and its
// maker can ask once to have it back. Machines do not vote here: people do, and others each time.
public sealed partial class ContentClient
{
    private const int AgainMs = 3_600_000;
    private const int SettledMax = 1_024;

    private readonly Dictionary<(ContentId Creation, byte Appeal), long> _settled = [];

    /// <summary>Asks other players to take a thing out of the library, or, for its maker, to have it back.</summary>
    /// <param name="creation">Its id.</param>
    /// <param name="objection">Why, in a few words that they read.</param>
    /// <returns>Null: they are asked. Else one sentence that says why not.</returns>
    public string? Appeal(ContentId creation, string objection)
    {
        if (_library.Find(creation) is not { } entry)
            return "It is not in the library.";
        if (string.IsNullOrWhiteSpace(objection))
            return "Say in a few words why.";
        if (!IsDecent(objection))
            return LanguageFilter.Default.Check(objection) ?? $"Say it in {ReasonLengthMax} plain characters.";
        if (entry.Verdicts.Count > Entry.AppealsMax)
            return "Players have decided on it twice. That is final.";
        if (entry.IsOut && entry.Maker != Host.Self)
            return "Only its maker can ask to have it back.";
        if (AppealOf(entry) is not null)
            return "The others are asked already.";
        var proposal = new Proposal
        {
            Creation = entry.Round.Proposal.Creation,
            Author = (Member)Host.Self,
            Time = Host.NowMs,
            Appeal = (byte)entry.Verdicts.Count,
            Objection = objection,
        };
        if (IsSettled(creation, proposal.Appeal))
            return "The others have just decided. Ask again in an hour.";
        proposal = proposal with { Electors = DrawFor(proposal) };
        if (proposal.Electors.Length < _options.VotersMin)
            return "Too few established players are here to judge it. Report it to the operator.";
        if (!MayPropose(Host.Self))
            return "You ask too much at once. Wait a little.";
        if (Publish(proposal) is { } wrong)
            return wrong;
        Open(proposal);
        return null;
    }

    /// <summary>The player says whether a thing is taken out, or comes back.</summary>
    /// <returns>Null: it counts. Else one sentence that says why not.</returns>
    public string? Decide(ContentId creation, bool yes)
    {
        if (_library.Find(creation) is not { } entry || !IsAsked(entry) || AppealOf(entry) is not { } round)
            return "You are not asked about it, or the others have decided.";
        Vote(round, yes, "");
        return null;
    }

    /// <summary>Things on which the player may decide, and own ones that were taken out.</summary>
    private IEnumerable<Entry> ForThePlayer =>
        _library.Entries.Where(entry => IsAsked(entry) || (entry.IsOut && entry.Maker == Host.Self));

    private Round? AppealOf(Entry entry) =>
        _rounds.Values.FirstOrDefault(round => round.IsAppeal && round.CreationId == entry.Id);

    private bool IsAsked(Entry entry) =>
        AppealOf(entry) is { } round && IsElector(round, Host.Self) && !round.Answered.Contains(Host.Self);

    /// <summary>Whether a stranger's reason may be shown: short, polite, and it turns no text around.</summary>
    internal static bool IsDecent(string reason) =>
        reason.Length <= ReasonLengthMax
        && !reason.Any(letter => letter is < ' ' or (>= '\u202A' and <= '\u202E') or (>= '\u2066' and <= '\u2069'))
        && LanguageFilter.Default.Check(reason) is null;

    /// <summary>
    /// Whether a proposal asks what comes next: nothing is let in twice, and nothing comes back that was not taken out.
    /// Only its maker can ask for that.
    /// </summary>
    private bool IsNext(Proposal proposal)
    {
        var id = ContentId.Of(proposal.Creation.Span);
        var entry = proposal.Appeal == 0 ? _library.Find(id) : FindHeld(id);
        return !_trust.IsRemoved(id.A)
            && proposal.Appeal <= Entry.AppealsMax
            && proposal.Appeal == (entry?.Verdicts.Count ?? 0)
            && (entry is not { IsOut: true } || entry.Maker == proposal.Author);
    }

    /// <summary>
    /// Draws the electors: neither the proposer nor the asset's maker, and a different set for each question.
    /// </summary>
    private ImmutableArray<Elector> DrawFor(Proposal proposal)
    {
        var id = ContentId.Of(proposal.Creation.Span);
        var maker = proposal.Appeal > 0 && FindHeld(id) is { } entry ? entry.Maker : proposal.Author;
        List<PeerId> players =
        [
            .. PlayersFor(KindsOf(proposal.Creation.Span))
                .Append(Host.Self)
                .Where(player => player != proposal.Author && player != maker),
        ];
        // Doubts count among machines only: others can make a weighty player seem absent.
        return proposal.Appeal == 0
            ? Draw(id, players)
            : Electorate.Draw(id with { A = id.A + proposal.Appeal }, players, TrustedWeightOf);
    }

    private void Follow(Verdict verdict)
    {
        if (!IsNext(verdict.Round.Proposal) || FindHeld(verdict.Round.CreationId) is not { } entry)
            return;
        _library.Add(entry, verdict);
        // It has grown, and the archive has a bound, too.
        if (_archive.Find(entry.Id) is not null)
            _archive.Add(entry, Host.Self);
        if (entry.IsOut)
            Learn(entry.Id, VotedOutStars);
        _isChanged = true;
        Tell(entry);
    }

    /// <summary>Who asks until the others are tired of it is not heard.</summary>
    private void Settle(Round round)
    {
        if (_settled.Count >= SettledMax)
            _settled.Remove(_settled.MinBy(one => one.Value).Key);
        _settled[(round.CreationId, round.Proposal.Appeal)] = Host.NowMs;
    }

    private bool IsSettled(Round round) => IsSettled(round.CreationId, round.Proposal.Appeal);

    private bool IsSettled(ContentId creation, byte appeal) =>
        _settled.TryGetValue((creation, appeal), out var atMs) && Host.NowMs - atMs < AgainMs;
}
