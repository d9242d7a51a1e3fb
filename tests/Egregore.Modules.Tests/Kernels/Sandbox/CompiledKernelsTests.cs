using Egregore.Kernels.Work;
using Egregore.Protocol;
using Xunit;

namespace Egregore.Sandbox.Tests;

/// <summary>
/// The disk cache of compiled kernels. A file is used only if it is intact and was written for this folder; otherwise
/// the kernel is recompiled.
/// </summary>
public sealed class CompiledKernelsTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("egregore-compiled-").FullName;
    private readonly (KernelHash Hash, byte[] Module) _echo = Kernels.Echo();
    private readonly (KernelHash Hash, byte[] Module) _other = Kernels.Answering(0);

    private string Folder => Path.Combine(_root, "kernels");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void A_kernel_is_compiled_once_for_all_processes()
    {
        Assert.True(Compiles(_echo));
        Assert.False(Compiles(_echo));
        Assert.True(Compiles(_other));
        Assert.False(Compiles(_other));
    }

    public static TheoryData<string, Func<byte[], byte[]>> Damages =>
        new()
        {
            { "empty", _ => [] },
            { "cut", file => file[..(file.Length / 2)] },
            { "a flipped bit", file => [.. file[..^100], (byte)(file[^100] ^ 1), .. file[^99..]] },
            { "a flipped bit in the seal", file => [(byte)(file[0] ^ 1), .. file[1..]] },
            { "longer", file => [.. file, 0] },
            { "without a seal", file => file[32..] },
        };

    [Theory]
    [MemberData(nameof(Damages))]
    public void A_damaged_file_is_recompiled(string what, Func<byte[], byte[]> damage)
    {
        Assert.True(Compiles(_echo));
        var file = Assert.Single(Files(Folder));
        File.WriteAllBytes(file, damage(File.ReadAllBytes(file)));
        Assert.True(Compiles(_echo), what);
        Assert.False(Compiles(_echo), what);
    }

    [Fact]
    public void A_file_from_elsewhere_or_of_another_kernel_is_not_trusted()
    {
        Assert.True(Compiles(_echo));
        var echo = Assert.Single(Files(Folder));
        Assert.True(Compiles(_other));
        var other = Files(Folder).Single(file => file != echo);
        File.Copy(other, echo, overwrite: true);
        Assert.True(Compiles(_echo));

        var elsewhere = Path.Combine(_root, "elsewhere");
        Assert.True(Compiles(_echo, elsewhere));
        File.Copy(Assert.Single(Files(elsewhere)), echo, overwrite: true);
        Assert.True(Compiles(_echo));
    }

    [Fact]
    public void The_least_recently_used_file_is_evicted()
    {
        Assert.True(Compiles(_echo));
        var echo = Assert.Single(Files(Folder));
        // A sparse file that fills the cache, and was used between the two kernels.
        var large = Path.Combine(Folder, "large.compiled");
        using (var file = File.Create(large))
            file.SetLength(CompiledKernels.BytesMax - new FileInfo(echo).Length * 3 / 2);
        File.SetLastWriteTimeUtc(echo, new DateTime(2000, 1, 1, 0, 0, 0, DateTimeKind.Utc));
        Assert.True(Compiles(_other));
        Assert.Equal((false, true, 2), (File.Exists(echo), File.Exists(large), Files(Folder).Count()));
    }

    [Fact]
    public void A_folder_that_other_users_can_access_is_not_used()
    {
        if (OperatingSystem.IsWindows())
            return;
        Directory.CreateDirectory(Folder);
        File.SetUnixFileMode(Folder, (UnixFileMode)0b111_101_101);
        Assert.True(Compiles(_echo));
        Assert.True(Compiles(_echo));
        Assert.Empty(Directory.EnumerateFiles(Folder));
    }

    private static IEnumerable<string> Files(string folder) => Directory.EnumerateFiles(folder, "*.compiled");

    /// <summary>
    /// Whether a process that starts now has to compile the kernel; in either case, the kernel must run.
    /// </summary>
    private bool Compiles((KernelHash Hash, byte[] Module) kernel, string? folder = null)
    {
        var cache = new Watched(new CompiledKernels(folder ?? Folder));
        using var sandbox = new KernelSandbox(null, TimeProvider.System, cache);
        sandbox.Load(kernel.Hash, kernel.Module);
        Assert.Equal(WorkFault.None, sandbox.Run(kernel.Hash, [], [1], 1_000, 1).Fault);
        return cache.Written;
    }

    /// <summary>Records whether a kernel had to be compiled.</summary>
    private sealed class Watched(CompiledKernels kernels) : ICompiledKernels
    {
        public bool Written { get; private set; }

        public ReadOnlyMemory<byte> Read(KernelHash kernel) => kernels.Read(kernel);

        public void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled)
        {
            Written = true;
            kernels.Write(kernel, compiled);
        }
    }
}
