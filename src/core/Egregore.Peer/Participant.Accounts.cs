using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

// What participants sign of their movement: a checkpoint now and then, and an account of it for a neighbour who doubts.
public sealed partial class Participant
{
    private const int AskAgainMs = 500;
    private const int SignAgainMs = 250;
    private const int AskersMax = 16;

    private readonly Dictionary<uint, (SignedPast Past, ChainCheckpoint Checkpoint)> _checkpointsToSign = [];
    private readonly Dictionary<uint, Action<bool>> _checkpointsToVerify = [];
    private readonly List<(PeerId Peer, uint Tick)> _askers = [];
    private ulong _chain;
    private SignedPast _past;
    private SignedPast? _pastBefore;
    private long _signedMs;

    /// <summary>Whether the next state is no step from the last one, however near it is.</summary>
    internal bool WasPut { get; set; }

    /// <summary>The player was put somewhere else. It still answers for what it did before.</summary>
    private void BeginChain()
    {
        SignCheckpoint();
        _pastBefore = _past;
        _past = new SignedPast(Self, ++_chain, _rules);
    }

    private void SignCheckpoint()
    {
        if (_checkpointsToSign.Count >= _options.CryptoPendingMax || !_past.TryCheckpoint(out var checkpoint))
            return;
        var request = NextRequest();
        _checkpointsToSign[request] = (_past, checkpoint);
        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        checkpoint.WriteSigningBytes(bytes);
        _host.Sign(request, bytes);
    }

    private void CheckpointSigned(SignedPast past, in ChainCheckpoint checkpoint, ReadOnlySpan<byte> signature)
    {
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var length = checkpoint.WriteTable(table, signature, PublicKey.Span);
        past.Sign(checkpoint, table.AsMemory(0, length));
        _mesh.SendToAll(Kind.Checkpoint, checkpoint.First, table.AsSpan(0, length), Reliability.Reliable);
        TellWitnesses(past.Find(checkpoint.First));
    }

    /// <summary>Signs what is due, and answers those who asked as soon as it is signed.</summary>
    private void GiveAccount(long nowMs)
    {
        for (var i = _askers.Count - 1; i >= 0; i--)
        {
            (var peer, var tick) = _askers[i];
            if ((_past.Find(tick) ?? _pastBefore?.Find(tick)) is not { } account)
                continue;
            _askers.RemoveAt(i);
            _mesh.Send(peer, Kind.Account, tick, Encode(account), Reliability.Reliable);
        }

        var isDue = _past.Pending >= _options.CheckpointStates * _rules.TickRateHz / 20;
        if (!isDue && (_askers.Count == 0 || nowMs - _signedMs < SignAgainMs))
            return;
        _signedMs = nowMs;
        SignCheckpoint();
    }

    /// <summary>A neighbour doubts. One that asks for what is long gone, or not yet there, gets no answer.</summary>
    private void ReceiveAccountRequest(PeerId from, ReadOnlySpan<byte> payload)
    {
        if (
            AccountRequestView.TryRead(payload, out var request) != VerifyError.None
            || request.Tick > _reflexTick
            || _reflexTick - request.Tick >= SignedPast.StatesMax
        )
        {
            Stats.CheckpointsRefused++;
            return;
        }

        // The newest question of each.
        _askers.RemoveAll(asker => asker.Peer == from);
        if (_askers.Count == AskersMax)
            _askers.RemoveAt(0);
        _askers.Add((from, request.Tick));
    }

    /// <summary>The neighbour's step breaks the rules: it is asked to sign it, and everything around it.</summary>
    private void AskForAccount(Neighbour neighbour, uint tick, long nowMs)
    {
        if (neighbour.Watch is not { } watch || nowMs - neighbour.AskedMs < AskAgainMs)
            return;
        neighbour.AskedMs = nowMs;
        watch.Ask(nowMs);
        var request = Encode(new AccountRequest { Tick = tick });
        _mesh.Send(neighbour.Peer, Kind.AccountRequest, tick, request, Reliability.Reliable);
    }

