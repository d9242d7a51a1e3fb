using Egregore;
using Egregore.Client;
using Microsoft.Xna.Framework;
using Microsoft.Xna.Framework.Graphics;
using Microsoft.Xna.Framework.Input;

if (
    args is not [var address, var name, .. { Length: <= 1 } room]
    || !Uri.TryCreate(address, UriKind.Absolute, out var server)
)
{
    Console.Error.WriteLine("usage: CoinRush.Desktop http://HOST:PORT NAME [ROOM]");
    return 64;
}

try
{
    // No await: a window must stay in the program's main thread.
    using var world = GameClient
        .JoinAsync(server, new CoinRush(), new GameClientOptions { Name = name, Room = room.FirstOrDefault() })
        .GetAwaiter()
        .GetResult();
    using var window = new CoinRushWindow(world);
    window.Run();
    return 0;
}
catch (HttpRequestException e)
{
    Console.Error.WriteLine($"error: {server}: {e.Message}");
    return 69;
}

/// <summary>Coin Rush in a window, sharing a world with browser players.</summary>
internal sealed class CoinRushWindow : Microsoft.Xna.Framework.Game
{
    private readonly GameClient _world;
    private SpriteBatch _sprites = null!;
    private Texture2D _disc = null!;
    private Task _taking = Task.CompletedTask;

    public CoinRushWindow(GameClient world)
    {
        _world = world;
        _ = new GraphicsDeviceManager(this) { PreferredBackBufferWidth = 800, PreferredBackBufferHeight = 800 };
    }

    protected override void LoadContent()
    {
        _sprites = new SpriteBatch(GraphicsDevice);
        _disc = new Texture2D(GraphicsDevice, 32, 32);
        var middle = new Vector2(15.5f);
        var pixels = Enumerable.Range(0, 32 * 32).Select(i => Vector2.Distance(new(i % 32, i / 32), middle) < 16);
        _disc.SetData(pixels.Select(isInside => isInside ? Color.White : Color.Transparent).ToArray());
    }

    protected override void Update(GameTime gameTime)
    {
        var keys = Keyboard.GetState();
        int Held(Keys arrow, Keys letter) => keys.IsKeyDown(arrow) || keys.IsKeyDown(letter) ? 127 : 0;
        var x = Held(Keys.Right, Keys.D) - Held(Keys.Left, Keys.A);
        var y = Held(Keys.Down, Keys.S) - Held(Keys.Up, Keys.W);
        _world.Move(new TopDownInput((sbyte)x, (sbyte)y));
        _world.Update();

        var me = _world.Me;
        var near = _world
            .Table<CoinRush.Coin, int>()
            .Rows.FirstOrDefault(coin => Math.Abs(coin.X - me.X) < 1 && Math.Abs(coin.Y - me.Y) < 1);
        if (near is not null && _taking.IsCompleted)
            _taking = _world.CallAsync(CoinRush.Calls.Take(near.Id));

        var best = _world.Table<CoinRush.Score, PeerId>().Rows.OrderByDescending(score => score.Coins);
        var scores = string.Join(", ", best.Select(score => $"{_world.NameOf(score.Player)}: {score.Coins}"));
        Window.Title = $"Coin Rush {(_world.IsLive ? scores : _world.Refusal ?? "(reconnecting…)")}";
    }

    protected override void Draw(GameTime gameTime)
    {
        GraphicsDevice.Clear(new Color(0x22, 0x30, 0x3c));
        _sprites.Begin();
        foreach (var coin in _world.Table<CoinRush.Coin, int>().Rows)
            Dot(coin.X, coin.Y, 6, Color.Gold);
        foreach (var player in _world.Players)
            Dot(player.X, player.Y, 10, player.Id == _world.Self ? Color.Tomato : Color.SteelBlue);
        _sprites.End();
    }

    private void Dot(double x, double y, int radius, Color colour) =>
        _sprites.Draw(_disc, new Vector2((float)x, (float)y) * 20, null, colour, 0, new(16), radius / 16f, 0, 0);
}
