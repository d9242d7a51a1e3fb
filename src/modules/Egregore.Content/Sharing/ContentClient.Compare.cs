using System.Collections.Immutable;
using Egregore.Wire;

namespace Egregore.Content.Sharing;

// Behind the votes that everybody hears: libraries are compared, and who lacks something gets it with its certificate.
public sealed partial class ContentClient
{
    private const int CertificatesAtOnce = 64;
    private const int CertificateBytesAtOnce = 256 * 1024;
    private const int ToCheckMax = 512;
    private const int PausesMax = 6;
    private const int SummaryBytesPerSecond = 4_096;
    private const int SummaryBytesEach = 12;
    private const int SummaryMax = 2_400;

    // Links open one after the other, and the first one may be a liar's.
    private const int LinksOpenMs = 10_000;

    private readonly Queue<(ulong Source, Certificate Certificate)> _toCheck = new();
    private readonly HashSet<PeerId> _mayAnswer = [];
    private readonly Dictionary<PeerId, long> _answeredMs = [];
    private readonly Dictionary<PeerId, long> _servedMs = [];
    private readonly Dictionary<PeerId, long> _listedMs = [];
    private long _comparedMs;

    // While nothing comes of it, it is done less and less often: some libraries stay different, since nobody has to
    // believe what others do, and full ones forget different things.
    private int _vain;
    private int _next;
    private long _pauseMs;
    private ulong _comparedDigest;
    private bool _isChecking;

    /// <summary>Tells somebody what this library's digest is.</summary>
    private void Compare()
    {
        var nowMs = Host.NowMs;
        if (_comparedDigest != _library.Digest)
            (_comparedDigest, _vain) = (_library.Digest, 0);
        if (nowMs - _comparedMs < Math.Max(_pauseMs, _options.CompareMs * Pause))
            return;
        _comparedMs = nowMs;
        Meet();
        var linked = Host.Linked;
        if (linked.Count == 0)
            return;
        var player = linked[_next++ % linked.Count];
        var both = (byte)(KindsOf(player) & _kinds);
        if (both == 0)
            return;
        if (_mayAnswer.Count >= AuthorsMax)
            _mayAnswer.Clear();
        _mayAnswer.Add(player);
        Host.Send(player, Signed.Pack(Word.Summary(About(both))));
    }

    /// <summary>Everybody who is linked is asked before it slows down.</summary>
    private int Pause => 1 << Math.Clamp(_vain - Host.Linked.Count, 0, PausesMax);

    private Summary About(byte kinds) =>
        new()
        {
            Digest = _library.DigestOf(kinds),
            Kinds = Kinds.Write(kinds),
            TrustTime = _trust.Time,
            Abstains = !CanJudge,
        };

    private bool Receive(PeerId from, Summary summary)
    {
        OfferTrust(from, summary.TrustTime);
        var kinds = Kinds.Read(summary.Kinds);
        if (summary.Digest == _library.DigestOf(kinds))
            return true;
        if (!summary.IsAnswer)
        {
            if (!MayServe(from, _answeredMs))
                return false;
            Host.Send(from, Signed.Pack(Word.Summary(Describe(kinds))));
            return true;
        }

        if (!_mayAnswer.Remove(from) || summary.Stars.Length != summary.Creations.Length)
            return false;
        _vain++;
        _pauseMs = 1_000L * SummaryBytesEach * summary.Creations.Length / SummaryBytesPerSecond;
        var theirs = new Dictionary<ulong, uint>();
        for (var i = 0; i < summary.Creations.Length; i++)
            theirs[summary.Creations[i]] = summary.Stars[i];
        Hear(from, kinds, theirs);
        Ask(from, theirs);
        return true;
    }

    /// <summary>At most twice in the time after which a peer asks again.</summary>
    private bool MayServe(PeerId player, Dictionary<PeerId, long> lastMs)
    {
        var nowMs = Host.NowMs;
        if (nowMs - lastMs.GetValueOrDefault(player, long.MinValue / 2) < _options.CompareMs / 2)
            return false;
        if (lastMs.Count >= AuthorsMax)
            lastMs.Clear();
        lastMs[player] = nowMs;
        return true;
    }

    /// <summary>Asks for what the other has, as its answer said.</summary>
    private void Ask(PeerId from, Dictionary<ulong, uint> theirs)
    {
        var known = _library.Verdicts.ToDictionary(one => one.Key, one => one.Entry);
        var want = new Want
        {
            Creations =
            [
                .. theirs
                    .Keys.Where(key => !known.ContainsKey(key) && !_library.HasForgotten(key))
                    .Take(CertificatesAtOnce),
            ],
            Stars =
            [
                .. theirs
                    .Where(one => known.TryGetValue(one.Key, out var entry) && StarsOf(one.Key, entry) != one.Value)
                    .Select(one => one.Key)
                    .Take(CertificatesAtOnce),
            ],
        };
        if (!want.Creations.IsEmpty || !want.Stars.IsEmpty)
            Host.Send(from, Signed.Pack(Word.Want(want)));
    }

    private bool Receive(PeerId from, Want want)
    {
        if (!MayServe(from, _servedMs))
            return false;
        var (creations, stars) = (want.Creations.ToHashSet(), want.Stars.ToHashSet());
        Give(from, _library.Verdicts.Where(one => creations.Contains(one.Key)));
        var bytes = 0;
        foreach (var entry in _library.Entries.Where(entry => stars.Contains(entry.KeyOf(0))))
        {
            var reviews = Signed.Pack(Word.Reviews(new Reviews { All = [.. entry.Reviews] }));
            if ((bytes += reviews.Length) > CertificateBytesAtOnce)
                break;
            Host.Send(from, reviews);
        }

        return true;
    }

