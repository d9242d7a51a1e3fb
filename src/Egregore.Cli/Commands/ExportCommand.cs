using System.CommandLine;
using System.Runtime.InteropServices;
using Egregore.Cli.Export;
using Egregore.Server;

namespace Egregore.Cli.Commands;

/// <summary><c>egregore export</c>: a game's client for C, Unity or Godot (docs/guides/engines.md).</summary>
internal sealed class ExportCommand : Command
{
    private readonly Argument<string?> _game = new("game")
    {
        Description = "The game's library, such as bin/Release/net11.0/MyGame.dll" + GameLibrary.DefaultHelp,
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string> _for = new("--for")
    {
        Description = "c: a native library with headers; unity: a UPM package (preview); godot: an addon for GDScript",
        DefaultValueFactory = _ => "c",
    };
    private readonly Option<string> _out = new("--out")
    {
        Description = "A new or empty folder, or that of an earlier export",
        Required = true,
    };
    private readonly Option<string?> _runtime = new("--runtime")
    {
        Description = "For c and godot: the native library's platform, such as osx-x64 [default: this machine's]",
    };
    private readonly Option<bool> _allowDifferences = new("--allow-differences")
    {
        Description =
            "For unity: accept members of .NET whose results differ there. A prediction that uses one desyncs",
    };

    public ExportCommand()
        : base("export", "Build the game's client for C, Unity or Godot, without the server's code")
    {
        _for.AcceptOnlyFromAmong("c", "unity", "godot");
        _runtime.AcceptLegalFileNamesOnly();
        Add(_game);
        Add(_for);
        Add(_out);
        Add(_runtime);
        Add(_allowDifferences);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancel)
    {
        var game = GameLibrary.Load(GameLibrary.Find(result.GetValue(_game)));
        var (target, folder) = (result.GetValue(_for)!, result.GetValue(_out)!);
        var runtime = result.GetValue(_runtime) ?? PortableRuntime();
        try
        {
            Claim(folder, target);
            if (target == "unity")
                await UnityPackage.ExportAsync(game, folder, result.GetValue(_allowDifferences), cancel);
            else
                await ExportNativeAsync(new GameApi(game), folder, target, runtime, cancel);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new EgregoreEnvironmentException($"cannot export to {folder}: {e.Message}", e);
        }

        Console.WriteLine($"Exported {game.GetType().Name} to {folder}");
        return ExitCodes.Success;
    }

    /// <summary>Marks the folder, so that an export never overwrites files of other origin.</summary>
    private static void Claim(string folder, string target)
    {
        var marker = Path.Combine(folder, $".egregore-{target}");
        if (Directory.CreateDirectory(folder).EnumerateFileSystemInfos().Any() && !File.Exists(marker))
            throw new IOException($"it is neither empty nor an earlier export for {target}; specify a new folder");
        File.WriteAllText(marker, "`egregore export` overwrites the files in this folder.\n");
    }

    private static async Task ExportNativeAsync(
        GameApi api,
        string folder,
        string target,
        string runtime,
        CancellationToken cancel
    )
    {
        if (target == "godot" && !runtime.EndsWith("64", StringComparison.Ordinal))
            throw new ArgumentException($"the Godot addon needs a 64-bit platform, not {runtime}");
        var (files, below) =
            target == "godot" ? (ExportTargets.Godot(api), $"bin/{runtime}/") : (ExportTargets.C(api), "");
        Console.WriteLine($"Compiling the client for {runtime}. The first time takes a minute or more.");
        foreach (var library in await NativeBuild.RunAsync(api, runtime, cancel))
        {
            if (target == "c" || Path.GetExtension(library) != ".lib")
                files[below + Path.GetFileName(library)] = await File.ReadAllBytesAsync(library, cancel);
        }

        files.WriteTo(folder);
        if (target == "godot")
            ExportTargets.GodotManifest(folder).WriteTo(folder);
    }

    /// <summary>A Linux distribution's own .NET calls its platform <c>ubuntu.24.04-x64</c>, for example.</summary>
    private static string PortableRuntime() =>
        RuntimeInformation.RuntimeIdentifier.Split('-') is [var system, .., var processor] && system.Contains('.')
            ? $"linux-{processor}"
            : RuntimeInformation.RuntimeIdentifier;
}
