using System;
using System.Threading.Tasks;
using Egregore;
using Godot;

/// <summary>Coin Rush in Godot, played with the arrow keys.</summary>
public partial class Field : Node2D
{
    private const float PixelsPerUnit = 20;

    private EgregoreConnection _connection;
    private Task _taking = Task.CompletedTask;

    public override void _Ready()
    {
        var news = GetNode<Label>("News");
        _connection = GetNode<EgregoreConnection>("Connection");
        _connection.Ended += reason => news.Text = reason;
        _connection.LiveChanged += isLive => news.Text = isLive ? "" : "Reconnecting...";
        _connection.PlayerAppeared += (_, name) => news.Text = $"{name} is here.";
        _connection.Joined += () =>
        {
            var world = _connection.Client;
            world.On<CoinRush.Win>(win => news.Text = $"{world.NameOf(win.Player)} has won the round.");
        };
    }

    public override void _Process(double delta)
    {
        QueueRedraw();
        if (_connection.Client is not { } world)
            return;
        var direction = 127 * Input.GetVector("ui_left", "ui_right", "ui_up", "ui_down");
        world.Move(new TopDownInput((sbyte)direction.X, (sbyte)direction.Y));
        foreach (var coin in world.Table<CoinRush.Coin, int>().Rows)
        {
            // A rejection only means that another player was faster.
            if (_taking.IsCompleted && Math.Abs(coin.X - world.Me.X) < 1 && Math.Abs(coin.Y - world.Me.Y) < 1)
                _taking = world.CallAsync(CoinRush.Calls.Take(coin.Id));
        }
    }

    public override void _Draw()
    {
        if (_connection.Client is not { } world)
            return;
        foreach (var coin in world.Table<CoinRush.Coin, int>().Rows)
            Dot(coin.X, coin.Y, 6, Colors.Gold);
        foreach (var player in world.Players)
            Dot(player.X, player.Y, 10, player.Id == world.Self ? Colors.Tomato : Colors.SteelBlue);
    }

    private void Dot(double x, double y, float radius, Color colour) =>
        DrawCircle(new Vector2((float)x, (float)y) * PixelsPerUnit, radius, colour);
}