    private void Give(PeerId player, IEnumerable<(ulong Key, Entry Entry, Verdict Verdict)> verdicts)
    {
        var bytes = 0;
        foreach (var (_, _, verdict) in verdicts.Take(CertificatesAtOnce))
        {
            if ((bytes += verdict.SizeBytes) > CertificateBytesAtOnce)
                break;
            Host.Send(player, Signed.Pack(Word.Certificate(verdict.Certificate)));
        }
    }

    private Summary Describe(byte kinds)
    {
        var all = _library.Verdicts.Where(one => (one.Entry.Kinds & kinds) != 0).Take(SummaryMax).ToArray();
        return About(kinds) with
        {
            Creations = [.. all.Select(one => one.Key)],
            Stars = [.. all.Select(one => StarsOf(one.Key, one.Entry))],
            IsAnswer = true,
        };
    }

    private static uint StarsOf(ulong key, Entry entry) => key == entry.KeyOf(0) ? entry.StarsDigest : 0;

    /// <summary>Each source, a linked player or a search, has room for one answer in the queue.</summary>
    private bool Enqueue(ulong source, Certificate certificate)
    {
        if (_toCheck.Count >= ToCheckMax || _toCheck.Count(one => one.Source == source) >= CertificatesAtOnce)
            return false;
        _toCheck.Enqueue((source, certificate));
        return true;
    }

    /// <summary>One certificate at a time: each costs up to 24 signatures.</summary>
    private void Check()
    {
        if (_isChecking || !_toCheck.TryDequeue(out var next))
            return;
        var certificate = next.Certificate;
        if (Read(certificate) is not { } round || !IsWellFormed(round.Proposal))
            return;
        // Spare bytes would take room in every library.
        if (!certificate.Proposal.Span.SequenceEqual(round.Proposal.ToArray()))
            return;
        var ballots = certificate
            .Ballots.Where(ballot =>
                ballot.Yes
                && IsWellFormed(ballot)
                && ContentId.Read(ballot.Proposal.Span) == round.Id
                && _trust.MayCertify(PeerId.FromPublicKey(ballot.PublicKey.Span))
            )
            .Take(Electorate.Max)
            .ToImmutableArray();
        // Before any signature is verified, and again with those that are right.
        if (!IsBelievable(round.Proposal, ballots))
            return;
        var left = ballots.Length;
        _isChecking = left > 0;
        foreach (var ballot in ballots)
        {
            Verify(ballot, isRight =>
            {
                if (isRight)
                    round.TryVote(PeerId.FromPublicKey(ballot.PublicKey.Span), ballot);
                if (--left > 0)
                    return;
                VerifyAuthor(round.Proposal, isAuthentic =>
                {
                    _isChecking = false;
                    if (isAuthentic && round.IsAccepted && IsBelievable(round.Proposal, round.Certify().Ballots))
                        Accept(round, round.Certify());
                });
            });
        }
    }

    /// <summary>
    /// An accepted asset has to pass every machine's rules, regardless of the voters. Only the drawn electors may
    /// decide a removal: a certificate from strangers, who may all be one player, means nothing here. Its voters need a
    /// third of the weight of this client's own draw. If they have left, two thirds of the linked players' weight have
    /// to confirm it.
    /// </summary>
    private bool IsBelievable(Proposal proposal, ImmutableArray<Ballot> ballots)
    {
        if (proposal.Appeal == 0 || IsVouchedFor(proposal))
            return true;
        var own = DrawFor(proposal);
        var voters = ballots.Select(ballot => PeerId.FromPublicKey(ballot.PublicKey.Span)).ToHashSet();
        var backing = own.Where(elector => voters.Contains(elector.Member)).Sum(elector => elector.Weight);
        return own.Length >= _options.VotersMin
            && Electorate.IsFair(proposal.Electors, own)
            && 3 * backing >= own.Sum(elector => elector.Weight);
    }

    private bool IsVouchedFor(Proposal proposal)
    {
        if (_library.Find(ContentId.Of(proposal.Creation.Span)) is not { } entry)
            return false;
        var linked = Host.Linked.Where(player => _known.ContainsKey(player) && TrustedWeightOf(player) > 0).ToArray();
        return linked.Length >= _options.VotersMin
            && Host.NowMs - _beganMs >= LinksOpenMs
            && 3 * linked.Where(entry.Vouchers.Contains).Sum(TrustedWeightOf) >= 2 * linked.Sum(TrustedWeightOf);
    }

    /// <summary>Notes who holds decisions that are not known here.</summary>
    private void Hear(PeerId from, byte kinds, Dictionary<ulong, uint> theirs)
    {
        foreach (var entry in _library.Entries.Where(entry => (entry.Kinds & kinds) != 0))
        {
            if (theirs.ContainsKey(entry.KeyOf(entry.Verdicts.Count)))
                entry.Vouchers.Add(from);
            else if (entry.Vouchers.Count > 0)
                entry.Vouchers.Remove(from);
        }
    }

    /// <summary>
    /// What a certificate is about, before any ballot; null: it is known, or breaks the rules.
    /// </summary>
    private Round? Read(Certificate certificate) =>
        Proposal.TryRead(certificate.Proposal.Span, out var proposal) == VerifyError.None
        && Electorate.IsWellFormed(proposal!.Electors)
        && IsNext(proposal)
        && CheckAll(proposal.Creation.Span, out var creation) is null
            ? new Round(certificate.Proposal, proposal, creation, 0)
            : null;
}