    private void ReceiveAccount(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            !_neighbours.TryGetValue(from, out var neighbour)
            || neighbour.Watch is not { } watch
            // Once for each question.
            || !watch.IsAsked
            || !TryReadAccount(payload, out var account)
        )
        {
            Stats.CheckpointsRefused++;
            return;
        }

        var worldMs = nowMs + TruthOffsetMs;
        var verdict = Account.Judge(account, from, _rules, Cache.Db, worldMs, neighbour.Chain, out var signed);
        if (
            verdict == AccountVerdict.Malformed
            || CheckpointView.TryRead(account.Checkpoint, out var checkpoint) != VerifyError.None
        )
        {
            Accuse(neighbour, watch.Answer(AccountVerdict.Malformed, nowMs));
            return;
        }

        // Others were told something else. If they show truth what the player signed for them, that is a proof.
        if (neighbour.IsContradicted && TruthLive)
            SendReport(Kind.Checkpoint, account.Checkpoint);
        neighbour.IsContradicted = false;
        var evidence = payload.ToArray();
        Verify(signed, checkpoint, isRight =>
            Answered(neighbour, isRight ? verdict : AccountVerdict.Malformed, signed.Chain, evidence)
        );
    }

    /// <summary>A proof goes on to truth as it is, at this player's expense: it may have no padding.</summary>
    private static bool TryReadAccount(ReadOnlySpan<byte> payload, out AccusationView account) =>
        AccusationView.TryRead(payload, out account) == VerifyError.None
        && payload.Length - account.States.Length <= 2 * ChainCheckpoint.TableBytesMax;

    private void Answered(Neighbour neighbour, AccountVerdict verdict, ulong chain, byte[] account)
    {
        if (verdict == AccountVerdict.Proof)
        {
            Stats.Accusations++;
            Report(Kind.Accusation, account);
        }

        neighbour.Answered(verdict == AccountVerdict.Innocent, chain, _output.NowMs);
        Accuse(neighbour, neighbour.Watch?.Answer(verdict, _output.NowMs));
    }

    /// <summary>
    /// The link says who sent a checkpoint, so its signature matters only as evidence: it is verified where all the
    /// states that it covers are here.
    /// </summary>
    private void ReceiveCheckpoint(PeerId from, ReadOnlySpan<byte> payload)
    {
        if (
            !_neighbours.TryGetValue(from, out var neighbour)
            || CheckpointView.TryRead(payload, out var view) != VerifyError.None
            || !ChainCheckpoint.TryFrom(view, from, out var checkpoint)
            || view.PublicKey.Length != EcdsaP256.PublicKeyBytes
            || PeerId.FromPublicKey(view.PublicKey) != from
        )
        {
            Stats.CheckpointsRefused++;
            return;
        }

        var verdict = neighbour.Chain.Check(checkpoint);
        if (verdict == CheckpointVerdict.Forged)
            Checked(isRight: false);
        else if (verdict == CheckpointVerdict.Verified)
            Verify(checkpoint, view, Checked);

        void Checked(bool isRight)
        {
            if (isRight)
            {
                neighbour.CheckpointsVerified++;
                return;
            }

            neighbour.CheckpointsWrong++;
            AskForAccount(neighbour, checkpoint.End - 1, _output.NowMs);
        }
    }

    /// <summary>Has the host verify a checkpoint's signature, unless too many wait for that.</summary>
    private void Verify(in ChainCheckpoint checkpoint, in CheckpointView signed, Action<bool> then)
    {
        if (_checkpointsToVerify.Count >= _options.CryptoPendingMax)
        {
            Stats.CheckpointsRefused++;
            return;
        }

        var request = NextRequest();
        _checkpointsToVerify[request] = then;
        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        checkpoint.WriteSigningBytes(bytes);
        _host.Verify(request, signed.PublicKey, signed.Signature, bytes);
    }
}
