using System.CommandLine;
using Egregore.Cli.Dev;
using Egregore.Server;
using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Cli.Commands;

/// <summary>
/// Keeps the server's code out of a C# client for browsers. Egregore.Client.targets runs it, with a folder whose
/// <c>inputs.txt</c> lists the client's assemblies. That folder gets stripped copies of the rules, and
/// <c>omitted.txt</c>, which lists their originals and the libraries that only the server uses.
/// </summary>
internal sealed class StripClientCommand : Command
{
    private readonly Argument<string> _folder = new("folder");
    private readonly Option<bool> _optimize = new("--optimize");

    public StripClientCommand()
        : base("strip-client", "Remove the server's code from a C# client for browsers")
    {
        Hidden = true;
        Add(_folder);
        Add(_optimize);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var folder = result.GetValue(_folder)!;
        var inputs = File.ReadAllLines(Path.Combine(folder, "inputs.txt"));
        var game = FindGame(inputs);
        var own = Array.FindAll(inputs, path => !IsBeside(game, path));
        var paths = inputs.ToDictionary(path => Path.GetFileName(path));
        foreach (var file in BrowserAssembly.CollectForClient(GameLibrary.Load(game).GetType().Assembly, own))
        {
            paths[file.Name] = Path.Combine(folder, file.Name);
            File.WriteAllBytes(paths[file.Name], (result.GetValue(_optimize) ? file.Optimized : file).Bytes);
        }

        var used = WithReferences(own, paths);
        foreach (var copy in Directory.GetFiles(folder, "*.dll").Except(used))
            File.Delete(copy);
        File.WriteAllLines(Path.Combine(folder, "omitted.txt"), inputs.Except(used));
        return ExitCodes.Success;
    }

    /// <summary>The project of rules whose output has all the others.</summary>
    private static string FindGame(string[] inputs)
    {
        var rules = Array.FindAll(inputs, path => File.Exists(path + GameProject.Extension));
        return Array.Find(rules, game => rules.All(other => IsBeside(game, other)))
            ?? throw new EgregoreEnvironmentException(
                "a client for browsers needs a ProjectReference to exactly one game, so that the build can remove the "
                    + "server's code"
            );
    }

    private static bool IsBeside(string game, string library) =>
        File.Exists(Path.Combine(Path.GetDirectoryName(game)!, Path.GetFileName(library)));

    private static List<string> WithReferences(string[] start, Dictionary<string, string> paths)
    {
        List<string> found = [.. start];
        for (var i = 0; i < found.Count; i++)
        {
            using var module = ModuleDefinition.ReadModule(found[i]);
            foreach (var reference in module.AssemblyReferences)
            {
                if (paths.TryGetValue(reference.Name + ".dll", out var path) && !found.Contains(path))
                    found.Add(path);
            }
        }

        return found;
    }
}
