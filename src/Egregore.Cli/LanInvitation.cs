using QRCoder;

namespace Egregore.Cli;

/// <summary>Prints the addresses for other devices in the network, and a QR code of the first one.</summary>
internal static class LanInvitation
{
    /// <param name="to">The output.</param>
    /// <param name="addresses">The addresses, the most likely first.</param>
    /// <param name="explain">Whether more than the addresses is written.</param>
    /// <param name="colours">
    /// Whether the output is a terminal, where the QR code is drawn dark on light in any theme.
    /// </param>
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
        foreach (var line in RenderQrCode(texts[0]))
            to.WriteLine(colours ? $"\e[97;40m{line}\e[0m" : line);
        to.WriteLine(
            "The browser warns once, because this server's certificate is self-signed: press Advanced, then Proceed"
        );
        to.WriteLine("(Firefox: Accept the Risk; Safari: Show Details, then visit this website).");
    }

    /// <summary>
    /// Renders a QR code with two rows per line of text. Light modules are drawn, and dark ones are left blank.
    /// </summary>
    public static string[] RenderQrCode(string text)
    {
        using var code = QRCodeGenerator.GenerateQrCode(text, QRCodeGenerator.ECCLevel.L);
        using var renderer = new AsciiQRCode(code);
        return renderer.GetGraphicSmall(drawQuietZones: true).Split('\n');
    }
}
