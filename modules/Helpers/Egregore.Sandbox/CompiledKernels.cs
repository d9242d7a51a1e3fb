using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using System.Security.Cryptography;
using System.Text;
using Egregore.Kernels.Work;
using Wasmtime;

namespace Egregore.Sandbox;

/// <summary>
/// A disk cache of compiled kernels. They run as native code, so each file has a MAC under a key that only the folder's
/// owner can read. A truncated, damaged, renamed or foreign file is ignored. So is a folder that others can access.
/// </summary>
/// <remarks>
/// A file is 32 bytes of HMAC-SHA256 over its name and contents, then Wasmtime's serialized module. The name is a hash
/// of the kernel, Wasmtime's version and settings, and the processor.
/// </remarks>
public sealed class CompiledKernels : ICompiledKernels
{
    /// <summary>The size limit of the folder. The least recently used files are deleted first.</summary>
    internal const long BytesMax = 256 << 20;

    private const string KeyName = "key";
    private const string Extension = ".compiled";
    private const int MacBytes = 32;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly string Host =
        $"{typeof(Engine).Assembly.GetName().Version} {WasmtimeEngine.Settings} {RuntimeInformation.RuntimeIdentifier}"
        + $" {Processor()}";

    private readonly string _folder;
    private readonly Lazy<byte[]?> _key;

    /// <param name="folder">The folder, which is created if it is missing.</param>
    public CompiledKernels(string folder)
    {
        _folder = Path.GetFullPath(folder);
        _key = new Lazy<byte[]?>(OpenFolder);
    }

    /// <summary><c>egregore/kernels</c> in the user's cache folder; null if the user has none.</summary>
    public static string? UserFolder { get; } = FindUserFolder();

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Read(KernelHash kernel)
    {
        if (_key.Value is not { } key)
            return default;
        var name = NameOf(kernel);
        return Read(Path.Combine(_folder, name), name, key) is { } file ? file.AsMemory(MacBytes) : default;
    }

    /// <inheritdoc/>
    public void Write(KernelHash kernel, ReadOnlyMemory<byte> compiled)
    {
        if (_key.Value is not { } key || MacBytes + compiled.Length > BytesMax)
            return;
        // The rename is atomic, so other processes never see a partial file.
        var partial = Path.Combine(_folder, Path.GetRandomFileName());
        var name = NameOf(kernel);
        try
        {
            using (var file = Create(partial))
            {
                file.Write(Mac(key, name, compiled.Span));
                file.Write(compiled.Span);
            }

            Evict();
            File.Move(partial, Path.Combine(_folder, name), overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk may be full. The next process compiles the kernel again.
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
                file.Length <= MacBytes
                || !CryptographicOperations.FixedTimeEquals(
                    Mac(key, name, file.AsSpan(MacBytes)),
                    file.AsSpan(0, MacBytes)
                )
            )
            {
                return null;
            }

            // Eviction is based on this timestamp.
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return file;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void Evict()
    {
        var files = new DirectoryInfo(_folder)
            .EnumerateFiles()
            .Where(file => file.Name != KeyName)
            .OrderBy(file => file.LastWriteTimeUtc)
            .ToArray();
        // The new file is among them, under its temporary name.
        var over = files.Sum(file => file.Length) - BytesMax;
        foreach (var file in files)
        {
            if (over <= 0)
                return;
            over -= file.Length;
            TryDelete(file.FullName);
        }
    }

    /// <summary>Creates the folder and key if necessary. Returns the key; null if the folder is unusable.</summary>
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
            if (!File.Exists(path) || new FileInfo(path).Length != MacBytes)
            {
                // If two processes race here, the loser's files fail verification and are compiled again.
                var partial = Path.Combine(_folder, Path.GetRandomFileName());
                using (var file = Create(partial))
                    file.Write(RandomNumberGenerator.GetBytes(MacBytes));
                File.Move(partial, path, overwrite: true);
            }

            return IsPrivate(path) && File.ReadAllBytes(path) is { Length: MacBytes } key ? key : null;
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
            // A later eviction deletes it.
        }
    }

    private static byte[] Mac(byte[] key, string name, ReadOnlySpan<byte> compiled)
    {
        using var mac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);
        mac.AppendData(Encoding.UTF8.GetBytes(name));
        mac.AppendData(compiled);
        return mac.GetHashAndReset();
    }

    /// <summary>The processor's model and features. Wasmtime also checks them when it deserializes.</summary>
    private static string Processor()
    {
        if (!X86Base.IsSupported)
            return "";
        var (model, _, first, _) = X86Base.CpuId(1, 0);
        var (_, second, third, _) = X86Base.CpuId(7, 0);
        return $"{model:x} {first:x} {second:x} {third:x}";
    }
}
