using System.Security.Cryptography;
using Egregore.Helpers.Lend;
using Egregore.Kernels.Work;

namespace Egregore.Lend.Tests;

/// <summary>The helper's policies: when it pauses, how long it rests, and which key it uses.</summary>
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
public sealed class PolicyTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lend-policy");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void It_pauses_while_other_programs_are_busy_and_resumes_when_they_are_clearly_idle()
    {
        var detection = new IdleDetection(_folder.FullName, "/none", 0.5, onBattery: true);
        Assert.Null(PauseReason(busy: 0, idle: 0, own: 0));
        // All processors are busy, but with this program's own work.
        Assert.Null(PauseReason(busy: 100, idle: 0, own: 100));
        Assert.Equal(0, detection.OthersShare);
        Assert.Contains("60 %", PauseReason(busy: 160, idle: 40, own: 100)!, StringComparison.Ordinal);
        // Between the two thresholds, the state does not change.
        Assert.NotNull(PauseReason(busy: 200, idle: 100, own: 100));
        Assert.Null(PauseReason(busy: 230, idle: 170, own: 100));
        Assert.Null(PauseReason(busy: 270, idle: 230, own: 100));
        // A machine without this file can still lend.
        File.Delete(Path.Combine(_folder.FullName, "stat"));
        Assert.Null(detection.PauseReason(0));

        string? PauseReason(long busy, long idle, long own)
        {
            File.WriteAllText(
                Path.Combine(_folder.FullName, "stat"),
                $"cpu  {busy} 0 0 {idle} 0 0 0 0 0 0\ncpu0 1 1 1 1\n"
            );
            return detection.PauseReason(own);
        }
    }

    [Theory]
    [InlineData("Battery", "System", "Discharging", true)]
    [InlineData("Battery", "System", "Charging", false)]
    [InlineData("Battery", "Device", "Discharging", false)]
    [InlineData("Mains", "System", "Discharging", false)]
    public void A_discharging_system_battery_pauses_the_helper(string type, string scope, string status, bool pauses)
    {
        var supply = _folder.CreateSubdirectory("BAT1").FullName;
        File.WriteAllText(Path.Combine(supply, "type"), type + "\n");
        File.WriteAllText(Path.Combine(supply, "scope"), scope + "\n");
        File.WriteAllText(Path.Combine(supply, "status"), status + "\n");
        Assert.Equal(
            pauses,
            new IdleDetection("/none", _folder.FullName, 1, onBattery: false).PauseReason(0) is not null
        );
        Assert.Null(new IdleDetection("/none", _folder.FullName, 1, onBattery: true).PauseReason(0));
    }

    [Theory]
    [InlineData(1, 0.3)]
    [InlineData(0.5, 0.3)]
    [InlineData(0.25, 7)]
    [InlineData(0.1, 200)]
    public void A_worker_runs_at_most_its_share_of_the_time(double share, double runMs)
    {
        var exactMs = runMs * (1 - share) / share;
        var rest = WorkerSlot.RestAfter(TimeSpan.FromMilliseconds(runMs), share);
        Assert.InRange(rest.TotalMilliseconds, exactMs, share == 1 ? 0 : exactMs + 1);
    }

    [Fact]
    public void A_key_is_created_once_with_owner_only_access_and_refused_if_others_can_read_it()
    {
        var path = Path.Combine(_folder.FullName, "keys", "helper.pem");
        using var created = HelperIdentity.Load(path);
        using var reloaded = HelperIdentity.Load(path);
        Assert.Equal(created.Peer, reloaded.Peer);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        using var nameless = HelperIdentity.Load(null);
        Assert.NotEqual(created.Peer, nameless.Peer);
        // As a game client stores it.
        File.WriteAllBytes(path, nameless.ExportPrivateKey());
        using var players = HelperIdentity.Load(path);
        Assert.Equal(nameless.Peer, players.Peer);

        File.SetUnixFileMode(path, File.GetUnixFileMode(path) | UnixFileMode.GroupRead);
        Assert.Contains(
            "chmod 600",
            Assert.Throws<EgregoreEnvironmentException>(() => HelperIdentity.Load(path)).Message,
            StringComparison.Ordinal
        );
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        foreach (
            var text in (string[])
                [
                    "",
                    "nonsense",
                    PemEncoding.WriteString("PRIVATE KEY", [1, 2, 3]),
                    PemEncoding.WriteString("CERTIFICATE", [1, 2, 3]),
                ]
        )
        {
            File.WriteAllText(path, text);
            Assert.Contains(
                "--identity",
                Assert.Throws<EgregoreEnvironmentException>(() => HelperIdentity.Load(path)).Message,
                StringComparison.Ordinal
            );
        }
    }

    [Fact]
    public void Blocks_are_bounded_by_count_and_bytes_and_verified_against_their_hash()
    {
        var cache = new BlobCache(2, 10);
        byte[] a = [1, 2, 3],
            b = [4, 5, 6],
            c = [7, 8, 9],
            large = new byte[11];
        foreach (var block in (byte[][])[a, b, c])
            Assert.Equal(block, cache.GetOrAdd(KernelHash.Of(block), block).ToArray());
        Assert.True(cache.GetOrAdd(KernelHash.Of(a)).IsEmpty);
        Assert.Equal(c, cache.GetOrAdd(KernelHash.Of(c)).ToArray());
        Assert.False(cache.GetOrAdd(KernelHash.Of(large), large).IsEmpty);
        Assert.True(cache.GetOrAdd(KernelHash.Of(large)).IsEmpty);
        Assert.True(cache.GetOrAdd(KernelHash.Of(a), b).IsEmpty);
        Assert.Equal([KernelHash.Of(b), KernelHash.Of(c)], cache.Hashes);
    }
}
