using System.Security.Cryptography;
using System.Text;

namespace Egregore.Cli.Export;

/// <summary>Files to write, by relative path. They start as copies of engines/, which this assembly embeds.</summary>
internal sealed class EngineFiles : Dictionary<string, byte[]>
{
    /// <summary>The files of a folder of engines/.</summary>
    public static EngineFiles Of(string folder)
    {
        var files = new EngineFiles();
        var (assembly, prefix) = (typeof(EngineFiles).Assembly, $"engines/{folder}/");
        foreach (var resource in assembly.GetManifestResourceNames())
        {
            // A build on Windows writes backslashes.
            var path = resource.Replace('\\', '/');
            if (!path.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            using var stream = assembly.GetManifestResourceStream(resource)!;
            stream.ReadExactly(files[path[prefix.Length..]] = new byte[stream.Length]);
        }

        return files;
    }

    public void AddSource(string path, string code) => this[path] = Encoding.UTF8.GetBytes(SourceText.Tidy(code));

    /// <summary>Eight digits that change with the files' contents.</summary>
    public string Hash() => Convert.ToHexStringLower(SHA256.HashData([.. Values.SelectMany(bytes => bytes)]), 0, 4);

    /// <summary>Skips unchanged files, so that builds and editors have nothing to do for them.</summary>
    public void WriteTo(string folder)
    {
        foreach (var (name, bytes) in this)
        {
            var file = new FileInfo(Path.Combine(folder, name));
            if (file.Exists && File.ReadAllBytes(file.FullName).AsSpan().SequenceEqual(bytes))
                continue;
            file.Directory!.Create();
            // Writing into a library would crash a program that has loaded it.
            file.Delete();
            File.WriteAllBytes(file.FullName, bytes);
        }
    }

    /// <summary>Deletes what an earlier export has left directly in a subfolder that only exports write to.</summary>
    public void Prune(string folder, string subfolder)
    {
        foreach (var file in Directory.GetFiles(Path.Combine(folder, subfolder)))
        {
            if (!ContainsKey(subfolder + Path.GetFileName(file)))
                File.Delete(file);
        }
    }
}
