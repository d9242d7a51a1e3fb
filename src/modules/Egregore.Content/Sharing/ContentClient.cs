using System.Collections.Immutable;
using Egregore.Content.Contests;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

/// <summary>
/// Content that players make, judge and share among themselves. An asset is proposed to players drawn at random; each
/// one's machine judges it by <see cref="ContentValidator"/>, and with two thirds of the weight it enters every
/// library. Only established players vote. If too few are present, the server certifies it.
/// </summary>
public sealed partial class ContentClient : ClientModule
{
    internal const string TakenDown = "The operator has taken it down.";

    private const int TimeMsMax = Signed.AheadMsMax;
    private const int EarlyMax = 1_024;
    private const int EarlyMsMax = 5_000;
    private const int ReasonLengthMax = 300;
    private const int AuthorsMax = 1_024;
    private const int MinuteSeconds = 60;

    // What IClientHost.Publish is sure to take.
    private const int PublishBytesMax = 16_000;

    // What a vote is worth to the agent that made the thing.
    private const int VotedInStars = 4;
    private const int VotedOutStars = 1;

    private readonly ContentOptions _options;
    private readonly byte _kinds;
    private readonly Library _library;
    private readonly Dictionary<ContentId, Round> _rounds = [];
    private readonly List<(ContentId Proposal, PeerId Voter, Ballot Ballot, long AtMs)> _early = [];
    private readonly Latest<PeerId, TokenBucket> _authors = new(AuthorsMax);
    private readonly ContentCatalog _catalog;
    private readonly Studio _studio;
    private readonly Func<ContentId, bool> _isVotedOn;
    private ServerLink _server = null!;

    /// <param name="options">Bounds; null: the defaults.</param>
    public ContentClient(ContentOptions? options = null)
        : this(new ContentCatalog(StandardContent.All, options ?? new())) { }

    internal ContentClient(ContentCatalog catalog)
    {
        (_catalog, _options, _studio, _isVotedOn) = (
            catalog,
            catalog.Options,
            new Studio(catalog),
            _drafts.ContainsKey
        );
        _kinds = Kinds.Followed(catalog);
        _library = new Library(_options, entry => entry.WorthBy(_trust), KeepForOthers);
        _archive = new Archive(_options, entry => entry.WorthBy(_trust).Backing);
    }

    /// <summary>Raised when a thing is in the library.</summary>
    public event Action<Creation>? Accepted;

    /// <summary>Things in the library.</summary>
    public int Count => _library.Entries.Count(entry => !entry.IsOut);

    internal ContestClient Contests { get; private set; } = null!;

    /// <inheritdoc/>
    public override void Start(IClientHost host)
    {
        base.Start(host);
        (_server, Contests) = (new ServerLink(host), new ContestClient(host, _catalog, () => _isChanged = true));
    }

    /// <summary>Whether a thing is in the library.</summary>
    public bool Has(ContentId creation) => _library.Find(creation) is { IsOut: false };

    /// <summary>Equal on machines that hold the same things.</summary>
    public ulong Digest => _library.Digest;

    /// <summary>Asks the others to let a thing in.</summary>
    /// <param name="creation">As <c>Creation.ToArray</c> writes it.</param>
    /// <returns>Null: they are asked. Else one sentence that says why not.</returns>
    public string? Share(ReadOnlyMemory<byte> creation)
    {
        // As slowly as the others would take it.
        if (!MayPropose(Host.Self))
            return "You share too much at once. Wait a little.";
        if (CheckAll(creation.Span, out var read) is { } wrong)
        {
            SlowDown(Host.Self);
            return wrong;
        }

        var id = ContentId.Of(creation.Span);
        if (_library.Find(id) is { } entry)
            return entry.IsOut ? "Players have taken it out of the library." : "It is in the library already.";
        if (_trust.IsRemoved(id.A))
            return TakenDown;
        if (_server.IsPending(id) || _rounds.Values.Any(round => round.CreationId == id))
            return "The others are judging it already.";
        if (_server.IsFull)
            return "Too many of your assets are waiting for the server. Try again when it is back.";
        Host.Sign(Signed.Asset(id), signature =>
        {
            var proposal = new Proposal
            {
                Creation = creation,
                Author = (Member)Host.Self,
                PublicKey = Host.PublicKey,
                Signature = signature,
            };
            _server.Upload(proposal);
            KeepAtOnce();
            Tell(_studio.Describe(read) with { Standing = Standing.Voting, IsPending = true });
            if (!_catalog.IsServerFirst)
                Propose(proposal, id);
            // Otherwise a peer could copy it from the proposal, and be its author on the server.
            if (_isVotedOn(id))
                _server.Send(Word.Proposal(proposal));
        });
        return null;
    }

