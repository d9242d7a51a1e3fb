using System.Text;
using Egregore.WebRtc.Stun;

namespace Egregore.WebRtc.Ice;

internal enum IceState
{
    /// <summary>The peer's credentials are unknown. Its checks are already being answered.</summary>
    New,
    Checking,

    /// <summary>A pair is selected.</summary>
    Connected,

    /// <summary>No pair became valid in time. This state is final.</summary>
    Unreachable,

    /// <summary>The peer has stopped answering. This state is final.</summary>
    ConsentLost,
}

/// <summary>Callbacks that an agent invokes synchronously on its owner.</summary>
internal interface IIceOutput
{
    /// <summary>
    /// The pair's remote address has proved that it knows the password, so its datagrams belong to this connection.
    /// </summary>
    /// <param name="pair">The pair.</param>
    /// <param name="hasAnswered">Whether the proof is an answer, whose source address cannot be forged.</param>
    void OnAuthenticated(CandidatePair pair, bool hasAnswered);

    void OnRemoved(CandidatePair pair);

    /// <summary>Gets each local candidate, and then null.</summary>
    void OnLocalCandidate(IceCandidate? candidate);
}

/// <summary>
/// Finds a path to a peer and keeps it alive: ICE (RFC 8445) with trickled candidates (RFC 8838) and consent checks
/// (RFC 7675), for one component. It does no I/O and is not thread-safe.
/// </summary>
/// <remarks>
/// Each pair of a local base and a remote candidate is checked with a signed STUN request, best pair first. A check
/// from the peer triggers one back at once, which opens NATs in both directions. A pair is valid for 30 s after an
/// answer, and data flows on the best valid one. The controlling agent nominates a pair; from then on only that pair is
/// checked, every 5 s. There are no restarts: a failed connection is replaced by a new one.
/// </remarks>
internal sealed class IceAgent
{
    // The time between two checks: Ta of RFC 8445 section 14.2.
    private const long PaceUs = 50_000;

    // How long an agent waits for its first valid pair (RFC 8863 section 4).
    private const long ConnectTimeoutUs = 39_500_000;

    // How long a relayed pair waits for a better one before it is nominated. That is more than one retransmission,
    // because the first direct check may meet a NAT that the peer has not opened yet.
    private const long RelayNominationDelayUs = 1_000_000;

    private const long ConsentIntervalUsMin = 4_000_000;
    private const long ConsentIntervalUsMax = 6_000_000;

    // Enough for a user name fragment of 256 characters in UTF-8.
    private const int CheckBytesMax = 1_024;

    private readonly IIceOutput _output;
    private readonly RandomSource _random;
    private readonly uint _transactionTag;
    private readonly ulong _tieBreaker;
    private IceCredentials? _remote;
    private CandidatePair? _nominee;
    private long _nextCheckUs;
    private long _consentAtUs;
    private long _failAtUs = long.MaxValue;
    private long _nominateAtUs = long.MaxValue;

    /// <param name="output">Gets the agent's events.</param>
    /// <param name="transactionTag">The suffix of every transaction id, so that a host can route the responses.</param>
    /// <param name="random">Creates credentials and transaction ids.</param>
    public IceAgent(IIceOutput output, uint transactionTag, RandomSource random)
    {
        _output = output;
        _transactionTag = transactionTag;
        _random = random;
        _tieBreaker = NextRandom();
        Credentials = IceCredentials.Create(random);
        CheckList = new CheckList(output.OnRemoved);
        Gatherer = new IceGatherer(NewTransaction, output.OnLocalCandidate);
    }

    public IceState State { get; private set; }

    public IceCredentials Credentials { get; }

    public CheckList CheckList { get; }

    public IceGatherer Gatherer { get; }

    /// <summary>The pair that carries data; null unless the agent is connected.</summary>
    public CandidatePair? Selected { get; private set; }

    /// <summary>Whether the selected pair is nominated, so that the search for others has ended.</summary>
    public bool IsSettled => Selected?.NominatedAtUs is not null;

