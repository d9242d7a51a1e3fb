using Egregore.Content;
using Egregore.Content.Contests;
using Egregore.Content.Sharing;
using Egregore.Modules;
using Egregore.Protocol;

namespace Egregore.Tools.Scenarios.Sharing;

// A contest among the established players, and an attacker with many fresh keys.
public sealed partial class SharingRun
{
    private const int EntrySeconds = 10;
    private const int VoteSeconds = 600;
    private const int SettleMs = 10_000;

    // Each judge sees an entry twice.
    private const int Judges = 15;

    // A judge perceives an entry's quality, 0 to 1,000, with a uniform error of up to plus or minus this much.
    private const int Noise = 300;

    private void HoldContest()
    {
        if (_settings.Entries == 0)
            return;
        var host = _honest[0].Content.Node.Contests;
        Require(
            host.Start(
                new StartContest
                {
                    Theme = "Swords",
                    Kind = "item",
                    EntrySeconds = EntrySeconds,
                    VoteSeconds = VoteSeconds,
                }
            )
        );
        Watch(EntrySeconds * 500);
        var contest = host.Book.Contests[0];
        var (key, quality) = (contest.Announced.Key, new Dictionary<PeerId, int>());
        foreach (var (i, entrant) in _honest.Take(_settings.Entries).Index())
        {
            quality[entrant.Test.Id] = i;
            Require(entrant.Content.Node.Contests.Enter(new EnterContest { Contest = key, Asset = GenerateItem(i) }));
        }

        Watch(EntrySeconds * 600);
        Judge(contest, entry => 1_000 * quality[entry.Author] / _settings.Entries);
        var ranking = Ranking(host);
        var count = ranking.Length;
        var errors = ranking.Select((entry, rank) => quality[entry.Author] + rank - (count - 1));
        _result.Correlation = 1 - (6.0 * errors.Sum(error => error * error) / (count * ((count * count) - 1)));
        AttackWithFreshKeys(key, new Preference(ranking[^1].Key, ranking[0].Key));
        _result.WinnersChanged = _honest.Count(player =>
            Ranking(player.Content.Node.Contests)[0].Key != ranking[0].Key
        );

        SignedRecord[] Ranking(ContestClient of) =>
            [.. of.Book.Find(key)!.Rank(of.Book.Voters).Select(one => one.Entry)];
    }

    private void Judge(Contest contest, Func<SignedRecord, int> qualityOf)
    {
        for (var round = 0; round < _settings.Entries; round++)
        {
            foreach (var judge in _honest.TakeLast(Judges))
            {
                var pair = contest.PairsFor(judge.Test.Id).ElementAtOrDefault(round) ?? [];
                if (
                    pair.OrderBy(one => qualityOf(one) + Swarm.Next(2 * Noise)).ToArray() is not [var worse, var better]
                )
                {
                    continue;
                }
                var vote = new VoteInContest
                {
                    Contest = contest.Announced.Key,
                    Winner = better.Key,
                    Loser = worse.Key,
                };
                Require(judge.Content.Node.Contests.Vote(vote));
            }
            Watch(1_000);
        }
        Watch(SettleMs);
    }

    /// <summary>Any asset that these keys get into a library counts as invalid, although it breaks no rule.</summary>
    private void AttackWithFreshKeys(ulong contest, Preference vote)
    {
        if (_settings.Fresh == 0)
            return;
        var courier = new Courier();
        Swarm.Join().ClientCore.Modules.Add(ModuleName, courier);
        Watch(SettleMs);
        var fresh = Enumerable.Range(0, _settings.Fresh).Select(_ => EcdsaP256.Create());
        foreach (var (i, keys) in fresh.Chunk(ElectorsMax).Index())
        {
            var sheet = new ContestRecord
            {
                Contest = contest,
                Time = Swarm.World.NowMs,
                Part = ContestPart.VoteSheet(new VoteSheet { Votes = [vote] }),
            };
            var records = keys.Select(key =>
                sheet with
                {
                    PublicKey = key.PublicKey,
                    Signature = key.Sign(Signed.Bytes(sheet with { PublicKey = key.PublicKey })),
                }
            );
            Swarm.Require(
                courier.Deliver(MessageBody.ContestSync(new ContestSync { Records = [.. records] })) > 0,
                "the attacker has no link"
            );
            courier.Deliver(
                MessageBody.Certificate(
                    Certify(GenerateItem(-1 - i), Swarm.World.NowMs, [.. keys.OrderBy(key => key.Peer)])
                )
            );
            Array.ForEach(keys, key => key.Dispose());
            _result.Attacks++;
            Watch(StepMs);
        }
        Watch(SettleMs);
    }

    /// <summary>Time passes while everybody has the contests open.</summary>
    private void Watch(int ms)
    {
        foreach (var player in _honest)
            player.Content.Node.Contests.List();
        Swarm.Advance(ms);
    }

    private void Require(string? problem) => Swarm.Require(problem is null, $"in the contest: {problem}");

    private static byte[] GenerateItem(int number) =>
        ContentGenerator.Make(new Recipe(AssetDataType.Item, (ulong)number)).ToArray();

    private sealed class Courier : ClientModule
    {
        /// <summary>Sends to the server and to all linked peers, and returns how many those are.</summary>
        public int Deliver(MessageBody body)
        {
            Context.SendToServer(body.Pack());
            return Context.Linked.Count(peer => Context.Send(peer, body.Pack()));
        }
    }
}
