using System.Globalization;
using Egregore.Content;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Protocol;
using Egregore.Testing;

namespace Egregore.Tools.Scenarios.Sharing;

/// <summary>
/// Players who share assets and write to the shared state, on the production server core and client cores.
/// </summary>
public sealed partial class SharingRun
{
    private const string ModuleName = "content";
    private const int DrainMs = 15_000;
    private const int StepMs = 500;

    private readonly SharingSettings _settings;
    private readonly SharingResult _result = new();
    private readonly Dictionary<PeerId, Player> _byId = [];
    private readonly List<Player> _malicious = [];
    private readonly List<Player> _honest = [];
    private readonly Dictionary<ContentId, Spread> _assets = [];
    private readonly Dictionary<string, Spread> _writes = [];

    private SharingRun(SharingSettings settings, CancellationToken cancel)
    {
        _settings = settings;
        var network = new SimulationSettings
        {
            Seed = settings.Seed,
            Peers = settings.Peers,
            LatencyMinMs = settings.LatencyMinMs,
            LatencyMaxMs = settings.LatencyMaxMs,
            JitterMs = Math.Min(4, settings.LatencyMaxMs - settings.LatencyMinMs),
            Loss = settings.Loss,
            AreaBlocks = (int)(20 * Math.Sqrt(settings.Peers)),
        };
        Swarm = new Swarm(
            network,
            () => new Plain { Settings = network, Features = [new ContentModule { HasClient = false }] },
            cancel
        );
        for (var i = 0; i < settings.Peers; i++)
        {
            Join(Swarm.IsAmong(i, settings.Malicious));
            Swarm.WaitForNextJoin();
        }

        Swarm.Advance(settings.WarmupMs - 2_000);
    }

    internal Swarm Swarm { get; }

    /// <summary>Runs the simulation.</summary>
    public static SharingResult Run(SharingSettings settings, CancellationToken cancel = default)
    {
        var run = new SharingRun(settings, cancel);
        run.CreateOldAssets();
        for (var i = 0; i < settings.Assets; i++)
        {
            run.Share((ulong)i);
            run.Write(i);
            run.Attack();
            run.Swarm.Advance(settings.IntervalMs);
        }

        for (var ms = 0; ms < DrainMs && (ms < 2 * StepMs || !run.IsEverywhere); ms += StepMs)
            run.Swarm.Advance(StepMs);
        run.HoldContest();
        var evicted = run.Finish();
        run.SeekOld();
        run._result.Roles.AddRange(run._honest.Select(run.RoleOf));
        run.SeekMissed(evicted);
        run._result.Failures.AddRange(run.Swarm.Failures);
        return run._result;
    }

    internal bool IsMalicious(PeerId player) => _byId[player].Part is MaliciousPlayer;

    internal EcdsaP256 KeyOf(PeerId player) => _byId[player].Key;

    /// <summary>Picks distinct honest or malicious players at random.</summary>
    internal List<EcdsaP256> Draw(int count, bool malicious)
    {
        var from = malicious ? _malicious : _honest;
        var first = Swarm.Next(from.Count);
        return [.. Enumerable.Range(first, Math.Min(count, from.Count)).Select(i => from[i % from.Count].Key)];
    }

    internal Ballot Sign(ContentId proposal, EcdsaP256 voter, bool yes) =>
        new()
        {
            Proposal = proposal.ToArray(),
            Yes = yes,
            Reason = yes ? "" : "We do not like it.",
            PublicKey = voter.PublicKey,
            Signature = Swarm.World.Signatures.Sign(
                voter,
                [.. "egregore/ballot/1"u8, .. proposal.ToArray(), yes ? (byte)1 : (byte)0]
            ),
        };

    internal Proposal SignAsAuthor(Proposal proposal, EcdsaP256 author) =>
        proposal with
        {
            Author = (Member)author.Peer,
            PublicKey = author.PublicKey,
            Signature = Swarm.World.Signatures.Sign(author, Signed.Asset(ContentId.Of(proposal.Asset.Span))),
        };

    private bool IsEverywhere => _assets.Values.Concat(_writes.Values).All(HasArrived);

    private bool HasArrived(Spread spread) =>
        (spread.Kind is { } kind ? FollowersOf(kind) : _honest).TrueForAll(spread.HasReached);

    private void Join(bool isMalicious)
    {
        var test = Swarm.Join();
        var options = isMalicious ? null : NextOptions();
        var player = _byId[test.Id] = new Player(
            test,
            isMalicious ? new MaliciousPlayer(this, test.Client.Key) : new ContentClient(options),
            options
        );
        Swarm.World.Call(ContentModule.Calls.SetVoterWeight(test.Id, 1));
        test.ClientCore.Modules.Add(ModuleName, player.Part);
        (isMalicious ? _malicious : _honest).Add(player);
        if (_settings.Seeks > 0)
            test.Client.Arriving = (_, message) => CountHops(test, message);
        if (isMalicious)
            return;
        player.Content.Accepted += asset => OnAccepted(player, ContentId.Of(asset.ToArray()));
        Plain.SharedOf(test).Changed += key => _writes[key].Reach(test.Id, Swarm.NowMs);
    }

