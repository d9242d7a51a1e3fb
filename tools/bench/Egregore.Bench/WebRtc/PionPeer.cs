using System.Diagnostics;

namespace Egregore.Bench.WebRtc;

/// <summary>
/// Builds tools/bench/peers/pion with Debian's Go packages. Go keeps what it has compiled, so that it takes a second
/// from the second time on.
/// </summary>
internal static class PionPeer
{
    private const string Packages = "/usr/share/gocode";
    private const string Go = "/usr/bin/go";

    /// <returns>The program.</returns>
    /// <exception cref="BenchException">Go or pion is missing, or it does not build.</exception>
    public static async Task<string> BuildAsync(BenchContext context, CancellationToken cancellation)
    {
        if (!File.Exists(Go) || !Directory.Exists(Path.Combine(Packages, "src/github.com/pion/webrtc")))
        {
            throw new BenchException(
                "pion is missing: install Debian's packages golang-go and golang-github-pion-webrtc.v3-dev."
            );
        }

        // Debian installs the module without its v3 folder. Go finds it so for a module inside GOPATH only.
        var root = Path.Combine(AppContext.BaseDirectory, "pion");
        var folder = Directory.CreateDirectory(Path.Combine(root, "src", "peer")).FullName;
        File.Copy(Path.Combine(context.PeersDirectory, "pion", "main.go"), Path.Combine(folder, "main.go"), true);
        await File.WriteAllTextAsync(Path.Combine(folder, "go.mod"), "module peer\n", cancellation)
            .ConfigureAwait(false);
        var program = Path.Combine(root, "peer");
        var start = new ProcessStartInfo(Go, ["build", "-o", program, "peer"])
        {
            WorkingDirectory = folder,
            RedirectStandardError = true,
        };
        start.Environment["GO111MODULE"] = "off";
        start.Environment["GOPATH"] = $"{root}:{Packages}";
        start.Environment["GOCACHE"] = Path.Combine(Path.GetTempPath(), "egregore-go-cache");
        context.Log("Building the peer of pion ...");
        using var build = Process.Start(start) ?? throw new BenchException("go did not start.");
        var errors = await build.StandardError.ReadToEndAsync(cancellation).ConfigureAwait(false);
        await build.WaitForExitAsync(cancellation).ConfigureAwait(false);
        return build.ExitCode == 0 ? program : throw new BenchException($"pion's peer does not build: {errors}");
    }
}
