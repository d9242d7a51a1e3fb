using Egregore.Immunity;
using Egregore.Mesh;
using Egregore.Wire;

namespace Egregore.Peer;

/// <summary>
/// Signed movement: this player's periodic checkpoints, its signed history for a neighbour who asks, and the same from
/// neighbours.
/// </summary>
internal sealed class SignedAccounts(ClientCore client)
{
    public const int AskAgainMs = 500;
    private const int SignAgainMs = 250;
    private const int AskersMax = 16;

    private readonly List<(PeerId Peer, uint Tick)> _askers = [];
    private long _signedMs;

    public CryptoQueue Crypto { get; } = new(client, client.Options.CryptoPendingMax);

    /// <summary>The states that this player has shown.</summary>
    public SignedPast Past { get; private set; } = new(client.Self, (ulong)client.NowMs, client.Rules);

    /// <summary>A chain's ticks only rise, so earlier ticks need a new one.</summary>
    public void BeginChain() => Past = new(client.Self, (ulong)client.NowMs, client.Rules);

    /// <summary>Signs the states since the last checkpoint. A gap in the ticks needs that first.</summary>
    public void SignCheckpoint()
    {
        if (!Crypto.CanSign || !Past.TryCheckpoint(out var checkpoint))
            return;
        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        checkpoint.WriteSigningBytes(bytes);
        Crypto.Sign(bytes, signature => CheckpointSigned(checkpoint, signature.Span));
    }

    private void CheckpointSigned(in ChainCheckpoint checkpoint, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != EnvelopeCodec.SignatureBytes)
            return;
        var table = new byte[ChainCheckpoint.TableBytesMax];
        var length = checkpoint.WriteTable(table, signature, client.PublicKey.Span);
        Past.Sign(checkpoint, table.AsMemory(0, length));
        client.Mesh.SendToAll(Kind.Checkpoint, checkpoint.First, table.AsSpan(0, length), Reliability.Reliable);
    }

    /// <summary>Signs what is due, and answers waiting requests as soon as their ticks are signed.</summary>
    public void GiveAccount(long nowMs)
    {
        for (var i = _askers.Count - 1; i >= 0; i--)
        {
            (var peer, var tick) = _askers[i];
            if (Past.Find(tick) is not { } account)
                continue;
            _askers.RemoveAt(i);
            client.Mesh.Send(peer, Kind.Account, tick, account.ToArray(), Reliability.Reliable);
        }

        var isDue = Past.Pending >= client.Options.CheckpointStates * client.Rules.TickRateHz / 20;
        if (!isDue && (_askers.Count == 0 || nowMs - _signedMs < SignAgainMs))
            return;
        _signedMs = nowMs;
        SignCheckpoint();
    }

    /// <summary>A neighbour doubts. One that asks for what is long gone, or not yet there, gets no answer.</summary>
    public void ReceiveAccountRequest(PeerId from, ReadOnlySpan<byte> payload)
    {
        if (
            AccountRequestView.TryRead(payload, out var request) != VerifyError.None
            || request.Tick > client.Motion.Tick
            || client.Motion.Tick - request.Tick >= SignedPast.StatesMax
        )
        {
            client.Stats.CheckpointsRefused++;
            return;
        }

        // The newest question of each.
        _askers.RemoveAll(asker => asker.Peer == from);
        if (_askers.Count == AskersMax)
            _askers.RemoveAt(0);
        _askers.Add((from, request.Tick));
    }

    /// <summary>The neighbour's step breaks the rules: it is asked to sign it, and everything around it.</summary>
    public void AskForAccount(Neighbour neighbour, uint tick, long nowMs)
    {
        if (neighbour.Watch is not { } watch || nowMs - neighbour.AskedMs < AskAgainMs)
            return;
        neighbour.AskedMs = nowMs;
        watch.Ask(nowMs);
        var request = new AccountRequest { Tick = tick }.ToArray();
        client.Mesh.Send(neighbour.Peer, Kind.AccountRequest, tick, request, Reliability.Reliable);
    }

    public void ReceiveAccount(PeerId from, ReadOnlySpan<byte> payload, long nowMs)
    {
        if (
            client.Nearby.Find(from) is not { } neighbour
            || neighbour.Watch is not { } watch
            // Once for each question.
            || !watch.IsAsked
            || !TryReadAccount(payload, out var account)
        )
        {
            client.Stats.CheckpointsRefused++;
            return;
        }

        var worldMs = nowMs + client.TruthOffsetMs;
        var verdict = Account.Judge(
            account,
            from,
            client.Rules,
            client.Cache.Db,
            worldMs,
            neighbour.Chain,
            out var signed
        );
        if (
            verdict == AccountVerdict.Malformed
            || CheckpointView.TryRead(account.Checkpoint, out var checkpoint) != VerifyError.None
        )
        {
            client.Judge.Accuse(neighbour, watch.Answer(AccountVerdict.Malformed, nowMs));
            return;
        }

        // Others were told something else. If they show truth what the player signed for them, that is a proof.
        if (neighbour.IsContradicted && client.Server.IsLive)
            client.Judge.SendReport(Kind.Checkpoint, account.Checkpoint);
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
            client.Stats.Accusations++;
            client.Judge.Report(Kind.Accusation, account);
        }

        neighbour.Answered(verdict == AccountVerdict.Innocent, chain, client.NowMs);
        client.Judge.Accuse(neighbour, neighbour.Watch?.Answer(verdict, client.NowMs));
    }

    /// <summary>
    /// The link says who sent a checkpoint, so its signature matters only as evidence: it is verified where all the
    /// states that it covers are here.
    /// </summary>
    public void ReceiveCheckpoint(PeerId from, ReadOnlySpan<byte> payload)
    {
        if (
            client.Nearby.Find(from) is not { } neighbour
            || CheckpointView.TryRead(payload, out var view) != VerifyError.None
            || !ChainCheckpoint.TryFrom(view, from, out var checkpoint)
            || !PlayerKeys.IsWellFormed(view.PublicKey)
            || PeerId.FromPublicKey(view.PublicKey) != from
        )
        {
            client.Stats.CheckpointsRefused++;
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
            AskForAccount(neighbour, checkpoint.End - 1, client.NowMs);
        }
    }

    /// <summary>Has the host verify a checkpoint's signature, unless too many wait for that.</summary>
    private void Verify(in ChainCheckpoint checkpoint, in CheckpointView signed, Action<bool> then)
    {
        if (!Crypto.CanVerify)
        {
            client.Stats.CheckpointsRefused++;
            return;
        }

        Span<byte> bytes = stackalloc byte[ChainCheckpoint.SigningBytes];
        checkpoint.WriteSigningBytes(bytes);
        Crypto.Verify(signed.PublicKey, signed.Signature, bytes, then);
    }
}
