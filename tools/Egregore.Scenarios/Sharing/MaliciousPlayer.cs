using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Wire;

namespace Egregore.Scenarios.Sharing;

/// <summary>
/// Works with all others of its kind against the honest: says no to what is valid, or nothing, and yes to what is not.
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
            && Letter.TryRead(message, out var letter) == VerifyError.None
            && letter!.Word.Value is Proposal proposal
            && proposal.Electors.Any(elector => elector.Member == key.Peer)
        )
        {
            Vote(proposal);
        }

        return true;
    }

    /// <summary>A peer that requests an asset gets no answer, or an invalid proof and useless leads.</summary>
    public override void ReceiveRouted(PeerId from, ReadOnlySpan<byte> message)
    {
        if (
            Host.Random(2) == 0
            || Letter.TryRead(message, out var letter) != VerifyError.None
            || letter!.Word.Value is not Seek seek
        )
        {
            return;
        }

        var found = new Found
        {
            Number = seek.Number,
            Certificates = [Certify(Propose(MakeThing().ToArray(), run.Draw(ElectorsMax, malicious: false)), Forge)],
            Leads =
            [
                .. Enumerable
                    .Range(0, 8)
                    .Select(_ => new Lead
                    {
                        Creation = ContentId.Of(BitConverter.GetBytes(Host.Random(int.MaxValue))).ToArray(),
                        Words = seek.Words,
                    }),
            ],
        };
        Host.Route(from, Pack(Word.Found(found)));
    }

    /// <summary>Proposes something invalid to its friends, or shows others a proof that is none.</summary>
    public void Attack()
    {
        if (Host.Random(3) == 0)
        {
            // Valid, but nobody was asked: the ballots are forged.
            var thing = MakeThing().ToArray();
            Show(Certify(Propose(thing, run.Draw(ElectorsMax, malicious: false)), Forge));
            return;
        }

        var electors = run.Draw(Host.Random(2) == 0 ? ElectorsMax : ElectorsMax / 2, malicious: true);
        if (electors.Count < ElectorsMax)
            electors.AddRange(run.Draw(ElectorsMax - electors.Count, malicious: false));
        var proposal = Propose(Spoil(MakeThing()), electors);
        Host.Publish(Pack(Word.Proposal(proposal)));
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
            Host.Publish(Pack(Word.Ballot(run.Sign(id, key, true))));
            return;
        }

        switch (Host.Random(4))
        {
            case 0:
                break;
            case 1:
                var victim = run.KeyOf(proposal.Electors[Host.Random(proposal.Electors.Length)].Member);
                Host.Publish(Pack(Word.Ballot(Forge(id, victim) with { Yes = false })));
                break;
            default:
                Host.Publish(Pack(Word.Ballot(run.Sign(id, key, false))));
                break;
        }
    }

    private Creation MakeThing() =>
        ContentGenerator.Make(new Recipe((ThingType)(1 + Host.Random(5)), (ulong)Host.Random(int.MaxValue)));

    /// <summary>Bytes that break a rule.</summary>
    private byte[] Spoil(Creation creation)
    {
        if (creation.Thing.Value is Item item)
            return (creation with { Thing = Thing.Item(item with { Stats = new ItemStats(900, 0, 0, 0) }) }).ToArray();
        var bytes = creation.ToArray();
        return Host.Random(2) == 0 ? [.. bytes, 0] : bytes[..(bytes.Length / 2)];
    }

    /// <summary>Its friends' word weighs more than that of others, as it says.</summary>
    private Proposal Propose(byte[] creation, List<EcdsaP256> electors) =>
        run.SignAsAuthor(
            new()
            {
                Creation = creation,
                Author = (Member)key.Peer,
                Time = Host.NowMs,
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
        foreach (var peer in Host.Linked)
            Host.Send(peer, Pack(Word.Certificate(certificate)));
    }

    private Ballot Forge(ContentId proposal, EcdsaP256 voter) =>
        run.Sign(proposal, voter, true) with
        {
            Signature = new byte[EnvelopeCodec.SignatureBytes],
        };

    private static byte[] Pack(Word word) => new Letter { Word = word }.ToArray();
}
