using Egregore.Protocol;
using Egregore.Server.Tests;
using Egregore.Server.Tests.Conversations;
using Egregore.World;
using Egregore.World.Client;

namespace Egregore.Client.Tests;

/// <summary>Games at and beyond the limits of tables, arguments and rows.</summary>
public sealed class LimitTests
{
    private static readonly GameClientOptions Relayed = new() { Direct = false };

    [Fact]
    public async Task A_client_can_join_a_game_with_65_tables()
    {
        await using var server = await GameServer.StartAsync(() => new Notes(65));
        await using var ada = await server.JoinAsync("Ada", Relayed);
        Assert.True(ada.IsLive);
    }

    [Fact]
    public async Task A_client_can_join_a_server_that_lacks_some_of_its_tables()
    {
        await using var server = await GameServer.StartAsync(() => new Notes(1));
        await using var ada = await GameClient.JoinAsync(server.Address, new Notes(3), Relayed);
        Assert.True(ada.IsLive);
    }

    [Theory]
    [InlineData(4_095, true)]
    [InlineData(4_096, true)]
    [InlineData(4_097, false)]
    [InlineData(65_536, false)]
    [InlineData(300_000, false)]
    public async Task Arguments_over_the_limit_are_rejected_and_the_session_continues(int bytes, bool fits)
    {
        await using var server = await GameServer.StartAsync(() => new Notes(1));
        await using var ada = await server.JoinAsync("Ada", Relayed);
        var welcomes = 0;
        ada.ClientCore.Welcomed += _ => welcomes++;
        var arguments = new Mark { Text = new string('x', bytes - 100) }.ToArray();
        Array.Resize(ref arguments, bytes);

        var call = ada.CallAsync(new ReducerCall("nothing", arguments));
        var next = ada.CallAsync(new ReducerCall("nothing", new Mark().ToArray()));
        await GameServer.UntilAsync(() => call.IsCompleted && next.IsCompleted, [ada]);
        await next;
        Assert.Equal(
            fits
                ? null
                : $"The arguments of nothing take {bytes} bytes; the limit is 4096. "
                    + $"Allow it with [Reducer(BytesMax = {bytes})] or more.",
            call.Exception?.InnerException!.Message
        );
        Assert.Equal(0, welcomes);
    }

    [Fact]
    public async Task A_reducer_with_BytesMax_takes_and_returns_256_KiB()
    {
        await using var server = await GameServer.StartAsync(() => new Bazaar());
        await using var ada = await server.JoinAsync("Ada", Relayed);
        var text = new string('x', 256 * 1024);

        var call = ada.CallAsync(Bazaar.Calls.Echo(text));
        await GameServer.UntilAsync(() => call.IsCompleted, [ada]);

        Assert.Equal(text, await call);
    }

    [Fact]
    public async Task A_name_is_cut_to_32_characters_for_everybody()
    {
        await using var server = await GameServer.StartAsync(() => new Notes(1));
        foreach (var letters in new[] { 31, 32, 33, 100_000 })
        {
            await using var ada = await server.JoinAsync(new string('a', letters), Relayed);
            var name = new string('a', Math.Min(letters, 32));
            Assert.Equal((name, name), (ada.ClientCore.Name, ada.NameOf(ada.Self)));
        }
    }

    [Theory]
    [InlineData(99, true)]
    [InlineData(100, true)]
    [InlineData(101, false)]
    public async Task Rows_over_the_clients_bound_end_the_join(int rows, bool fits)
    {
        // The player's name is a row, too.
        var game = new Notes(1, rows - 1);
        await using var server = await GameServer.StartAsync(() => game);
        var options = Relayed with { Cache = new ClientCacheOptions { RowsMax = 100 } };
        var joining = GameClient.JoinAsync(server.Address, new Notes(1), options);
        if (fits)
        {
            await using var ada = await joining;
            Assert.Equal(rows - 1, ada.Table<Mark, uint>().Count);
            return;
        }

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => joining);
        Assert.Equal("The world has more rows than this client can hold (100 rows, or 512 MiB).", error.Message);
    }

    // At the server's send rate, these rows take longer than the join's timeout of 20 s.
    [Fact]
    [Trait("Suite", "Soak")]
    public async Task A_million_rows_arrive()
    {
        var game = new Notes(1, 1_000_000);
        await using var server = await GameServer.StartAsync(() => game);
        await (await GameClient.JoinAsync(server.Address, new Notes(1), Relayed)).DisposeAsync();
        await game.Filled.Task.WaitAsync(TimeSpan.FromMinutes(5));

        await using var ada = await GameClient.JoinAsync(server.Address, new Notes(1), Relayed);
        Assert.Equal(1_000_000, ada.Table<Mark, uint>().Count);
    }

    /// <summary>Tables of numbered texts. The first player's arrival fills the first table.</summary>
    private sealed class Notes(int tables, int rows = 0) : Game
    {
        private const int RowsPerCall = 4_000;
        private static readonly string Text = new('x', 72);

        public TaskCompletionSource Filled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        private TableDefinition<Mark, uint> First { get; set; } = null!;

        protected override void Register(WorldBuilder world)
        {
            First = world.Table<Mark, uint>("notes0", row => row.Id);
            for (var i = 1; i < tables; i++)
                world.Table<Mark, uint>($"notes{i}", row => row.Id);
            world.Reducer<Mark>("nothing", (_, _) => { });
            world.Reducer<Ping>("fill", (ctx, _) => Fill(ctx)).Internal();
        }

        protected override void OnJoin(ReducerContext ctx) => Fill(ctx);

        private void Fill(ReducerContext ctx)
        {
            var table = ctx.Db.Table(First);
            for (var i = 0; i < RowsPerCall && table.Count < rows; i++)
                table.Insert(new Mark { Id = (uint)table.Count, Text = Text });
            if (table.Count < rows)
                ctx.Schedule(new("fill", new Ping().ToArray()), ctx.WorldTimeMs + 25);
            else
                Filled.TrySetResult();
        }
    }
}
