using System.Security.Cryptography;
using System.Text;

namespace Egregore.Payments.Server;

/// <summary>Checks the values of requests. Each method throws a <see cref="PaymentRefusal"/>.</summary>
internal static class Input
{
    /// <summary>
    /// Derives a record's id from the id that its caller has chosen. No player can take another player's id.
    /// </summary>
    public static string IdOf(string kind, PeerId player, string? chosen)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{player} {Text(chosen, "id")}"));
        return $"{kind}-{Convert.ToHexStringLower(hash, 0, 12)}";
    }

    /// <summary>Refuses control characters too, since PostgreSQL cannot store all of them.</summary>
    public static string Text(string? text, string fieldName, int lengthMin = 1, int lengthMax = 200) =>
        (text ??= "").Length >= lengthMin && text.Length <= lengthMax && !text.Any(char.IsControl)
            ? text
            : throw PaymentRefusal.Bad($"The {fieldName} must be one line of {lengthMin} to {lengthMax} characters.");

    /// <summary>Normalizes a bank's reference or a transaction's hash.</summary>
    public static string Normalize(string reference) =>
        string.Concat(reference.Where(char.IsLetterOrDigit)).ToLowerInvariant().Replace("0x", "");

    public static long Number(long value, string fieldName, long min, long max) =>
        value >= min && value <= max ? value : throw PaymentRefusal.Bad($"The {fieldName} must be {min} to {max}.");

    public static PeerId Player(string? id) =>
        PeerId.TryParse(id ?? "", out var player) && !player.IsNone
            ? player
            : throw PaymentRefusal.Bad("A player's id has 32 hexadecimal digits. Players find theirs at /account.");
}
