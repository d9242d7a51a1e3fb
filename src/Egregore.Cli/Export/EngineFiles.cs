using System.Text;

namespace Egregore.Cli.Export;

/// <summary>Files to write, by relative path. They start as copies of engines/, which this assembly embeds.</summary>
internal sealed class EngineFiles : Dictionary<string, byte[]>
{
    public static EngineFiles Of(string folder) => new EngineFiles().With(folder, "");

    /// <summary>Adds the files of a folder of engines/, below a path that is empty or ends with a slash.</summary>
    public EngineFiles With(string folder, string below)
    {
        var (assembly, prefix) = (typeof(EngineFiles).Assembly, $"engines/{folder}/");
        foreach (var resource in assembly.GetManifestResourceNames())
        {
            // A build on Windows writes backslashes.
            var path = resource.Replace('\\', '/');
            if (!path.StartsWith(prefix, StringComparison.Ordinal))
                continue;
            using var stream = assembly.GetManifestResourceStream(resource)!;
            stream.ReadExactly(this[below + path[prefix.Length..]] = new byte[stream.Length]);
        }

        return this;
    }

    public void AddSource(string path, string code) => this[path] = Encoding.UTF8.GetBytes(SourceText.Tidy(code));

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