    private string? Enter(EnterContest entry) =>
        _catalog.IsServerFirst && !Has(ContentId.Of(entry.Creation.Span))
            ? "Share it first, and enter it when it is in the library. Otherwise another player could sell it."
            : Contests.Enter(entry);

    /// <summary>Starts a vote if it can. Otherwise, or if the vote fails, the server decides.</summary>
    private void Propose(Proposal signed, ContentId id)
    {
        var proposal = signed with
        {
            Time = Host.NowMs,
            Electors = Draw(id, PlayersFor(KindsOf(signed.Creation.Span))),
        };
        if (proposal.Electors.Length < _options.VotersMin)
        {
            // If the voters of an earlier draw have left, there is nobody to wait for.
            _drafts.Remove(id);
            return;
        }
        if (Publish(proposal) is not null || Open(proposal) is not { } round)
            return;
        round.TellsAbsence = true;
        _drafts[id] = new Draft(round, _drafts.GetValueOrDefault(id).Draws, Host.NowMs);
    }

    /// <summary>Sends a proposal of this player to all; gives null, or one sentence that says why not.</summary>
    private string? Publish(Proposal proposal)
    {
        if (!HasRoom(proposal, out _))
            return "Too many votes are open. Try again later.";
        var message = Signed.Pack(Word.Proposal(proposal));
        if (Host.Publish(message))
            return null;
        return message.Length > PublishBytesMax
            ? $"It is {message.Length - PublishBytesMax} bytes too large to send to the others."
            : "It could not be sent. Try again.";
    }

