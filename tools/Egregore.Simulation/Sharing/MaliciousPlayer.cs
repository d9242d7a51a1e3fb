using System.Collections.Immutable;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Simulation.Sharing;

/// <summary>
/// Works with all others of its kind against the honest: says no to what is valid, or nothing, and yes to what is not.
/// It writes its messages by hand, since a <see cref="ContentClient"/> would not send them.
/// </summary>
internal sealed class MaliciousPlayer(SharingRun run, VirtualKey key) : SharingPlayer(run, key)
{
    private const int ElectorsMax = 24;
    private const int CertifyUs = 400_000;

    protected override void Start() { }

    protected override bool Hear(PeerId from, ReadOnlySpan<byte> message, bool isDirect)
    {
        if (
            !isDirect
            && Letter.TryRead(message, out var letter) == VerifyError.None
            && letter!.Word.Value is Proposal proposal
            && proposal.Electors.Any(elector => elector.Member == Self)
        )
        {
            Vote(proposal);
        }

        return true;
    }

    /// <summary>
    /// Whoever asks it for a thing hears nothing, or gets a proof that is none, and leads to nowhere.
    /// </summary>
    protected override void HearRouted(PeerId from, ReadOnlySpan<byte> message)
    {
        if (
            Random(2) == 0
            || Letter.TryRead(message, out var letter) != VerifyError.None
            || letter!.Word.Value is not Seek seek
        )
        {
            return;
        }

        var found = new Found
        {
            Number = seek.Number,
            Certificates = [Certify(Propose(MakeThing().ToArray(), Run.Draw(ElectorsMax, malicious: false)), Forge)],
            Leads =
            [
                .. Enumerable
                    .Range(0, 8)
                    .Select(_ => new Lead
                    {
                        Creation = ContentId.Of(BitConverter.GetBytes(Random(int.MaxValue))).ToArray(),
                        Words = seek.Words,
                    }),
            ],
        };
        Route(from, Pack(Word.Found(found)));
    }

    /// <summary>Proposes something invalid to its friends, or shows others a proof that is none.</summary>
    public void Attack()
    {
        if (Random(3) == 0)
        {
            // Valid, but nobody was asked: the ballots are forged.
            var thing = MakeThing().ToArray();
            Show(Certify(Propose(thing, Run.Draw(ElectorsMax, malicious: false)), Forge));
            return;
        }

        var electors = Run.Draw(Random(2) == 0 ? ElectorsMax : ElectorsMax / 2, malicious: true);
        if (electors.Count < ElectorsMax)
            electors.AddRange(Run.Draw(ElectorsMax - electors.Count, malicious: false));
        var proposal = Propose(Spoil(MakeThing()), electors);
        Publish(Pack(Word.Proposal(proposal)));
        Run.Network.Later(Peer, CertifyUs, () =>
            Show(
                Certify(proposal, (id, voter) => Run.IsMalicious(voter.Peer) ? Sign(id, voter, true) : Forge(id, voter))
            )
        );
    }

    private void Vote(Proposal proposal)
    {
        var id = ContentId.Of(proposal.ToArray());
        if (Run.IsMalicious(proposal.Author))
        {
            Publish(Pack(Word.Ballot(Sign(id, Key, true))));
            return;
        }

        switch (Random(4))
        {
            case 0:
                break;
            case 1:
                var victim = Run.KeyOf(proposal.Electors[Random(proposal.Electors.Length)].Member);
                Publish(Pack(Word.Ballot(Forge(id, victim) with { Yes = false })));
                break;
            default:
                Publish(Pack(Word.Ballot(Sign(id, Key, false))));
                break;
        }
    }

    private Creation MakeThing() =>
        ContentGenerator.Make(new Recipe((ThingType)(1 + Random(5)), (ulong)Random(int.MaxValue)));

    /// <summary>Bytes that break a rule.</summary>
    private byte[] Spoil(Creation creation)
    {
        if (creation.Thing.Value is Item item)
            return (creation with { Thing = Thing.Item(item with { Stats = new ItemStats(900, 0, 0, 0) }) }).ToArray();
        var bytes = creation.ToArray();
        return Random(2) == 0 ? [.. bytes, 0] : bytes[..(bytes.Length / 2)];
    }

    /// <summary>Its friends' word weighs more than that of others, as it says.</summary>
    private Proposal Propose(byte[] creation, List<VirtualKey> electors) =>
        new()
        {
            Creation = creation,
            Author = (Member)Self,
            Time = NowMs,
            Electors =
            [
                .. electors
                    .Select(elector => elector.Peer)
                    .Order()
                    .Select(peer => new Elector((Member)peer, Run.IsMalicious(peer) ? 100u : 1u)),
            ],
        };

    private Certificate Certify(Proposal proposal, Func<ContentId, VirtualKey, Ballot> vote)
    {
        var bytes = proposal.ToArray();
        var id = ContentId.Of(bytes);
        return new Certificate
        {
            Proposal = bytes,
            Ballots = [.. proposal.Electors.Select(elector => vote(id, Run.KeyOf(elector.Member)))],
        };
    }

    private void Show(Certificate certificate)
    {
        foreach (var peer in Linked)
            Send(peer, Pack(Word.Certificate(certificate)));
    }

    internal static Ballot Sign(ContentId proposal, VirtualKey voter, bool yes) =>
        new()
        {
            Proposal = proposal.ToArray(),
            Yes = yes,
            Reason = yes ? "" : "We do not like it.",
            PublicKey = voter.PublicKey,
            Signature = voter.Sign([.. "egregore/ballot/1"u8, .. proposal.ToArray(), yes ? (byte)1 : (byte)0]),
        };

    private static Ballot Forge(ContentId proposal, VirtualKey voter) =>
        Sign(proposal, voter, true) with
        {
            Signature = new byte[EnvelopeCodec.SignatureBytes],
        };

    private static byte[] Pack(Word word) => new Letter { Word = word }.ToArray();
}
