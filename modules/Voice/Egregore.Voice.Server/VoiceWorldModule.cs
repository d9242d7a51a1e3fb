using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Voice.Server;

/// <summary>Voice chat in one world: it tells each page its partners, and relays signals between partners.</summary>
/// <remarks>
/// Zones report their members near a border to each other. A member is remembered for a moment after its last report
/// or the end of its connection, so that its links outlast a handoff.
/// </remarks>
internal sealed class VoiceWorldModule(VoiceModule voice, IWorldModuleContext world) : WorldModule
{
    public const int MessageBytesMax = 16_000;
    public const int BlockedMax = 200;

    // One player's signals. A link takes about three of 2,000 bytes.
    public const int SignalBytesPerSecond = 8_000;
    public const int SignalBurstBytes = 96_000;
    public const int SignalCostBytesMin = 1_000;

    /// <summary>A player with a longer send queue gets no signals, so that they cannot disconnect it.</summary>
    private const int QueuedBytesMax = 64_000;

    private const string NoRelay =
        "Voice chat is not available: your address is hidden here, and the server has no relay. "
        + "It is always hidden in rated matches, and from strangers until you agree to link with them.";

    private const int UpdateMs = 500;
    private const int RememberMs = 3_000;

    /// <summary>An unchanged state is sent again after this time, with a new TURN login.</summary>
    private const int RenewMs = 600_000;

    private readonly Dictionary<PeerId, Member> _members = [];
    private readonly Dictionary<PeerId, TokenBucket> _signalBudgets = [];
    private readonly PartnerChoice _choice = new(voice.Range, world);
    private long _updatedMs;
    private long _refused;

    public override bool IsIdle => _members.Count == 0;

    public override void PlayerJoined(PeerId player) => Send(player, new() { Hello = true });

    public override void PlayerLeft(PeerId player)
    {
        _signalBudgets.Remove(player);
        if (_members.GetValueOrDefault(player) is not { IsHere: true } member)
            return;
        member.ExpiresMs = _updatedMs + RememberMs;
        // The player's next zone may have only just begun to listen, and must know these before it arrives.
        foreach (var partner in member.Partners.Where(partner => HasPartner(partner, player)))
            SendToZones(partner, new() { Member = ReportOf(_members[partner]) });
    }