    /// <summary>When <see cref="OnTimer"/> is due; <see cref="long.MaxValue"/> if no timer runs.</summary>
    public long NextDeadlineUs
    {
        get
        {
            var next = Gatherer.NextDeadlineUs;
            if (!IsRunning)
                return next;
            foreach (var pair in CheckList.Pairs)
            {
                if (pair.State == CheckState.InProgress)
                    next = Math.Min(next, RetransmitAtUs(pair));
                else if (pair.State == CheckState.Waiting && !IsSettled)
                    next = Math.Min(next, _nextCheckUs);
            }

            return Selected is { AnsweredAtUs: { } answeredUs }
                ? Math.Min(Math.Min(next, _nominateAtUs), Math.Min(_consentAtUs, answeredUs + CandidatePair.ConsentUs))
                : Math.Min(next, _failAtUs);
        }
    }

    private bool IsRunning => State is IceState.Checking or IceState.Connected;

    /// <summary>Writes the response to a Binding request, signed if there is a key, and sends it.</summary>
    public static void Respond(IIceLink link, in TransportAddress to, in StunMessage request, byte[]? key)
    {
        Span<byte> buffer = stackalloc byte[128];
        var writer = new StunWriter(buffer, StunClass.Success, StunMethod.Binding, request.TransactionId);
        writer.AddXorAddress(StunAttribute.XorMappedAddress, to);
        if (key is not null)
        {
            writer.AddIntegrity(key);
            writer.AddFingerprint();
        }

        link.Send(to, buffer[..writer.Length]);
    }

    public void AddBase(IceBase local)
    {
        Gatherer.AddBase(local);
        CheckList.AddBase(local);
    }

    /// <summary>Removes a TURN allocation that has ended, with its pairs.</summary>
    public void RemoveBase(IceBase local, long nowUs)
    {
        CheckList.RemoveBase(local);
        Update(nowUs);
    }

    /// <summary>Begins the checks.</summary>
    public void Start(IceCredentials remote, bool isControlling, long nowUs)
    {
        (_remote, _failAtUs) = (remote, nowUs + ConnectTimeoutUs);
        State = IceState.Checking;
        CheckList.IsControlling = isControlling;
        // The peer's checks may have arrived before its answer.
        foreach (var pair in CheckList.Pairs.FindAll(pair => pair.IsAuthenticated))
            StartCheck(pair, nowUs);
    }

    /// <summary>Whether data from this address is accepted, because it has proved that it knows the password.</summary>
    public bool AcceptsData(IceBase local, in TransportAddress remote) =>
        CheckList.Find(local, remote) is { IsAuthenticated: true };

    /// <summary>Handles a STUN datagram. Returns false if it is malformed, unexpected or not authentic.</summary>
    public bool Receive(IceBase local, in TransportAddress remote, ReadOnlySpan<byte> datagram, long nowUs)
    {
        if (!StunMessage.TryParse(datagram, out var message) || message.Method != StunMethod.Binding)
            return false;
        return message.Class switch
        {
            StunClass.Request => OnRequest(local, remote, message, nowUs),
            StunClass.Indication => true,
            _ => OnResponse(local, remote, message, nowUs) || Gatherer.OnResponse(local, remote, message),
        };
    }

    public void OnTimer(long nowUs)
    {
        Gatherer.OnTimer(nowUs);
        Update(nowUs);
        if (!IsRunning)
            return;
        foreach (var pair in CheckList.Pairs)
        {
            if (pair.State != CheckState.InProgress || nowUs < RetransmitAtUs(pair))
                continue;
            // A settled agent repeats no check. Somebody could replay the peer's check from a victim's address.
            if (IsSettled || pair.Attempts >= StunRetransmission.AttemptsMax)
                pair.State = CheckState.Finished;
            else
                SendCheck(pair, pair.Attempts + 1, nowUs);
        }

        if (nowUs >= _nextCheckUs && !IsSettled && CheckList.NextWaiting() is { } waiting)
            StartCheck(waiting, nowUs);
        if (Selected is not null && nowUs >= _consentAtUs)
        {
            _consentAtUs = nowUs + ConsentIntervalUs();
            StartCheck(Selected, nowUs);
        }
    }

    private static long RetransmitAtUs(CandidatePair pair) =>
        pair.SentAtUs + StunRetransmission.TimeoutUs(pair.Attempts);

