using System.Text;

namespace Egregore.WebRtc.Ice;

/// <summary>Fills a span with unpredictable bytes.</summary>
internal delegate void RandomSource(Span<byte> bytes);

/// <summary>The user name fragment and the password of one agent (RFC 8445 section 5.3).</summary>
internal sealed class IceCredentials(string ufrag, string password)
{
    /// <summary>The length of our own fragments, by which a host finds the connection of a check.</summary>
    public const int UfragLength = 8;

    public string Ufrag => ufrag;

    public string Password => password;

    /// <summary>The key of MESSAGE-INTEGRITY.</summary>
    public byte[] Key { get; } = Encoding.UTF8.GetBytes(password);

    /// <summary>Creates a fragment of 48 random bits and a password of 144.</summary>
    public static IceCredentials Create(RandomSource random)
    {
        Span<byte> bytes = stackalloc byte[24];
        random(bytes);
        var text = Convert.ToBase64String(bytes);
        return new IceCredentials(text[..UfragLength], text[UfragLength..]);
    }
}
