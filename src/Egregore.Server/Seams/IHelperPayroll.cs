using System.Text;
using Egregore.Protocol;

namespace Egregore.Server.Seams;

/// <summary>Where the helpers module sends earnings, if the game has payments.</summary>
public interface IHelperPayroll
{
    /// <summary>Stores a batch. It may be repeated.</summary>
    /// <returns>Whether it is durable.</returns>
    Task<bool> TryRecordAsync(IReadOnlyList<EarningsReceipt> batch);
}

/// <summary>A service of the helpers module. Without it, payments set nothing aside for helpers.</summary>
public sealed class HelpersMarker;

/// <summary>
/// The running total of one helper's verified work for one payer, in one hour. A receipt with a higher total replaces
/// the one with the same id, so a repeated or late batch changes nothing.
/// </summary>
/// <param name="Id">Unique on all nodes.</param>
/// <param name="Helper">The helper's key.</param>
/// <param name="Payer">The player who asked for the tasks; none for a world's own.</param>
/// <param name="HourMs">The start of the hour; 0 for a balance from before the game had payments.</param>
/// <param name="Work">Millionths of a work credit.</param>
/// <param name="Fuel">The tasks' fuel.</param>
/// <param name="Signature">The server's, over <see cref="SignedBytes"/>, in Base64.</param>
public sealed record EarningsReceipt(
    string Id,
    PeerId Helper,
    PeerId Payer,
    long HourMs,
    long Work,
    long Fuel,
    string Signature = ""
)
{
    /// <summary>A copy with the signature of the server's key.</summary>
    public EarningsReceipt SignedWith(EcdsaP256 key) =>
        this with
        {
            Signature = Convert.ToBase64String(key.Sign(SignedBytes())),
        };

    /// <summary>Verifies the signature.</summary>
    public bool IsSignedBy(ReadOnlySpan<byte> publicKey) =>
        EcdsaP256.Verify(publicKey, SignedBytes(), Convert.FromBase64String(Signature));

    private byte[] SignedBytes() =>
        Encoding.UTF8.GetBytes($"egregore-earnings-1 {Id} {Helper} {Payer} {HourMs} {Work} {Fuel}");
}
