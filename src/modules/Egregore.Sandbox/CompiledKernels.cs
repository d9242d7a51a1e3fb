using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using System.Security.Cryptography;
using System.Text;
using Egregore.Work;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>
/// Compiled kernels in a folder of this user's own. What is read there runs as machine code, so each file is sealed
/// with a key that only this folder's owner can read: a file that is cut, damaged, renamed or comes from elsewhere is
/// not looked into, and the kernel is compiled anew. A folder that others may enter is not used.
/// </summary>
/// <remarks>
/// A file is <c>seal 32 | what Wasmtime wrote</c>, the seal being HMAC-SHA256 over the file's name and the rest. The
/// name stands for the kernel, Wasmtime's version and settings, and the processor.
/// </remarks>
public sealed class CompiledKernels : ICompiledKernels
{
    private const string KeyName = "key";
    private const string Extension = ".compiled";
    private const int SealBytes = 32;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string Host =
        $"{typeof(Engine).Assembly.GetName().Version} {WasmtimeEngine.Settings} {RuntimeInformation.RuntimeIdentifier}"
        + $" {Processor()}";

    private readonly string _folder;
    private readonly long _bytesMax;
    private readonly Lazy<byte[]?> _key;

    /// <param name="folder">The folder; made where it is missing.</param>
    /// <param name="bytesMax">Bytes that it may take.</param>
    public CompiledKernels(string folder, long bytesMax)
    {
        _folder = Path.GetFullPath(folder);
        _bytesMax = bytesMax;
        _key = new Lazy<byte[]?>(OpenFolder);
    }

    /// <summary>The folder for what can be made again in this user's home, or null where there is none.</summary>
    public static string? UserFolder { get; } = FindUserFolder();

    /// <inheritdoc/>
    public ReadOnlyMemory<byte>? Read(KernelHash kernel)
    {
        if (_key.Value is not { } key)
            return null;
        var name = NameOf(kernel);
        return Read(Path.Combine(_folder, name), name, key) is { } file ? file.AsMemory(SealBytes) : null;
    }

    /// <inheritdoc/>
    public void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled)
    {
        if (_key.Value is not { } key || SealBytes + compiled.Length > _bytesMax)
            return;
        // Another process may read or write the same file: it appears at once and whole.
        var partial = Path.Combine(_folder, Path.GetRandomFileName());
        var name = NameOf(kernel);
        try
        {
            using (var file = Create(partial))
            {
                file.Write(Seal(key, name, compiled.Span));
                file.Write(compiled.Span);
            }

            MakeRoom();
            File.Move(partial, Path.Combine(_folder, name), overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full disk: the kernel is here, and is compiled again next time.
            TryDelete(partial);
        }
    }

    private static string? FindUserFolder()
    {
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var caches =
            OperatingSystem.IsWindows() ? Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData)
            : Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } named ? named
            : home.Length == 0 ? ""
            : Path.Combine(home, OperatingSystem.IsMacOS() ? "Library/Caches" : ".cache");
        return caches.Length == 0 ? null : Path.Combine(caches, "egregore", "kernels");
    }

    private static string NameOf(KernelHash kernel) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{kernel} {Host}"))) + Extension;

    private static byte[]? Read(string path, string name, byte[] key)
    {
        try
        {
            if (!File.Exists(path))
                return null;
            var file = File.ReadAllBytes(path);
            if (
                file.Length <= SealBytes
                || !CryptographicOperations.FixedTimeEquals(
                    Seal(key, name, file.AsSpan(SealBytes)),
                    file.AsSpan(0, SealBytes)
                )
            )
            {
                return null;
            }

            // The time of its last use says what goes first.
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return file;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void MakeRoom()
    {
        var files = new DirectoryInfo(_folder)
            .EnumerateFiles()
            .Where(file => file.Name != KeyName)
            .OrderBy(file => file.LastWriteTimeUtc)
            .ToArray();
        // The new file is among them under its passing name.
        var over = files.Sum(file => file.Length) - _bytesMax;
        foreach (var file in files)
        {
            if (over <= 0)
                return;
            over -= file.Length;
            TryDelete(file.FullName);
        }
    }

    /// <summary>Makes the folder and its key where they are missing; null where it cannot be used.</summary>
    private byte[]? OpenFolder()
    {
        var path = Path.Combine(_folder, KeyName);
        try
        {
            if (OperatingSystem.IsWindows())
                Directory.CreateDirectory(_folder);
            else
                Directory.CreateDirectory(_folder, Private);
            if (!IsPrivate(_folder))
                return null;
            if (!File.Exists(path) || new FileInfo(path).Length != SealBytes)
            {
                // Two processes may do this at once: what the first one seals is then compiled again.
                var partial = Path.Combine(_folder, Path.GetRandomFileName());
                using (var file = Create(partial))
                    file.Write(RandomNumberGenerator.GetBytes(SealBytes));
                File.Move(partial, path, overwrite: true);
            }

            return IsPrivate(path) && File.ReadAllBytes(path) is { Length: SealBytes } key ? key : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static bool IsPrivate(string path) =>
        OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & ~Private) == 0;

    private static FileStream Create(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new FileStream(path, options);
    }

    private static void TryDelete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It goes another time.
        }
    }

    private static byte[] Seal(byte[] key, string name, ReadOnlySpan<byte> compiled)
    {
        using var seal = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        seal.AppendData(Encoding.UTF8.GetBytes(name));
        seal.AppendData(compiled);
        return seal.GetHashAndReset();
    }

    /// <summary>Names what the processor can do; Wasmtime looks as well when it reads a file.</summary>
    private static string Processor()
    {
        if (!X86Base.IsSupported)
            return "";
        var (model, _, first, _) = X86Base.CpuId(1, 0);
        var (_, second, third, _) = X86Base.CpuId(7, 0);
        return $"{model:x} {first:x} {second:x} {third:x}";
    }
}
