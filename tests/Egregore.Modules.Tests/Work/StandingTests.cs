using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Egregore.Protocol;

namespace Egregore.Tasks.Work.Tests;

/// <summary>Reputations, bans and balances across a restart.</summary>
public sealed class StandingTests
{
    private const long UnixUs = 1_800_000_000_000_000;
    private const long HourUs = 3_600_000_000;

    [Fact]
    public void Reputations_bans_and_balances_are_the_same_after_a_restart()
    {
        var before = Worked();
        var after = Restarted(Write(before));
        foreach (var number in (int[])[1, 2])
            Assert.Equal(before.ReputationOf(number).ToArray(), after.ReputationOf(number).ToArray());
        Assert.Null(after.TryJoin(2));
        Assert.StartsWith("wrong", after.ReputationOf(2).Reason, StringComparison.Ordinal);
        Assert.Equal(50, after.ReputationOf(1).Kernels[0].Sampled);

        // The transfers' numbers continue.
        after.Join(1);
        after.Train(tasks: 1);
        Assert.StartsWith("61,", after.Credits.ToCsv().Split("\r\n")[1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_ban_expires_and_evidence_decays_while_the_server_is_down()
    {
        var bytes = Write(Worked());
        Assert.Equal(1_800_000u, Restarted(bytes, HourUs / 2).ReputationOf(2).BannedMs);
        Assert.NotNull(Restarted(bytes, HourUs).TryJoin(2));
        // Of 60 right results, half the weight is left after seven days.
        Assert.InRange(Restarted(bytes, 7 * 24 * HourUs).ReputationOf(1).Kernels[0].Trust, 967, 969);

        var setBack = Restarted(bytes, -365 * 24 * HourUs);
        Assert.Equal(
            (3_600_000u, 983),
            (setBack.ReputationOf(2).BannedMs, (int)setBack.ReputationOf(1).Kernels[0].Trust)
        );
    }

    [Fact]
    public void The_reputation_with_an_unregistered_kernel_is_kept_until_it_returns()
    {
        var between = Restarted(Write(Worked()));
        between.Work.RemoveKernel(Rig.Kernel);
        Assert.Empty(between.ReputationOf(1).Kernels);
        Assert.Equal(60u, Restarted(Write(between)).ReputationOf(1).Kernels[0].Accepted);
    }

    /// <summary>The file has accounts for the mint, the operator and a funded world.</summary>
    [Fact]
    public void A_file_of_an_earlier_release_opens()
    {
        var rig = Restarted(
            File.ReadAllBytes(Path.Combine(Path.GetDirectoryName(SourcePath())!, "Golden", "standing-1.bin"))
        );
        var (trusted, liar) = (rig.ReputationOf(1), rig.ReputationOf(2));
        Assert.Equal((6_000L, 60u, 0u), (trusted.Balance, trusted.Kernels[0].Accepted, trusted.BannedMs));
        Assert.InRange(trusted.Kernels[0].Sampled, 50, 200);
        Assert.Equal((0L, 4u), (liar.Balance, liar.Kernels[0].Wrong));
        Assert.InRange(liar.BannedMs, 3_590_000u, 3_600_000u);
        Assert.Equal("wrong: the answer is not the kernel's", liar.Reason);
    }

    [Fact]
    public void Damaged_bytes_are_refused_with_the_reason()
    {
        var bytes = Write(Worked());
        Assert.Equal("it is too short", Problem(bytes[..40]));
        Assert.Equal("its checksum is wrong", Problem(bytes[..^1]));
        for (var at = 24; at < bytes.Length; at += 7)
            Assert.Equal("its checksum is wrong", Problem(Changed(bytes, at)));
        Assert.Equal("it has another version", Problem([.. "egregore-standing-2"u8, .. bytes[19..]]));
        Assert.Equal("it has an unknown format", Problem(new byte[200]));
        // Changes the first balance, and recomputes the checksum.
        Assert.Contains("add up", Problem(Sealed(Changed(bytes, 32 + 8 + 4 + 21)[..^32])), StringComparison.Ordinal);
        Assert.Equal("its contents do not match its length", Problem(Sealed([.. bytes[..^32], 0])));
    }

    [Fact]
    public void Any_content_is_read_or_refused_and_never_makes_the_host_overwrite_the_file()
    {
        var bytes = Write(Worked());
        for (var at = 32; at < bytes.Length - 32; at++)
        {
            foreach (var content in (byte[][])[Changed(bytes, at)[..^32], bytes[..at]])
            {
                var rig = new Rig();
                StandingFile.Read(Sealed(content), rig.Work, rig.Credits, rig.Now, UnixUs);
                Assert.Equal(0ul, rig.Work.ReputationVersion + rig.Credits.Version);
                Assert.All(rig.Credits.Balances.Values, balance => Assert.True(balance > 0));
            }
        }
    }

    private static string SourcePath([CallerFilePath] string path = "") => path;

    private static byte[] Write(Rig rig) => StandingFile.Write(rig.Work, rig.Credits, rig.Now, UnixUs);

    /// <summary>Another process, whose clock has just started.</summary>
    private static Rig Restarted(byte[] bytes, long laterUs = 0)
    {
        var rig = new Rig { Now = 5 };
        Assert.Null(StandingFile.Read(bytes, rig.Work, rig.Credits, rig.Now, UnixUs + laterUs));
        return rig;
    }

    private static string Problem(byte[] bytes) => StandingFile.Read(bytes, new Rig().Work, new(), 5, UnixUs) ?? "";

    private static byte[] Changed(byte[] bytes, int at) =>
        [.. bytes[..at], (byte)(bytes[at] ^ 0x41), .. bytes[(at + 1)..]];

    private static byte[] Sealed(byte[] content) => [.. content, .. SHA256.HashData(content)];

    /// <summary>One helper is trusted and paid, and another has just been banned for lying.</summary>
    private static Rig Worked()
    {
        var rig = new Rig(roll: Rig.ServerAudits);
        var trusted = rig.Join(1);
        rig.Train();
        rig.Leave(trusted);
        rig.Join(2);
        for (var i = 0; i < 4; i++)
        {
            rig.Submit();
            rig.AnswerAll([1, 2, 3]);
            rig.CompleteRuns();
        }

        return rig;
    }
}