    private void OnAccepted(Player player, ContentId id)
    {
        if (_assets.TryGetValue(id, out var asset))
            asset.Reach(player.Test.Id, Swarm.NowMs);
        else if (!TryCompleteSeeks(player, id))
            _result.InvalidAccepted++;
    }

    private void Share(ulong number)
    {
        var kind = KindAt((int)number);
        var author = Swarm.Pick(FollowersOf(kind) is [_, ..] followers ? followers : _honest);
        var recipe = new Recipe(kind.Type, SimulationRandom.Of(_settings.Seed, number, 3));
        var asset = ContentGenerator.Make(recipe).ToArray();
        _assets.Add(ContentId.Of(asset), new Spread(Swarm.NowMs) { Kind = kind });
        var problem = author.Content.Share(asset);
        Swarm.Require(problem is null, $"{author.Test.Name} could not share: {problem}");
    }

    private void Write(int number)
    {
        var writer = Swarm.Pick(_honest).Test;
        var key = number.ToString(CultureInfo.InvariantCulture);
        _writes.Add(key, new Spread(Swarm.NowMs));
        Swarm.Require(Plain.SharedOf(writer).Set(key, writer.Name), $"{writer.Name} could not write");
    }

    private void Attack()
    {
        if (_malicious.Count == 0)
            return;
        ((MaliciousPlayer)Swarm.Pick(_malicious).Part).Attack();
        _result.Attacks++;
    }

    /// <returns>The assets that some players have missed, and that full libraries have evicted.</returns>
    private List<Missed> Finish()
    {
        _result.Assets = _assets.Count;
        List<Missed> evicted = [];
        foreach (var (id, asset) in _assets.Where(one => !HasArrived(one.Value)))
        {
            var (reached, holders) = (asset.TimesMs.Count, _honest.Count(player => player.Content.Has(id)));
            // Synchronisation repairs a missed asset only from a library that has it. The author's always does.
            if (holders == 1 && reached > 1)
                evicted.Add(new(id, FollowersOf(asset.Kind!).FindAll(player => !asset.HasReached(player))));
            else
                Block($"an asset has reached only {reached} players; {holders} have kept it");
        }

        _result.ConsensusMs.AddRange(_assets.Values.SelectMany(asset => asset.TimesMs));
        foreach (var write in _writes.Values)
        {
            // Skip the writer, who has the value immediately.
            _result.StateMs.AddRange(write.TimesMs.Skip(1));
            _result.StateAllMs.Add(write.TimesMs.LastOrDefault());
        }

        return evicted;
    }

    /// <summary>An asset that libraries have no room for is in the hash table, where a search must find it.</summary>
    private void SeekMissed(List<Missed> evicted)
    {
        foreach (var (id, players) in evicted)
        {
            players.RemoveAll(player => !_honest.Contains(player));
            players.ForEach(player => player.Content.Search(id));
            for (var ms = 0; ms < SeekMs && !players.TrueForAll(_assets[id].HasReached); ms += StepMs)
                Swarm.Advance(StepMs);
            if (players.Count(player => !_assets[id].HasReached(player)) is var lacking and > 0)
                Block($"{players.Count} players have missed an evicted asset, and {lacking} of them cannot find it");
        }
    }

    private void Block(string failure)
    {
        _result.ValidBlocked++;
        _result.Failures.Add(failure);
    }

    private sealed record Missed(ContentId Asset, List<Player> Players);

    private sealed record Player(TestPlayer Test, ClientModule Part, ContentOptions? Options)
    {
        public EcdsaP256 Key => Test.Client.Key;

        public ContentClient Content => (ContentClient)Part;

        public bool Follows(ContentKind kind) => Options!.Kinds.IsEmpty || Options.Kinds.Contains(kind.Kind);
    }

    /// <summary>Records when an asset or a write reached each honest player.</summary>
    private sealed class Spread(double sinceMs)
    {
        private readonly HashSet<PeerId> _reached = [];

        public List<float> TimesMs { get; } = [];

        /// <summary>The asset's kind; null for a write to the shared state.</summary>
        public ContentKind? Kind { get; init; }

        public bool HasReached(Player player) => _reached.Contains(player.Test.Id);

        public void Reach(PeerId player, double nowMs)
        {
            if (_reached.Add(player))
                TimesMs.Add((float)(nowMs - sinceMs));
        }
    }
}
