namespace Egregore.World;

/// <summary>
/// A managed field of which clients get less while its module moves it: its rotations are rounded, and some members are
/// 0. The names are paths in the schema, such as <c>body.spin</c>.
/// </summary>
/// <param name="Name">The field.</param>
/// <param name="IsExact">Whether clients get all of a row's field, bit for bit.</param>
/// <param name="Omitted">The members that are otherwise 0 on clients.</param>
/// <param name="Time">The <c>long</c> member with the server time of the last move, which clients extrapolate.</param>
internal sealed record CoarseField(string Name, Func<object, bool> IsExact, string[] Omitted, string Time)
{
    /// <summary>Matches no field.</summary>
    public static CoarseField None { get; } = new("", static _ => false, [], "");
}