    public override void Receive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        if (message.Length > MessageBytesMax || VoiceMessage.TryRead(message, out var read) != VerifyError.None)
            _refused++;
        else if (read!.Join is { Blocked.Length: <= BlockedMax } join)
            Join(player, join, nowMs);
        else if (read.Leave)
            _members.Remove(player);
        else if (read.Signal is null || !TryCharge(player, message.Length, nowMs) || !TryRelay(player, read.Signal))
            _refused++;
    }

    public override void ReceiveFromZone(ReadOnlySpan<byte> message, long nowMs)
    {
        if (VoiceMessage.TryRead(message, out var read) != VerifyError.None)
            return;
        if (read!.Signal is { } signal)
            TryDeliver(signal);
        if (read.Member is not { } report || _members.GetValueOrDefault(Read(report.Id)) is { IsHere: true })
            return;
        _members[Read(report.Id)] = new Member(Read(report.Id))
        {
            ExpiresMs = nowMs + RememberMs,
            Team = report.Team,
            At = Position.FromRaw(report.X, report.Y, report.Z),
            IsMuted = report.IsMuted,
            Chosen = [.. report.Chosen.Select(peer => Read(peer))],
        };
    }

    public override void Tick(long nowMs)
    {
        if (_members.Count > 0 && nowMs - _updatedMs >= UpdateMs)
            Update(nowMs);
    }

    public override object Report(long nowMs) =>
        new { Players = _members.Values.Count(member => member.IsHere), RefusedMessages = _refused };

    private void Update(long nowMs)
    {
        _updatedMs = nowMs;
        foreach (var member in _members.Values.Where(member => member.ExpiresMs < nowMs).ToArray())
            _members.Remove(member.Id);
        var here = _members.Values.Where(member => member.IsHere).ToArray();
        foreach (var member in here)
            Refresh(member);
        _choice.Update(_members.Values);
        foreach (var member in here)
        {
            member.Partners = Array.FindAll(member.Chosen, id => _members[id].Chosen.Contains(member.Id));
            SendState(member, nowMs);
            if (world.Transactor.Zone is not null)
                SendToZones(member.Id, new() { Member = ReportOf(member) });
        }
    }

    private void Join(PeerId player, VoiceJoin join, long nowMs)
    {
        var ice = world.IceServersOf(player);
        if (
            (ice.RelayOnly || join.HidesAddress)
            && !ice.Urls.Any(url => url.StartsWith("turn", StringComparison.Ordinal))
        )
        {
            _members.Remove(player);
            Send(player, new() { Refusal = NoRelay });
            return;
        }

        // A player who comes from another zone keeps its choice.
        var member = _members[player] = _members.GetValueOrDefault(player) ?? new Member(player);
        (member.ExpiresMs, member.Sent) = (null, ([], nowMs));
        // No signal passes until the page has its new state.
        if (member.IsRelayOnly != ice.RelayOnly)
            (member.IsRelayOnly, member.Partners) = (ice.RelayOnly, []);
        member.Blocked = [.. join.Blocked.Select(peer => Read(peer))];
    }

    private void Refresh(Member member)
    {
        member.IsMuted = world.FindMute(member.Id) is not null;
        try
        {
            member.Team = world.Read(() => voice.Team(member.Id));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            member.Team = null;
            world.LogFailure(nameof(VoiceModule.Team), e);
        }

        if (voice.Range is null)
            return;
        if (world.MotionState(member.Id) is { IsEmpty: false } state)
            member.At = world.Transactor.Definition.Motion!.Position(state);
        else
            member.Team = null;
    }

    private void SendState(Member member, long nowMs)
    {
        var state = new VoiceState
        {
            Partners = [.. member.Partners.Select(Write)],
            Muted = [.. member.Partners.Where(id => _members[id].IsMuted).Select(Write)],
            Mute = world.FindMute(member.Id) ?? "",
            Range = (float)(voice.Range ?? 0),
        };
        var bytes = state.ToArray();
        if (bytes.AsSpan().SequenceEqual(member.Sent.Bytes) && nowMs - member.Sent.AtMs < RenewMs)
            return;
        member.Sent = (bytes, nowMs);
        var ice = world.IceServersOf(member.Id);
        state = state with { Urls = ice.Urls, StunPort = ice.StunPort, RelayOnly = ice.RelayOnly };
        state = state with { TurnUsername = ice.TurnUsername, TurnPassword = ice.TurnPassword };
        Send(member.Id, new() { State = state });
    }

    private bool TryCharge(PeerId player, int bytes, long nowMs)
    {
        var budget = _signalBudgets.GetValueOrDefault(player, new(SignalBytesPerSecond, SignalBurstBytes, nowMs));
        var isAllowed = budget.TryTake(Math.Max(bytes, SignalCostBytesMin), nowMs);
        _signalBudgets[player] = budget;
        return isAllowed;
    }

    private bool TryRelay(PeerId from, VoiceSignal signal)
    {
        var to = Read(signal.Target);
        if (!HasPartner(from, to) || !KeepIfCurrent(from) || (_members[from].IsRelayOnly && HasAddress(signal.Sdp)))
            return false;
        signal = signal with { Sender = Write(from) };
        if (_members.GetValueOrDefault(to) is { IsHere: true })
            return TryDeliver(signal);
        SendToZones(from, new() { Signal = signal });
        return true;
    }

    private bool TryDeliver(VoiceSignal signal)
    {
        var to = Read(signal.Target);
        return HasPartner(to, Read(signal.Sender))
            && KeepIfCurrent(to)
            && world.BytesQueued(to) < QueuedBytesMax
            && world.Send(to, new VoiceMessage { Signal = signal }.ToArray());
    }

    /// <summary>Makes a member join again if its page does not know yet that it has to hide its address.</summary>
    private bool KeepIfCurrent(PeerId player)
    {
        if (_members[player].IsRelayOnly || !world.IceServersOf(player).RelayOnly)
            return true;
        _members.Remove(player);
        Send(player, new() { Hello = true });
        return false;
    }

    private static bool HasAddress(string sdp) => sdp.AsSpan().Count(" typ ") > sdp.AsSpan().Count(" typ relay");

    private bool HasPartner(PeerId player, PeerId other) =>
        _members.GetValueOrDefault(player) is { IsHere: true } member && member.Partners.Contains(other);

    private void Send(PeerId player, VoiceMessage message) => world.Send(player, message.ToArray());

    private void SendToZones(PeerId player, VoiceMessage message) =>
        world.SendToZones(player, _choice.Reach, message.ToArray());

    private static VoiceMember ReportOf(Member member) =>
        new()
        {
            Id = Write(member.Id),
            Team = member.Team,
            X = member.At.RawX,
            Y = member.At.RawY,
            Z = member.At.RawZ,
            IsMuted = member.IsMuted,
            Chosen = [.. member.Chosen.Select(Write)],
        };

    private static PeerId Read(VoicePeer? peer) => peer is { } id ? new(id.High, id.Low) : default;

    private static VoicePeer Write(PeerId id) => new(id.High, id.Low);
}
