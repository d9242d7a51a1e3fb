using Microsoft.Xna.Framework;
using Microsoft.Xna.Framework.Input;

[Flags]
internal enum Actions
{
    None = 0,
    Kick = 1,
    UsePower = 2,
    Join = 4,
    Leave = 8,
}

/// <summary>A gamepad, or one half of the keyboard.</summary>
internal sealed class Controller(Func<(Vector2 Tilt, Actions Held)> read)
{
    /// <summary>From -1 to 1 on each axis; positive is right and down.</summary>
    public Vector2 Tilt { get; private set; }

    public Actions Held { get; private set; }

    /// <summary>What is held now, but was not in the last frame.</summary>
    public Actions Pressed { get; private set; }

    public static Controller[] All()
    {
        var gamepads = Enum.GetValues<PlayerIndex>().Select(index => new Controller(() => ReadGamepad(index)));
        return [new(ReadLetters), new(ReadArrows), .. gamepads];
    }

    public void Update()
    {
        var before = Held;
        (Tilt, Held) = read();
        Pressed = Held & ~before;
    }

    private static (Vector2, Actions) ReadLetters()
    {
        var held = Key(Keys.Space, Actions.Kick) | Key(Keys.E, Actions.UsePower);
        return (new Vector2(Axis(Keys.A, Keys.D), Axis(Keys.W, Keys.S)), held);
    }

    private static (Vector2, Actions) ReadArrows()
    {
        var held =
            Key(Keys.Enter, Actions.Kick | Actions.Join)
            | Key(Keys.RightShift, Actions.UsePower)
            | Key(Keys.Back, Actions.Leave);
        return (new Vector2(Axis(Keys.Left, Keys.Right), Axis(Keys.Up, Keys.Down)), held);
    }

    private static (Vector2, Actions) ReadGamepad(PlayerIndex index)
    {
        var pad = GamePad.GetState(index, GamePadDeadZone.Circular);
        if (!pad.IsConnected)
            return (Vector2.Zero, Actions.Leave);
        var held =
            Button(Buttons.A, Actions.Kick)
            | Button(Buttons.B, Actions.UsePower)
            | Button(Buttons.Start, Actions.Join)
            | Button(Buttons.Back, Actions.Leave);
        return (new Vector2(pad.ThumbSticks.Left.X, -pad.ThumbSticks.Left.Y), held);

        Actions Button(Buttons button, Actions action) => pad.IsButtonDown(button) ? action : Actions.None;
    }

    private static Actions Key(Keys key, Actions action) => IsDown(key) ? action : Actions.None;

    private static int Axis(Keys less, Keys more) => (IsDown(more) ? 1 : 0) - (IsDown(less) ? 1 : 0);

    private static bool IsDown(Keys key) => Keyboard.GetState().IsKeyDown(key);
}
