using System.Collections.Immutable;
using Egregore.Content.Sharing;
using Egregore.Protocol;

namespace Egregore.Content.Tests.Sharing;

/// <summary>Thirty players who have made more than their libraries have room for.</summary>
public sealed class HashTableTests
{
    private static readonly ContentOptions Small = new() { LibraryMax = 4 };

    private readonly TestMesh _mesh = new();
    private readonly ContentId[] _ids;
    private readonly ContentId _id;
    private readonly string _name;
    private readonly TestPeer _late;

    public HashTableTests()
    {
        var peers = Enumerable.Range(0, 30).Select(_ => new TestPeer(_mesh, "One", Small)).ToArray();
        foreach (var peer in peers)
        {
            _mesh.Peers.Add(peer);
            peer.Client.Start(peer);
            _mesh.Establish(peer.Self, 1);
        }

        _mesh.Run(2_000);
        var assets = Enumerable
            .Range(0, 8)
            .Select(i => ContentGenerator.Make(new Recipe(AssetDataType.Item, (ulong)i)))
            .ToArray();
        foreach (var asset in assets)
        {
            Assert.Null(peers[0].Client.Share(asset.ToArray()));
            _mesh.Run(300);
        }

        _ids = [.. assets.Select(asset => ContentId.Of(asset.ToArray()))];
        _id = _ids[0];
        _name = ((Item)assets[0].Data.Value).Name;
        Assert.All(peers, peer => Assert.Equal((4, false), (peer.Client.Count, peer.Client.Has(_id))));
        _late = _mesh.Add("Late", Small);
        _mesh.Run(2_000);
        Assert.False(_late.Client.Has(_id));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void An_evicted_asset_is_found_by_the_words_that_a_player_types()
    {
        Assert.Empty(Browse());
        _mesh.Run(3_000);
        Assert.Equal(_id, ContentId.Read(Assert.Single(Browse()).Id.Span));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Fresh_ids_near_an_asset_do_not_hide_it()
    {
        var beacon = MessageBody.Beacon(new Beacon { Breadth = 255 }).Pack();
        for (ulong i = 0; i < 200; i++)
            _late.Client.Receive(new PeerId(_id.A ^ i, i), beacon, isDirect: false);
        _late.Client.Search(_id);
        _mesh.Run(6_000);
        Assert.True(_late.Client.Has(_id));
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void A_super_peer_fetches_its_share_and_is_asked_first()
    {
        var big = _mesh.Add("Big", Small with { Breadth = 16 });
        // It fetches its share from one peer at a time.
        for (var i = 0; i < 12; i++)
        {
            _mesh.Run(1_000);
            _mesh.Skip(29_000);
        }

        _mesh.Run(1_000);
        var lookups = 0;
        big.ForgeLookup = lookup =>
        {
            lookups += lookup.AssetId.IsEmpty ? 0 : 1;
            return new LookupResult { Number = lookup.Number };
        };
        foreach (var peer in _mesh.Peers.Where(peer => peer != big))
            peer.Client.Search(_id);
        // Some peers store the asset themselves, and need no lookup.
        var searchers = _mesh.Peers.Count(peer => peer != big && !peer.Client.Has(_id));
        _mesh.Run(250);
        Assert.InRange(searchers, 5, 30);
        Assert.Equal(searchers, lookups);
        foreach (var id in _ids)
        {
            big.Client.Search(id);
            Assert.True(big.Client.Has(id));
        }
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Wrong_answers_cost_time_and_nothing_else()
    {
        var forged = _late
            .Received.Select(body => body.Value)
            .OfType<Certificate>()
            .Select(right =>
                right with
                {
                    Ballots = [.. right.Ballots.Select(one => one with { Signature = new byte[64] })],
                }
            )
            .First();
        foreach (var liar in _mesh.Peers.Where((peer, i) => i % 3 == 0 && peer != _late))
        {
            liar.ForgeLookup = lookup => new LookupResult
            {
                Number = lookup.Number,
                Certificates = [forged],
                Index =
                [
                    .. Enumerable
                        .Range(0, 32)
                        .Select(i => new IndexEntry { AssetId = new byte[32], Words = lookup.Words }),
                ],
            };
        }

        _late.Client.Search(_name);
        _mesh.Run(6_000);
        Assert.True(_late.Client.Has(_id));
        Assert.Equal(Small.LibraryMax, _late.Client.Count);

        // Nobody asked for this one.
        var unasked = new ContentMessage
        {
            Body = MessageBody.LookupResult(new LookupResult { Number = 5, Certificates = [forged] }),
        };
        _late.Client.ReceiveRouted(_mesh.Peers[0].Self, unasked.ToArray());
        _mesh.Run(100);
        Assert.Equal(Small.LibraryMax, _late.Client.Count);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public void Established_players_who_pose_as_super_peers_do_not_hide_an_asset()
    {
        for (ulong i = 0; i < 40; i++)
        {
            var liar = new PeerId(~_id.A ^ i, i);
            _mesh.Establish(liar, 1);
            _late.Client.Receive(liar, MessageBody.Beacon(new Beacon { Breadth = 16 }).Pack(), isDirect: false);
        }
        _mesh.Run(2_000);
        _late.Client.Search(_id);
        _mesh.Run(6_000);
        Assert.True(_late.Client.Has(_id));
    }

    private ImmutableArray<AssetInfo> Browse() =>
        _late.AskStudio(Request.Browse(new() { Text = _name, Count = 100 })).Assets;
}
