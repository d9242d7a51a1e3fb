using System.Collections.Immutable;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios.Sharing;

// Old assets that libraries have evicted: players search for them by id and by name, while
// others come and go.
public sealed partial class SharingRun
{
    private const int SeekMs = 10_000;
    private const int ElectorsMax = 24;

    private readonly Dictionary<ContentId, (string Name, ContentKind Kind)> _old = [];
    private readonly List<Sought> _seeks = [];

    /// <summary>One search, for a specific asset or for any asset with a given name.</summary>
    private sealed record Sought(Player Player, ContentId Asset, string Name, double SinceMs)
    {
        public bool IsFound { get; set; }
    }

    /// <summary>Every library has held all old assets at some time, and has evicted most of them since.</summary>
    private void CreateOldAssets()
    {
        if (_settings.Old == 0)
            return;
        var electors = _honest.Take(ElectorsMax).Select(player => player.Key).OrderBy(key => key.Peer).ToArray();
        var assets = Enumerable.Range(0, _settings.Old).Select(i => Certify(i, electors)).ToImmutableArray();
        var saved = new SavedState { Assets = assets }.ToArray();
        foreach (var player in _honest)
            player.Test.ClientCore.Modules.Restore(ModuleName, saved, player.Test.Client.NowMs);
    }

    private SavedAsset Certify(int number, EcdsaP256[] electors)
    {
        var asset = ContentGenerator.Make(
            new Recipe(KindAt(number).Type, SimulationRandom.Of(_settings.Seed, (ulong)number, 5))
        );
        var bytes = asset.ToArray();
        _old[ContentId.Of(bytes)] = (ContentTexts.NameOf(asset), KindAt(number));
        var certificate = Certify(bytes, Swarm.World.NowMs - 3_600_000 + number, electors);
        return new SavedAsset { Certificate = certificate.ToArray() };
    }

    private Certificate Certify(byte[] bytes, long timeMs, EcdsaP256[] electors)
    {
        var proposal = new Proposal
        {
            Asset = bytes,
            Author = default,
            Time = timeMs,
            Electors = [.. electors.Select(elector => new Elector((Member)elector.Peer, 1))],
        };
        var signed = SignAsAuthor(proposal, electors[0]).ToArray();
        var id = ContentId.Of(signed);
        return new Certificate
        {
            Proposal = signed,
            Ballots = [.. electors.Select(elector => Sign(id, elector, true))],
        };
    }

    /// <summary>Players search for assets, while a player is replaced at regular intervals.</summary>
    private void SeekOld()
    {
        if (_settings.Seeks == 0)
            return;
        var (beganMs, bytesBefore) = (Swarm.NowMs, Swarm.BytesOut);
        for (var i = 0; i < _settings.Seeks; i++)
        {
            if (_settings.ChurnMs > 0 && i * _settings.IntervalMs % _settings.ChurnMs < _settings.IntervalMs)
                Replace();
            var player = Swarm.Pick(_honest);
            var missing = _old.Keys.Where(one => !player.Content.Has(one)).ToList();
            var id = Swarm.Pick(missing.FindAll(one => player.Follows(_old[one].Kind)) is [_, ..] own ? own : missing);
            _seeks.Add(new Sought(player, i % 2 == 0 ? id : default, _old[id].Name, Swarm.NowMs));
            if (i % 2 == 0)
                player.Content.Search(id);
            else
                player.Content.Search(_old[id].Name);
            Swarm.Advance(_settings.IntervalMs);
        }

        _result.BytesPerSecond = (Swarm.BytesOut - bytesBefore) * 1_000 / (Swarm.NowMs - beganMs) / _settings.Peers;
        Swarm.Advance(SeekMs);
        _result.Seeks = _seeks.Count(seek => _honest.Contains(seek.Player));
        _result.Found = _seeks.Count(seek => _honest.Contains(seek.Player) && seek.IsFound);
    }

    private void CountHops(TestPlayer player, byte[] message)
    {
        if (
            EnvelopeCodec.TryRead(message, out var envelope) != VerifyError.None
            || envelope.Header is not { Kind: Kind.ContentShare, Ttl: > 0 }
            || envelope.Target != player.Id
        )
        {
            return;
        }

        _result.RoutedMessages++;
        _result.RoutedLinks += Client.Core.Mesh.MeshNode.RouteHopsMax - envelope.Header.Ttl + 1;
    }

    private void Replace()
    {
        var player = _byId[Swarm.Pick(Swarm.Players).Id];
        Swarm.Leave(player.Test, goodbye: Swarm.Chance(0.5));
        _honest.Remove(player);
        Join(isMalicious: _malicious.Remove(player));
    }

    private bool TryCompleteSeeks(Player player, ContentId asset)
    {
        if (!_old.TryGetValue(asset, out var old))
            return false;
        foreach (var seek in _seeks)
        {
            if (seek.Player != player || seek.IsFound || !(seek.Asset == asset || seek.Asset == default))
                continue;
            if (seek.Asset == default && seek.Name != old.Name)
                continue;
            seek.IsFound = true;
            _result.SeekMs.Add((float)(Swarm.NowMs - seek.SinceMs));
        }

        return true;
    }
}
