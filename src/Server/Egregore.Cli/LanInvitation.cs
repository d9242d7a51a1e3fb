using QRCoder;

namespace Egregore.Cli;

/// <summary>Prints the addresses for other devices in the network, and a QR code of the first one.</summary>
internal static class LanInvitation
{
    /// <param name="to">Where it goes.</param>
    /// <param name="addresses">The likeliest first.</param>
    /// <param name="explain">Whether more than the addresses is written.</param>
    /// <param name="colours">Whether it goes to a terminal: there the picture is dark on light in any theme.</param>
    public static void Write(TextWriter to, IReadOnlyList<Uri> addresses, bool explain, bool colours)
    {
        var texts = addresses.Select(address => address.ToString().TrimEnd('/')).ToArray();
        if (!explain)
        {
            foreach (var text in texts)
                to.WriteLine(text);
            return;
        }

        to.WriteLine($"In this network: {string.Join(" or ", texts)}");
        foreach (var line in Picture(texts[0]))
            to.WriteLine(colours ? $"\e[97;40m{line}\e[0m" : line);
        to.WriteLine(
            "The browser warns once, because this server made its certificate itself: press Advanced, then Proceed"
        );
        to.WriteLine("(Firefox: Accept the Risk; Safari: Show Details, then visit this website).");
    }

    /// <summary>A QR code, two rows of it in a line: light is drawn, dark is left out.</summary>
    public static string[] Picture(string text)
    {
        using var code = QRCodeGenerator.GenerateQrCode(text, QRCodeGenerator.ECCLevel.L);
        using var picture = new AsciiQRCode(code);
        return picture.GetGraphicSmall(drawQuietZones: true).Split('\n');
    }
}