    private bool OnRequest(IceBase local, in TransportAddress remote, in StunMessage request, long nowUs)
    {
        if (!request.CheckIntegrity(Credentials.Key) || !request.TryGetUInt32(StunAttribute.Priority, out var priority))
            return false;
        var pair = CheckList.Find(local, remote)
            ?? CheckList.TryAdd(local, new IceCandidate(IceCandidateType.PeerReflexive, remote, priority));
        if (pair is null)
            return false;
        pair.IsAuthenticated = true;
        _output.OnAuthenticated(pair, hasAnswered: false);
        Respond(local.Link, remote, request, Credentials.Key);
        if (!IsRunning)
            return true;
        if (!CheckList.IsControlling && request.Has(StunAttribute.UseCandidate))
            pair.NominatedAtUs = nowUs;

        // A triggered check (RFC 8445 section 7.3.1.4). One that is under way is repeated only at the pacing interval,
        // or two agents would trigger each other faster than answers arrive.
        if (pair.IsValid(nowUs))
            Update(nowUs);
        else if (pair.State != CheckState.InProgress)
            StartCheck(pair, nowUs);
        else if (nowUs >= pair.SentAtUs + PaceUs)
            SendCheck(pair, pair.Attempts, nowUs);
        return true;
    }

    private bool OnResponse(IceBase local, in TransportAddress remote, in StunMessage response, long nowUs)
    {
        if (
            response.Class != StunClass.Success
            || CheckList.Find(local, remote) is not { } pair
            || pair.Transaction != response.TransactionId
            || !response.CheckIntegrity(_remote!.Key)
        )
        {
            return false;
        }

        pair.State = CheckState.Finished;
        pair.Transaction = null;
        pair.IsAuthenticated = true;
        pair.AnsweredAtUs = nowUs;
        if (pair == _nominee)
            pair.NominatedAtUs = nowUs;
        _output.OnAuthenticated(pair, hasAnswered: true);
        Update(nowUs);
        return true;
    }

    /// <summary>Selects the best pair, and nominates it if that is due.</summary>
    private void Update(long nowUs)
    {
        if (!IsRunning)
            return;
        var previous = Selected;
        Selected = CheckList.Best(nowUs);
        if (Selected is null)
        {
            if (previous is not null)
                State = IceState.ConsentLost;
            else if (nowUs >= _failAtUs)
                State = IceState.Unreachable;
            return;
        }

        State = IceState.Connected;
        if (Selected != previous)
            _consentAtUs = Selected.AnsweredAtUs!.Value + ConsentIntervalUs();
        if (!CheckList.IsControlling || _nominee?.IsValid(nowUs) == true)
            return;
        _nominateAtUs = Math.Min(_nominateAtUs, Selected.IsRelayed ? nowUs + RelayNominationDelayUs : nowUs);
        if (nowUs < _nominateAtUs)
            return;
        _nominee = Selected;
        _nominateAtUs = long.MaxValue;
        StartCheck(Selected, nowUs);
    }

    private void StartCheck(CandidatePair pair, long nowUs)
    {
        (pair.State, pair.Transaction) = (CheckState.InProgress, NewTransaction());
        _nextCheckUs = nowUs + PaceUs;
        SendCheck(pair, attempt: 1, nowUs);
    }

    private void SendCheck(CandidatePair pair, int attempt, long nowUs)
    {
        pair.Attempts = attempt;
        pair.SentAtUs = nowUs;
        Span<byte> buffer = stackalloc byte[CheckBytesMax];
        var writer = new StunWriter(buffer, StunClass.Request, StunMethod.Binding, pair.Transaction!.Value);
        writer.Add(StunAttribute.Username, Encoding.UTF8.GetBytes($"{_remote!.Ufrag}:{Credentials.Ufrag}"));
        var reflexive = IceCandidate.Create(IceCandidateType.PeerReflexive, default, pair.Local.Preference);
        writer.AddUInt32(StunAttribute.Priority, reflexive.Priority);
        var role = CheckList.IsControlling ? StunAttribute.IceControlling : StunAttribute.IceControlled;
        writer.AddUInt64(role, _tieBreaker);
        if (pair == _nominee)
            writer.Add(StunAttribute.UseCandidate, []);
        writer.AddIntegrity(_remote.Key);
        writer.AddFingerprint();
        pair.Send(buffer[..writer.Length]);
    }

    private long ConsentIntervalUs() =>
        ConsentIntervalUsMin + (long)(NextRandom() % (ConsentIntervalUsMax - ConsentIntervalUsMin));

    private TransactionId NewTransaction() => new(NextRandom(), _transactionTag);

    private ulong NextRandom()
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        _random(bytes);
        return BitConverter.ToUInt64(bytes);
    }
}
