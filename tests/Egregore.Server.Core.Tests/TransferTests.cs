using Egregore.Internal;
using Egregore.Markets;
using Egregore.Testing;
using Egregore.World;
using Xunit.Abstractions;

namespace Egregore.Server.Core.Tests;

/// <summary>
/// Three players, each in three rooms at once, move coins between wallets and pots. The server is killed in every
/// round: before each write to a journal in turn, including those of recovery, and after each event in turn.
/// </summary>
public sealed class TransferTests(ITestOutputHelper output)
{
    private static readonly string[] Rooms = ["", "a", "b"];

    private readonly Dictionary<string, int> _kills = [];
    private TestWorld _world = null!;
    private int _writesLeft = int.MaxValue;

    [Fact]
    public void Transfers_are_neither_lost_nor_duplicated_by_kills() => Run(seed: 1, transfers: 400);

    [Fact]
    [Trait("Suite", "Soak")]
    public void Ten_thousand_transfers_are_neither_lost_nor_duplicated() =>
        Soak.ForSeeds(5, seed => Run((ulong)seed, transfers: 2_000));

    private void Run(ulong seed, int transfers)
    {
        var random = new Random((int)seed);
        _kills.Clear();
        _world = new TestWorld<Market>(
            seed,
            new()
            {
                Network = new() { LatencyMs = 2, JitterMs = 3 },
            }
        );
        _world.Disk = (journal, write) =>
        {
            if (--_writesLeft >= 0)
                write();
            else if (_writesLeft == -1)
                Count(journal == VirtualServer.SharedJournal ? "before a shared write" : "before a room's write");
        };
        TestPlayer[] first = [.. "ABC".Select(name => _world.Join($"{name}"))];
        var clients = first
            .SelectMany(player =>
                Rooms.Select(room => (Room: room, Player: room == "" ? player : player.JoinAlso(room)))
            )
            .ToArray();
        var (inRoom, ofPlayer) = (
            Rooms.ToDictionary(room => room, _ => 0L),
            first.ToDictionary(player => player.Id, _ => 0L)
        );
        var (done, round) = (0, 0);
        for (; done < transfers; round++)
        {
            var calls = clients
                .Select(client =>
                {
                    var (player, token) = (first[random.Next(first.Length)].Id, (long)random.Next());
                    var call =
                        random.Next(4) == 0
                            ? Market.Calls.Promise(player, token)
                            : Market.Calls.Move(player, random.Next(-40, 41), token);
                    return (client.Room, Player: player, Token: token, Call: client.Player.BeginCall(call));
                })
                .ToArray();
            Kill(round);
            _world.AdvanceUntil(() => calls.All(one => one.Call.IsDone) && clients.All(one => one.Player.IsConnected));
            // Scheduled credits.
            _world.Advance(seconds: 0.2);
            Assert.All(calls, one => Assert.Contains(one.Call.Error, new[] { null, "Not enough coins." }));
            foreach (var (room, player, token, _) in calls.Where(one => one.Call.Error is null))
                (inRoom[room], ofPlayer[player], done) = (inRoom[room] + token, ofPlayer[player] + token, done + 1);

            var (wallets, pots) = (_world.Rows<Market.Wallet>(), Rooms.ToDictionary(room => room, PotOf));
            Assert.Equal(ofPlayer, wallets.ToDictionary(wallet => wallet.Player, wallet => wallet.Tokens));
            Assert.Equal(inRoom, pots.ToDictionary(pot => pot.Key, pot => pot.Value.Tokens));
            Assert.Equal(
                first.Length * Market.StartCoins,
                wallets.Sum(wallet => wallet.Coins) + pots.Sum(pot => pot.Value.Coins)
            );
            if (round % 20 == 0)
                Array.ForEach(Rooms, room => _world.World(room).Transactor.Journal.RequestSnapshot());
        }

        output.WriteLine($"seed {seed}: {done} transfers in {round} rounds; kills: {string.Join(", ", _kills)}");
        Assert.Equal(5, _kills.Count);
        Assert.All(Rooms, room =>
            Assert.True(JournalReplay.Run(WorldDefinition.Of(new Market()), _world.Journal(room)).IsEqual)
        );
    }

    private void Kill(int round)
    {
        var (step, events) = (round / 2, 0);
        _writesLeft = round % 2 == 0 ? step % 16 : int.MaxValue;
        _world.Clock.Run(_world.Clock.NowUs + 100_000, () =>
            _writesLeft < 0 || (round % 2 == 1 && events++ == step * 3 % 100)
        );
        var isAhead = Rooms
            .Select(room => _world.World(room).Transactor)
            .Any(transactor => transactor.Transaction > transactor.DurableTransaction);
        if (round % 2 == 1)
            Count(isAhead ? "while a room writes" : "while no room writes");
        _world.StopServer(kill: true);

        // The restarted server is killed too, while it completes the rooms' journals.
        _writesLeft = round % 3 == 0 ? round / 3 % 4 : int.MaxValue;
        _world.StartServer();
        Array.ForEach(Rooms, room => _world.World(room));
        var isDead = _writesLeft < 0;
        _writesLeft = int.MaxValue;
        if (!isDead)
            return;
        Count("of which in recovery");
        _world.Restart(downSeconds: 0);
    }

    private void Count(string moment) => _kills[moment] = _kills.GetValueOrDefault(moment) + 1;

    private Market.Pot PotOf(string room) => _world.Rows<Market.Pot>(room).SingleOrDefault() ?? new Market.Pot(0, 0, 0);
}
