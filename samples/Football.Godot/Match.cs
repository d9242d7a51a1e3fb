using Egregore;
using Egregore.Client;
using Godot;

/// <summary>The main scene. It finds a match, sends the player's input, and shows the score.</summary>
public partial class Match : Node
{
    private const int NewsMs = 3_000;

    private string _news = "";
    private ulong _newsEndsAtMs;

    [Export]
    public EgregoreConnection Connection { get; set; } = null!;

    [Export]
    public Label Status { get; set; } = null!;

    public override void _Ready()
    {
        Connection.Joined += OnJoined;
        Connection.Failed += reason => Status.Text = reason;
        Connection.Join(new Football(), new() { Room = RoomChoice.Match() });
    }

    public override void _Process(double delta)
    {
        if (Connection.Client is not { } client)
            return;
        var tilt = Input.GetVector("ui_left", "ui_right", "ui_up", "ui_down");
        client.Move(new Football.Pad(tilt.ToStick(), Kick: Input.IsActionPressed("ui_accept")));
        Status.Text = client.IsLive ? Describe(client) : "Reconnecting…";
    }

    public override void _UnhandledKeyInput(InputEvent @event)
    {
        if (@event is InputEventKey { Keycode: Key.E, Pressed: true, Echo: false } && Connection.Client is { } client)
            UsePower(client);
    }

    private void OnJoined()
    {
        var client = Connection.Client!;
        client.On<Scoring.Goal>(goal => Announce(goal.Team == Seating.BlueTeam ? "Blue scores!" : "Red scores!"));
        GD.Print($"Friends can join at {Connection.Server}/?room={client.Room}");
    }

    /// <summary>The answer arrives in a later frame. The method then continues on the main thread.</summary>
    private async void UsePower(GameClient client)
    {
        try
        {
            await client.CallAsync(Powers.Calls.UsePower());
        }
        catch (Exception e) when (e is ReducerRejectedException or InvalidOperationException or TaskCanceledException)
        {
            Announce(e.Message);
        }
    }

    private void Announce(string news)
    {
        _news = news;
        _newsEndsAtMs = Time.GetTicksMsec() + NewsMs;
    }

    private string Describe(GameClient client)
    {
        var score = client.Table<Scoring.Score, int>().Find(0) ?? new(Id: 0);
        var news = Time.GetTicksMsec() < _newsEndsAtMs ? _news : "";
        return $"Blue {score.Blue} : {score.Red} Red\n{news}";
    }
}
