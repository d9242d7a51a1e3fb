using System.Buffers.Binary;
using System.Diagnostics;
using System.Drawing;

namespace Egregore.EndToEnd.Tests;

/// <summary>A virtual screen (Xvfb) with simulated keyboard input (xdotool).</summary>
internal sealed class VirtualScreen : IDisposable
{
    private readonly string _folder;
    private readonly Process _server;

    private VirtualScreen(string folder, Process server) => (_folder, _server) = (folder, server);

    /// <summary>The value of <c>DISPLAY</c> for programs on this screen.</summary>
    public string Display { get; private set; } = "";

    public static async Task<VirtualScreen> StartAsync()
    {
        var folder = Directory.CreateTempSubdirectory("egregore-screen-").FullName;
        string[] arguments = ["-displayfd", "1", "-screen", "0", "1024x900x24", "-nolisten", "tcp", "-fbdir", folder];
        var server = Process.Start(new ProcessStartInfo("Xvfb", arguments) { RedirectStandardOutput = true })!;
        var screen = new VirtualScreen(folder, server);
        // Xvfb prints its display number when it is ready.
        var number = await server.StandardOutput.ReadLineAsync().WaitAsync(Patience.Time);
        screen.Display = $":{number}";
        return screen;
    }

    /// <summary>Runs xdotool and waits until it finishes.</summary>
    public async Task DoAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo("xdotool", arguments);
        start.Environment["DISPLAY"] = Display;
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync().WaitAsync(Patience.Time);
        Assert.Equal(0, process.ExitCode);
    }

    /// <summary>Whether a pixel in an area has a colour, given as <c>0xRRGGBB</c>.</summary>
    public bool Shows(int colour, Rectangle area)
    {
        // The X window dump that Xvfb keeps: 25 numbers, a name, a table of colours, then lines of pixels.
        using var file = new FileStream(
            Path.Combine(_folder, "Xvfb_screen0"),
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite
        );
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        int Head(int index) => BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(4 * index));
        var (headBytes, lineBytes, colours) = (Head(0), Head(12), Head(19));
        for (var y = area.Top; y < area.Bottom; y++)
        {
            var line = bytes.AsSpan(headBytes + (12 * colours) + (y * lineBytes));
            for (var x = area.Left; x < area.Right; x++)
            {
                if ((BinaryPrimitives.ReadInt32LittleEndian(line[(4 * x)..]) & 0xffffff) == colour)
                    return true;
            }
        }

        return false;
    }

    public void Dispose()
    {
        _server.Kill();
        _server.WaitForExit();
        _server.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
