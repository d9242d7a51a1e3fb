using System.Collections.Immutable;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Wire;

namespace Egregore.Simulation.Sharing;

// Things that were let in long ago and that libraries have no room for: players look for them by id and by name, while
// others come and go.
public sealed partial class SharingRun
{
    private const int SeekMs = 10_000;
    private const int ElectorsMax = 24;

    private readonly Dictionary<ContentId, string> _old = [];
    private readonly List<Sought> _seeks = [];
    private readonly VirtualKey[] _electors;
    private ulong _newcomers;
    private long _seeksBeganUs;
    private long _goneBytes;

    /// <summary>One search: for a thing, or for any of a name.</summary>
    private sealed record Sought(SharingPlayer Player, ContentId Creation, string Name, long SinceUs)
    {
        public bool IsFound { get; set; }
    }

    /// <summary>Every library has held all old things at some time, and has forgotten most of them since.</summary>
    private void MakeOld()
    {
        if (_settings.Old == 0)
            return;
        var things = Enumerable.Range(0, _settings.Old).Select(i => Certify(i)).ToImmutableArray();
        var shelf = new Shelf { Things = things }.ToArray();
        foreach (var player in _honest)
            player.Part.Restore(shelf);
    }

    private KeptThing Certify(int number)
    {
        var creation = ContentGenerator.Make(
            new Recipe(ThingType.Item, SimulationRandom.Of(_settings.Seed, (ulong)number, 5))
        );
        var bytes = creation.ToArray();
        _old[ContentId.Of(bytes)] = ((Item)creation.Thing.Value).Name;
        var proposal = new Proposal
        {
            Creation = bytes,
            Author = (Member)_electors[0].Peer,
            Time = (Network.NowUs / 1_000) - 3_600_000 + number,
            Electors = [.. _electors.Select(elector => new Elector((Member)elector.Peer, 1))],
        }.ToArray();
        var id = ContentId.Of(proposal);
        return new KeptThing
        {
            Certificate = new Certificate
            {
                Proposal = proposal,
                Ballots = [.. _electors.Select(elector => MaliciousPlayer.Sign(id, elector, true))],
            }.ToArray(),
        };
    }

    /// <summary>Players look for things, and every so often one is replaced.</summary>
    private void SeekOld()
    {
        if (_settings.Seeks == 0)
            return;
        _seeksBeganUs = Network.NowUs;
        _goneBytes = -BytesOut;
        var ids = _old.Keys.ToArray();
        for (var i = 0; i < _settings.Seeks; i++)
        {
            if (_settings.ChurnMs > 0 && i * _settings.IntervalMs % _settings.ChurnMs < _settings.IntervalMs)
                Replace();
            var player = _honest[_random.Next(_honest.Length)];
            var id = ids[_random.Next(ids.Length)];
            while (player.Part.Has(id))
                id = ids[_random.Next(ids.Length)];
            _seeks.Add(new Sought(player, i % 2 == 0 ? id : default, _old[id], Network.NowUs));
            if (i % 2 == 0)
                player.Part.Seek(id);
            else
                player.Part.Seek(_old[id]);
            Network.Schedule(player.Peer);
            Advance(_settings.IntervalMs);
        }

        var seconds = (Network.NowUs - _seeksBeganUs) / 1e6;
        _result.BytesPerSecond = (_goneBytes + BytesOut) / seconds / _players.Length;
        Advance(SeekMs);
        _result.Seeks = _seeks.Count(seek => seek.Player.Peer.Alive);
        _result.Found = _seeks.Count(seek => seek.Player.Peer.Alive && seek.IsFound);
    }

    internal ContentOptions Options => new() { ThingsMax = _settings.Room };

    internal void Routed(int links)
    {
        _result.RoutedMessages++;
        _result.RoutedLinks += links;
    }

    private long BytesOut => _players.Sum(player => player.Peer.Node.Stats.BytesOut);

    private void Replace()
    {
        var place = _random.Next(_players.Length);
        var before = _players[place];
        _goneBytes += before.Peer.Node.Stats.BytesOut;
        VirtualNetwork.Remove(before.Peer, goodbye: _random.Chance(0.5));
        var key = new VirtualKey(_settings.Seed, (ulong)_players.Length + ++_newcomers);
        var player = before is MaliciousPlayer ? new MaliciousPlayer(this, key) : new SharingPlayer(this, key);
        _players[place] = player;
        _byId[key.Peer] = player;
        var among = before is MaliciousPlayer ? _malicious : _honest;
        among[Array.IndexOf(among, before)] = player;
        player.Begin(Network.Join(before.Peer.Index, player));
    }

    private bool TakeOld(SharingPlayer player, ContentId creation)
    {
        if (!_old.TryGetValue(creation, out var name))
            return false;
        foreach (var seek in _seeks)
        {
            if (seek.Player != player || seek.IsFound || !(seek.Creation == creation || seek.Creation == default))
                continue;
            if (seek.Creation == default && seek.Name != name)
                continue;
            seek.IsFound = true;
            _result.SeekMs.Add((Network.NowUs - seek.SinceUs) / 1_000f);
        }

        return true;
    }
}
