namespace Egregore.Immunity.Detectors;

/// <summary>What a detector says of one look at a player.</summary>
public enum Look : sbyte
{
    /// <summary>What looked forbidden was not.</summary>
    Explained = -4,

    /// <summary>As honest players do.</summary>
    Fine = -1,

    /// <summary>Nothing can be said.</summary>
    Nothing = 0,

    /// <summary>As cheats do; a detector may be wrong.</summary>
    Wrong = 1,

    /// <summary>As only cheats do, unless this machine knows the world badly.</summary>
    Forbidden = 4,

    /// <summary>No honest player does it.</summary>
    Certain = Suspicion.Sure,
}

/// <summary>
/// Many doubtful looks make one firm opinion: points rise with each look that says wrong, and fall with each that says
/// fine. With a detector that is right four times out of five, an honest player comes to <see cref="Sure"/> once in
/// 4¹², or 17 million, looks; a cheat after twenty.
/// </summary>
/// <remarks>
/// A sequential probability ratio test (Wald, 1945) that begins anew whenever it speaks for the player.
/// </remarks>
public struct Suspicion
{
    /// <summary>Enough to accuse.</summary>
    public const int Sure = 12;

    private const int PointsMax = 2 * Sure;

    private int _points;

    /// <summary>Enough to vote guilty, when others have accused already.</summary>
    public readonly bool IsStrong => _points >= Sure / 2;

    /// <summary>Adds a look. True when it speaks against the player, and there is enough to accuse.</summary>
    public bool Add(Look look)
    {
        _points = Math.Clamp(_points + (int)look, 0, PointsMax);
        return look > 0 && _points >= Sure;
    }
}