    /// <inheritdoc/>
    public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        if (Letter.TryRead(message, out var letter) != VerifyError.None)
            return false;
        Heard(from, letter!.Word.Value);
        return letter.Word.Value switch
        {
            Proposal proposal when !isDirect => Receive(from, proposal),
            Ballot ballot when !isDirect => Receive(from, ballot),
            Review review when !isDirect => Receive(from, review),
            Summary summary when isDirect => Receive(from, summary),
            Summary => true,
            Certificate certificate when isDirect => Enqueue(from.High, certificate),
            Reviews reviews when isDirect => Receive(reviews),
            Want want when isDirect => Receive(from, want),
            Who who when isDirect => Receive(from, who),
            Roster roster when isDirect => Receive(from, roster),
            ContestSync sync => Contests.Receive(from, sync, isDirect),
            _ => false,
        };
    }

    /// <inheritdoc/>
    public override void Tick()
    {
        _server.Tick(_hasHeardServer ? _trust.Time : 0, _isVotedOn);
        Contests.Tick();
        Greet();
        Compare();
        Check();
        CheckReviews();
        GoOnSeeking();
        Keep();
        ForgetAsked();
        AskAgain();
        var nowMs = Host.NowMs;
        _early.RemoveAll(early => nowMs - early.AtMs > EarlyMsMax);
        foreach (var round in _rounds.Values.Where(round => nowMs - round.BeginsMs >= PatienceFor(round)).ToArray())
            Close(round);
    }

    private int PatienceFor(Round round) => round.IsAppeal ? _options.AppealMs : _options.VoteMs;

    private bool Receive(PeerId from, Proposal proposal)
    {
        if (
            from != proposal.Author
            || proposal.Time < Host.NowMs - TimeMsMax
            || !IsWellFormed(proposal)
            || !MayPropose(from)
        )
        {
            return false;
        }

        // Passed on, and no more.
        if ((KindsOf(proposal.Creation.Span) & _kinds) == 0)
            return true;

        // A proposal that names the wrong electors is ignored. It is still forwarded, since not every peer knows the
        // same players.
        var own = DrawFor(proposal);
        if (proposal.Electors.Length < _options.VotersMin || !IsFair(proposal, own))
            return true;
        VerifyAuthor(proposal, isRight =>
        {
            if (!isRight || Open(proposal) is not { } round)
                return;
            round.TellsAbsence = !IsHasty(from) && Electorate.IsFair(proposal.Electors, own, percent: 75);
            Judge(round);
        });
        return true;
    }

    private void VerifyAuthor(Proposal proposal, Action<bool> then)
    {
        if (proposal.Appeal > 0)
        {
            then(true);
            return;
        }

        Host.Verify(
            proposal.PublicKey.Span,
            proposal.Signature.Span,
            Signed.Asset(ContentId.Of(proposal.Creation.Span)),
            then
        );
    }

    /// <summary>Nobody can date a proposal ahead, so that it stays the newest, or pad it with an objection.</summary>
    private bool IsWellFormed(Proposal proposal) =>
        proposal.Time <= Host.NowMs + TimeMsMax
        && Electorate.IsWellFormed(proposal.Electors)
        && (
            proposal.Appeal == 0
                ? proposal.Objection.Length == 0
                    && Signed.Signer(proposal.PublicKey, proposal.Signature) == proposal.Author
                : proposal.PublicKey.IsEmpty && proposal.Signature.IsEmpty && IsDecent(proposal.Objection)
        );

    /// <summary>
    /// Decisions by people need three quarters of this client's own draw: the rest, which the author may have invented,
    /// can then neither block one nor win it with a third of the weight. What all machines check anyway needs less, so
    /// that one high-weight player unknown only to the author blocks nothing.
    /// </summary>
    private bool IsFair(Proposal proposal, ImmutableArray<Elector> own) =>
        proposal.Appeal > 0
            ? Electorate.IsFair(proposal.Electors, own, percent: 75)
            : Electorate.IsFair(proposal.Electors, own)
                || (
                    Electorate.IsFairByHeads(proposal.Electors, own)
                    && proposal.Electors.All(elector => elector.Weight <= _trust.WeightOf(elector.Member))
                );

    /// <summary>A round for a proposal; null: it is decided, voted on, or there are too many.</summary>
    private Round? Open(Proposal proposal)
    {
        var wrong = CheckAll(proposal.Creation.Span, out var creation);
        var round = new Round(proposal.ToArray(), proposal, creation, Host.NowMs) { Wrong = wrong };
        if (
            !IsNext(proposal)
            || IsSettled(round)
            || !HasRoom(proposal, out var displaced)
            || !_rounds.TryAdd(round.Id, round)
        )
        {
            return null;
        }

        if (displaced is not null)
            Drop(displaced);
        if (!round.IsAppeal && _asked.Count < AskedMax)
            _asked[round.Id] = round;

        // Ballots may be faster than what they are about.
        foreach (var early in _early.Where(early => early.Proposal == round.Id).ToArray())
        {
            _early.Remove(early);
            AddVote(round, early.Voter, early.Ballot);
        }

        Tell(round);
        return round;
    }

    /// <summary>Votes, if the player was drawn. What only people can judge waits for them.</summary>
    private void Judge(Round round)
    {
        if (round.IsAppeal || !CanJudge || !_trust.Has(Host.Self) || !IsElector(round, Host.Self))
            return;
        var reason = round.Wrong ?? "";
        Vote(round, round.Wrong is null, reason.Length > ReasonLengthMax ? reason[..ReasonLengthMax] : reason);
    }

    private static bool IsElector(Round round, PeerId player) =>
        round.Proposal.Electors.Any(elector => elector.Member == player);

    private void Vote(Round round, bool yes, string reason)
    {
        var id = round.Id.ToArray();
        var signed = new byte[Round.SigningBytes];
        Round.WriteSigningBytes(id, yes, signed);
        Host.Sign(signed, signature =>
        {
            if (signature.IsEmpty)
                return;
            var ballot = new Ballot
            {
                Proposal = id,
                Yes = yes,
                Reason = reason,
                PublicKey = Host.PublicKey,
                Signature = signature,
            };
            Host.Publish(Signed.Pack(Word.Ballot(ballot)));
            AddVote(round, Host.Self, ballot);
        });
    }

    private bool Receive(PeerId from, Ballot ballot)
    {
        if (!_trust.Has(from) || !IsWellFormed(ballot) || PeerId.FromPublicKey(ballot.PublicKey.Span) != from)
            return false;
        var id = ContentId.Read(ballot.Proposal.Span);
        if ((_rounds.GetValueOrDefault(id) ?? _asked.GetValueOrDefault(id)) is not { } round)
        {
            if (_early.Count < EarlyMax)
                _early.Add((id, from, ballot, Host.NowMs));
            return true;
        }

        AddVote(round, from, ballot);
        return true;
    }

    private static bool IsWellFormed(Ballot ballot) =>
        ballot.Proposal.Length == ContentId.SizeBytes
        && PlayerKeys.IsWellFormed(ballot.PublicKey.Span)
        && ballot.Signature.Length == EnvelopeCodec.SignatureBytes
        && ballot.Reason.Length <= ReasonLengthMax;

    private void AddVote(Round round, PeerId voter, Ballot ballot)
    {
        if (!IsElector(round, voter))
            return;
        Hear(round, voter, ballot.Yes);
        if (!_rounds.ContainsKey(round.Id))
            return;
        Verify(ballot, isRight =>
        {
            if (!isRight)
                round.Answered.Remove(voter);
            if (!isRight || !_rounds.ContainsKey(round.Id) || !round.TryVote(voter, ballot))
                return;
            if (round.IsAccepted || round.IsRefused)
                Close(round);
            else
                Tell(round);
        });
    }

    private void Verify(Ballot ballot, Action<bool> then)
    {
        var signed = new byte[Round.SigningBytes];
        Round.WriteSigningBytes(ballot.Proposal.Span, ballot.Yes, signed);
        Host.Verify(ballot.PublicKey.Span, ballot.Signature.Span, signed, then);
    }

    private void Close(Round round)
    {
        if (!_rounds.Remove(round.Id))
            return;
        if (round.IsAccepted)
        {
            Accept(round, round.Certify());
            return;
        }

        // The author is not to blame for electors who lie.
        if (round.IsRefused && (round.IsAppeal || round.Wrong is not null))
            SlowDown(round.Proposal.Author);
        if (round.IsAppeal)
            Settle(round);
        round.IsClosed = true;
        Tell(round);
        AskAgain();
    }

    private void Accept(Round round, Certificate certificate)
    {
        // It is let in by what the others say, but nobody has to keep what breaks the rules.
        if (round.Wrong is not null || _trust.IsRemoved(round.CreationId.A))
            return;
        var verdict = new Verdict(round, certificate);
        if (round.IsAppeal)
        {
            Follow(verdict);
            return;
        }

        var entry = new Entry(verdict, Kinds.Of(_catalog, round.Creation.Thing))
        {
            IsOwn = round.Proposal.Author == Host.Self,
        };
        if ((entry.Kinds & _kinds) == 0 && entry.Maker != Host.Self && !_sought.Contains(entry.Id))
            return;
        entry.IsSought = _sought.Contains(entry.Id);
        if (!_library.TryAdd(entry))
        {
            if (_library.Find(entry.Id) is null)
                KeepForOthers(entry);
            return;
        }

        Learn(entry.Id, VotedInStars);
        _isChanged = true;
        Tell(entry);
        Accepted?.Invoke(round.Creation);
    }

    private bool MayPropose(PeerId author)
    {
        var nowMs = Host.NowMs;
        if (!_authors.TryGetValue(author, out var bucket))
            bucket = new TokenBucket(1, MinuteSeconds, nowMs);
        var may = bucket.TryTake(Cost, nowMs);
        _authors.Set(author, bucket);
        return may;
    }

    /// <summary>Whether some may already refuse to hear the author, who is near the bound.</summary>
    private bool IsHasty(PeerId author) =>
        !_authors.TryGetValue(author, out var bucket) || !bucket.TryTake(MinuteSeconds / 2, Host.NowMs);

    /// <summary>An author whose proposal is refused has to wait longer before the next one.</summary>
    private void SlowDown(PeerId author)
    {
        if (!_authors.TryGetValue(author, out var bucket))
            return;
        bucket.Charge(3 * Cost);
        _authors.Set(author, bucket);
    }

    private int Cost => MinuteSeconds / Math.Clamp(_options.ProposalsPerMinute, 1, MinuteSeconds);
}
