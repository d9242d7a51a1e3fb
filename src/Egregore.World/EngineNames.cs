namespace Egregore.World;

/// <summary>
/// The names of the engine's own reducers and tables. They begin with <c>$</c>, which a game's names cannot contain.
/// </summary>
internal static class EngineNames
{
    public const string Connect = "$connect";
    public const string Disconnect = "$disconnect";

    /// <summary>Runs in place of a <see cref="Disconnect"/> that has failed.</summary>
    public const string Forget = "$forget";

    /// <summary>The reducer behind a game's <c>OnTick</c>.</summary>
    public const string Tick = "$tick";

    /// <summary>The reducer behind a game's <c>OnRoomEnd</c>.</summary>
    public const string RoomEnd = "$end";

    public const string RankedNames = "$names";

    /// <exception cref="ArgumentException">It is not a name that a game may use.</exception>
    public static void Check(string name, string kind)
    {
        var good = name.Length is > 0 and <= 48;
        foreach (var c in name)
        {
            good &= c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_';
        }
        if (!good)
        {
            throw new ArgumentException(
                $"'{name}' is no {kind} name: lower-case letters, digits, - and _, at most 48.",
                nameof(name)
            );
        }
    }
}
