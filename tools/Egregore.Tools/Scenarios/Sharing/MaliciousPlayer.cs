using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Tools.Scenarios.Sharing;

/// <summary>
/// Colludes with the other malicious players: it refuses or ignores valid assets, and accepts invalid ones.
/// It writes its messages by hand, since a <see cref="ContentClient"/> would not send them.
/// </summary>
internal sealed class MaliciousPlayer(SharingRun run, EcdsaP256 key) : ClientModule
{
    private const int ElectorsMax = 24;
    private const int CertifyMs = 400;

    public override bool Receive(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        if (
            !isDirect
            && Signed.Unpack(message) is Proposal proposal
            && proposal.Electors.Any(one => one.Member == key.Peer)
        )
        {
            Vote(proposal);
        }
        return true;
    }

    /// <summary>A peer that requests an asset gets no answer, or an invalid proof and useless index entries.</summary>
    public override void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message)
    {
        if (Context.Random(2) == 0 || Signed.Unpack(message) is not Lookup lookup)
            return;
        var found = new LookupResult
        {
            Number = lookup.Number,
            Certificates =
            [
                Certify(Propose(GenerateAsset().ToArray(), run.Draw(ElectorsMax, malicious: false)), Forge),
            ],
            Index =
            [
                .. Enumerable
                    .Range(0, 8)
                    .Select(_ => new IndexEntry
                    {
                        AssetId = ContentId.Of(BitConverter.GetBytes(Context.Random(int.MaxValue))).ToArray(),
                        Words = lookup.Words,
                    }),
            ],
        };
        Context.Route(from, MessageBody.LookupResult(found).Pack());
    }

    /// <summary>Proposes an invalid asset to its accomplices, or sends a forged certificate.</summary>
    public void Attack()
    {
        if (Context.Random(3) == 0)
        {
            // The asset is valid, but the ballots are forged.
            var asset = GenerateAsset().ToArray();
            Show(Certify(Propose(asset, run.Draw(ElectorsMax, malicious: false)), Forge));
            return;
        }

        var electors = run.Draw(Context.Random(2) == 0 ? ElectorsMax : ElectorsMax / 2, malicious: true);
        if (electors.Count < ElectorsMax)
            electors.AddRange(run.Draw(ElectorsMax - electors.Count, malicious: false));
        var proposal = Propose(Spoil(GenerateAsset()), electors);
        Context.Publish(MessageBody.Proposal(proposal).Pack());
        run.Swarm.World.Clock.After(CertifyMs, () =>
            Show(
                Certify(proposal, (id, voter) =>
                    run.IsMalicious(voter.Peer) ? run.Sign(id, voter, true) : Forge(id, voter)
                )
            )
        );
    }

    private void Vote(Proposal proposal)
    {
        var id = ContentId.Of(proposal.ToArray());
        if (run.IsMalicious(proposal.Author))
        {
            Context.Publish(MessageBody.Ballot(run.Sign(id, key, true)).Pack());
            return;
        }

        switch (Context.Random(4))
        {
            case 0:
                break;
            case 1:
                var victim = run.KeyOf(proposal.Electors[Context.Random(proposal.Electors.Length)].Member);
                Context.Publish(MessageBody.Ballot(Forge(id, victim) with { Yes = false }).Pack());
                break;
            default:
                Context.Publish(MessageBody.Ballot(run.Sign(id, key, false)).Pack());
                break;
        }
    }

    private Asset GenerateAsset() =>
        ContentGenerator.Make(new Recipe((AssetDataType)(1 + Context.Random(5)), (ulong)Context.Random(int.MaxValue)));

    /// <summary>Returns an encoding of the asset that breaks a rule.</summary>
    private byte[] Spoil(Asset asset)
    {
        if (asset.Data.Value is Item item)
            return (asset with { Data = AssetData.Item(item with { Stats = new ItemStats(900, 0, 0, 0) }) }).ToArray();
        var bytes = asset.ToArray();
        return Context.Random(2) == 0 ? [.. bytes, 0] : bytes[..(bytes.Length / 2)];
    }

    /// <summary>It claims a high weight for its accomplices.</summary>
    private Proposal Propose(byte[] asset, List<EcdsaP256> electors) =>
        run.SignAsAuthor(
            new()
            {
                Asset = asset,
                Author = (Member)key.Peer,
                Time = Context.NowMs,
                Electors =
                [
                    .. electors
                        .Select(elector => elector.Peer)
                        .Order()
                        .Select(peer => new Elector((Member)peer, run.IsMalicious(peer) ? 100u : 1u)),
                ],
            },
            key
        );

    private Certificate Certify(Proposal proposal, Func<ContentId, EcdsaP256, Ballot> vote)
    {
        var bytes = proposal.ToArray();
        var id = ContentId.Of(bytes);
        return new Certificate
        {
            Proposal = bytes,
            Ballots = [.. proposal.Electors.Select(elector => vote(id, run.KeyOf(elector.Member)))],
        };
    }

    private void Show(Certificate certificate)
    {
        foreach (var peer in Context.Linked)
            Context.Send(peer, MessageBody.Certificate(certificate).Pack());
    }

    private Ballot Forge(ContentId proposal, EcdsaP256 voter) =>
        run.Sign(proposal, voter, true) with
        {
            Signature = new byte[EnvelopeCodec.SignatureBytes],
        };
}
