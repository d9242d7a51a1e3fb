using Egregore.Client;
using Egregore.Hosts;
using Microsoft.Xna.Framework;
using Microsoft.Xna.Framework.Input;

/// <summary>The game loop. It is the same for a server's room and for one on this device.</summary>
internal sealed class FootballWindow : Microsoft.Xna.Framework.Game
{
    private readonly GameClient _world;
    private readonly LocalRoom? _localRoom;
    private readonly LocalPlayers _players;
    private readonly PitchView _pitch;
    private readonly Scoreboard _scoreboard;
    private Canvas _canvas = null!;

    public FootballWindow(GameClient world, LocalRoom? localRoom)
    {
        _world = world;
        _localRoom = localRoom;
        _scoreboard = new Scoreboard(world, localRoom);
        _players = new LocalPlayers(world, _scoreboard.Announce);
        _pitch = new PitchView(world);
        _ = new GraphicsDeviceManager(this) { PreferredBackBufferWidth = 1008, PreferredBackBufferHeight = 714 };
        IsMouseVisible = true;
        Window.AllowUserResizing = true;
        Window.KeyDown += OnKeyDown;
    }

    protected override void LoadContent()
    {
        Window.Title = "Football";
        _canvas = new Canvas(GraphicsDevice);
    }

    protected override void UnloadContent() => _canvas.Dispose();

    protected override void Update(GameTime gameTime)
    {
        _players.Update();
        _world.Update();
    }

    protected override void Draw(GameTime gameTime)
    {
        _canvas.Begin();
        _pitch.Draw(_canvas, _players.Markers);
        _scoreboard.Draw(_canvas, _players.Markers);
        _canvas.End();
    }

    private void OnKeyDown(object? sender, InputKeyEventArgs e)
    {
        if (e.Key == Keys.Escape && _localRoom is not null)
            _localRoom.IsPaused = !_localRoom.IsPaused;
    }
}
