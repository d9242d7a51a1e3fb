using Egregore.Client;

namespace Egregore.Cluster.Tests;

/// <summary>
/// Makes random payments between the players of its world, one at a time, and books those that have run. In the main
/// world, it walks back and forth across a zone border.
/// </summary>
/// <param name="client">A client of <see cref="Bank"/>.</param>
/// <param name="books">What each holding should contain, by <see cref="KeyOf"/>. All payers share it.</param>
/// <param name="random">Chooses the payments.</param>
internal sealed class Payer(GameClient client, Dictionary<(string, Bank.Holding), Bank.Balance> books, Random random)
{
    private const int TurnsAt = 60;
    private const int PauseMs = 100;

    private Task _work = Task.CompletedTask;
    private long _nextAtMs;
    private bool _movesRight;

    public GameClient Client => client;

    /// <summary>
    /// Whether it walks out of the other zone's sight instead. It touches no other purse, which could move it there.
    /// </summary>
    public bool StaysHome { get; init; }

    public int Payments { get; private set; }

    /// <summary>How often each reason has refused a payment.</summary>
    public Dictionary<string, int> Refusals { get; } = [];

    public bool IsIdle => _work.IsCompletedSuccessfully;

    /// <summary>A wallet is the same in all worlds.</summary>
    public (string, Bank.Holding) KeyOf(Bank.Holding holding) => (holding.IsWallet ? "" : client.Room, holding);

    /// <param name="players">The players among whom it pays; empty to start no further payment.</param>
    public void Step(IReadOnlyList<PeerId> players)
    {
        client.Update();
        Assert.Null(client.Refusal);
        if (client.Room.Length == 0)
            Walk();
        Assert.Null(_work.Exception);
        if (!IsIdle || players.Count == 0 || Environment.TickCount64 < _nextAtMs)
            return;
        _nextAtMs = Environment.TickCount64 + PauseMs;
        _work = PayAsync(Choose(), Choose(), coins: random.Next(1, 10), token: random.Next(1, int.MaxValue));

        Bank.Holding Choose()
        {
            var isWallet = random.Next(3) == 0;
            return new(StaysHome && !isWallet ? client.Self : players[random.Next(players.Count)], isWallet);
        }
    }

    /// <summary>Asks the server for this player's balances, until it answers.</summary>
    public async Task<Bank.Statement> AuditAsync()
    {
        while (true)
        {
            try
            {
                return await client.CallAsync(Bank.Calls.Audit());
            }
            catch (Exception e) when (e is ReducerRejectedException or InvalidOperationException)
            {
                Count($"an audit: {e.Message}");
            }
        }
    }

    private async Task PayAsync(Bank.Holding from, Bank.Holding to, int coins, long token)
    {
        try
        {
            await client.CallAsync(Bank.Calls.Pay(from, to, coins, token));
        }
        catch (ReducerRejectedException refusal)
        {
            Count(refusal.Message);
            return;
        }
        catch (InvalidOperationException unknown)
        {
            Count(unknown.Message);
            if ((await AuditAsync()).LastToken != token)
                return;
        }

        books[KeyOf(from)] = books[KeyOf(from)].Add(-coins, token);
        books[KeyOf(to)] = books[KeyOf(to)].Add(coins, token);
        Payments++;
    }

    private void Count(string refusal) => Refusals[refusal] = Refusals.GetValueOrDefault(refusal) + 1;

    private void Walk()
    {
        var offset = client.Me.X - Bank.Border;
        if (Math.Abs(offset) > TurnsAt)
            _movesRight = offset < 0 && !StaysHome;
        client.Move(new TopDownInput(_movesRight ? sbyte.MaxValue : sbyte.MinValue, 0));
    }
}
