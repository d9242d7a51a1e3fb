using Egregore;
using Egregore.Client;
using Egregore.Hosts;
using Microsoft.Xna.Framework;

/// <summary>Draws the score, the connection's status, the local players' power-ups, and a banner with news.</summary>
internal sealed class Scoreboard
{
    private const int NewsMs = 3_000;
    private const float HeaderY = -15.25f;
    private const float SmallText = 0.85f;
    private const float PowerUpSpacing = 11;
    private const string Help = "Run: WASD or stick   ·   Kick: Space or A   ·   Power-up: E or B";

    private static readonly Vector2 StatusAt = new(-14, HeaderY);
    private static readonly Vector2 InvitationAt = new(14, HeaderY);
    private static readonly Vector2 BannerAt = new(0, -8);
    private static readonly Vector2 PowerUpsAt = new(0, 14.5f);
    private static readonly Vector2 HelpAt = new(0, 15.9f);

    private readonly GameClient _world;
    private readonly LocalRoom? _localRoom;
    private string _news = "";
    private double _newsEndsAtMs;

    public Scoreboard(GameClient world, LocalRoom? localRoom)
    {
        _world = world;
        _localRoom = localRoom;
        world.NoticeReceived += Announce;
        world.On<Scoring.Goal>(OnGoal);
    }

    private Scoring.Score Score => _world.Table<Scoring.Score, int>().Find(0) ?? new(Id: 0);

    public void Announce(string news)
    {
        _news = news;
        _newsEndsAtMs = _world.TimeMs + NewsMs;
    }

    public void Draw(Canvas canvas, IReadOnlyDictionary<PeerId, Color> markers)
    {
        DrawGoals(canvas, x: -1.7f, Score.Blue, Palette.Blue);
        DrawGoals(canvas, x: 1.7f, Score.Red, Palette.Red);
        canvas.Text(StatusAt, Status(), SmallText, Palette.Faint);
        canvas.Text(InvitationAt, "Enter or Start adds a player", SmallText, Palette.Faint);
        canvas.Text(HelpAt, Help, SmallText, Palette.Faint);
        DrawPowerUps(canvas, markers);
        if (Banner() is not { } banner)
            return;
        canvas.Box(BannerAt, Canvas.Width, height: 3, Palette.Veil);
        canvas.Text(BannerAt, banner, size: 1.5f, Color.White);
    }

    private static void DrawGoals(Canvas canvas, float x, int goals, Color team)
    {
        canvas.Box(new(x, HeaderY), width: 3.2f, height: 2.4f, team);
        canvas.Text(new(x, HeaderY), $"{goals}", size: 2.2f, Color.White);
    }

    private void DrawPowerUps(Canvas canvas, IReadOnlyDictionary<PeerId, Color> markers)
    {
        var at = PowerUpsAt with { X = (1 - markers.Count) * PowerUpSpacing / 2 };
        foreach (var (player, colour) in markers)
        {
            var power = _world.Table<Powers.PowerUp, PeerId>().Find(player)?.Power;
            var label = power is null or Powers.Power.None ? "no power-up" : $"{power}";
            canvas.Text(at, $"{_world.NameOf(player)}: {label}", size: 1, colour);
            at.X += PowerUpSpacing;
        }
    }

    private string Status()
    {
        if (_localRoom is not null)
            return "Local match   ·   Esc pauses";
        var server = _world.IsLive ? $"{_world.ClientCore.ServerRttMs:0} ms" : "offline";
        return $"Server: {server}   ·   Direct links: {_world.DirectLinkCount}";
    }

    private string? Banner()
    {
        if (!_world.IsLive)
            return _world.Refusal ?? "Reconnecting…";
        if (_localRoom is { IsPaused: true })
            return "Paused";
        return _world.TimeMs < _newsEndsAtMs ? _news : null;
    }

    private void OnGoal(Scoring.Goal goal)
    {
        var team = goal.Team == Seating.BlueTeam ? "Blue" : "Red";
        Announce(Scoring.IsOver(Score) ? $"{team} wins {Score.Blue} : {Score.Red}" : $"{team} scores!");
    }
}
