using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Thirty players who have made more than their libraries have room for.</summary>
public sealed class SeekTests
{
    private static readonly ContentOptions Small = new() { ThingsMax = 4, ProposalsPerMinute = 60 };

    private readonly Town _town = new();
    private readonly ContentId[] _ids;
    private readonly ContentId _id;
    private readonly string _name;
    private readonly Villager _late;

    public SeekTests()
    {
        var villagers = Enumerable.Range(0, 30).Select(_ => new Villager(_town, "One", Small)).ToArray();
        foreach (var villager in villagers)
        {
            _town.Villagers.Add(villager);
            villager.Part.Start(villager);
            _town.Establish(villager.Self, 1);
        }

        _town.Run(2_000);
        var things = Enumerable
            .Range(0, 8)
            .Select(i => ContentGenerator.Make(new Recipe(ThingType.Item, (ulong)i)))
            .ToArray();
        foreach (var thing in things)
        {
            Assert.Null(villagers[0].Part.Share(thing.ToArray()));
            _town.Run(300);
        }

        _ids = [.. things.Select(thing => ContentId.Of(thing.ToArray()))];
        _id = _ids[0];
        _name = ((Item)things[0].Thing.Value).Name;
        Assert.All(villagers, villager => Assert.Equal((4, false), (villager.Part.Count, villager.Part.Has(_id))));
        _late = _town.Add("Late", Small);
        _town.Run(2_000);
        Assert.False(_late.Part.Has(_id));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void What_no_library_has_room_for_is_found_by_what_the_player_types()
    {
        Assert.Empty(Browse());
        _town.Run(3_000);
        Assert.Equal(_id, ContentId.Read(Assert.Single(Browse()).Id.Span));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Who_makes_keys_near_a_thing_does_not_hide_it()
    {
        var greeting = new Letter { Word = Word.Summary(new Summary { Breadth = 255 }) }.ToArray();
        for (ulong i = 0; i < 200; i++)
            _late.Part.Receive(new PeerId(_id.A ^ i, i), greeting, isDirect: false);
        _late.Part.Seek(_id);
        _town.Run(6_000);
        Assert.True(_late.Part.Has(_id));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void A_machine_with_much_room_keeps_all_for_the_others_after_a_while_and_is_asked_first()
    {
        var big = _town.Add("Big", Small with { KeptMax = 16_000 });
        _town.Skip(600_000);
        // It asks one after the other for what it should keep.
        for (var i = 0; i < 12; i++)
        {
            _town.Run(1_000);
            _town.Skip(29_000);
        }

        _town.Run(1_000);
        var asked = 0;
        big.Lie = seek =>
        {
            asked += seek.Creation.IsEmpty ? 0 : 1;
            return new Found { Number = seek.Number };
        };
        foreach (var villager in _town.Villagers.Where(villager => villager != big))
            villager.Part.Seek(_id);
        // Some keep it themselves.
        var seekers = _town.Villagers.Count(villager => villager != big && !villager.Part.Has(_id));
        _town.Run(250);
        Assert.InRange(seekers, 5, 30);
        Assert.Equal(seekers, asked);
        foreach (var id in _ids)
        {
            big.Part.Seek(id);
            Assert.True(big.Part.Has(id));
        }
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Wrong_answers_cost_time_and_nothing_else()
    {
        var forged = _late
            .Letters.Select(word => word.Value)
            .OfType<Certificate>()
            .Select(right =>
                right with
                {
                    Ballots = [.. right.Ballots.Select(one => one with { Signature = new byte[64] })],
                }
            )
            .First();
        foreach (var liar in _town.Villagers.Where((villager, i) => i % 3 == 0 && villager != _late))
        {
            liar.Lie = seek => new Found
            {
                Number = seek.Number,
                Certificates = [forged],
                Leads =
                [
                    .. Enumerable.Range(0, 32).Select(i => new Lead { Creation = new byte[32], Words = seek.Words }),
                ],
            };
        }

        _late.Part.Seek(_name);
        _town.Run(6_000);
        Assert.True(_late.Part.Has(_id));
        Assert.Equal(Small.ThingsMax, _late.Part.Count);

        // Nobody asked for this one.
        var unasked = new Letter { Word = Word.Found(new Found { Number = 5, Certificates = [forged] }) };
        _late.Part.ReceiveRouted(_town.Villagers[0].Self, unasked.ToArray());
        _town.Run(100);
        Assert.Equal(Small.ThingsMax, _late.Part.Count);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Established_players_who_pose_as_super_peers_do_not_hide_a_thing()
    {
        for (ulong i = 0; i < 40; i++)
        {
            var liar = new PeerId(~_id.A ^ i, i);
            _town.Establish(liar, 1);
            _late.Part.Receive(liar, Word.Summary(new Summary { Breadth = 16 }).Pack(), isDirect: false);
        }
        _town.Run(2_000);
        _late.Part.Seek(_id);
        _town.Run(6_000);
        Assert.True(_late.Part.Has(_id));
    }

    private ImmutableArray<Listed> Browse()
    {
        var request = Request.Browse(new Browse { Text = _name, Count = 100 });
        var answer = _late.Part.HandleRequest(new Question { Request = request }.ToArray());
        Assert.Equal(VerifyError.None, Answer.TryRead(answer, out var read));
        return read!.Listed;
    }
}
