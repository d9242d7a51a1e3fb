using System.CommandLine;
using System.Reflection;
using System.Reflection.PortableExecutable;
using Egregore.Cli.Dev;
using Egregore.Modules;
using Egregore.Server;
using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Cli.Commands;

/// <summary>
/// Keeps the server's code out of a C# client. The package Egregore.Client runs it, with a folder whose
/// <c>inputs.txt</c> lists the client's assemblies, its own first. That folder gets stripped copies of the rules, and
/// <c>omitted.txt</c>, which lists their originals and the libraries that only the server uses.
/// </summary>
internal sealed class StripClientCommand : Command
{
    private const string LocalRooms = "Egregore.Hosts.Native.dll";

    // A module finds it by its name, to run kernels. Browsers run them themselves.
    private const string Sandbox = "Egregore.Sandbox.dll";

    private static readonly string[] Servers = ["Egregore.Server", "Egregore.Testing"];

    private readonly Argument<string> _folder = new("folder");
    private readonly Option<bool> _browser = new("--browser");
    private readonly Option<bool> _optimize = new("--optimize");

    public StripClientCommand()
        : base("strip-client", "Remove the server's code from a C# client")
    {
        Hidden = true;
        Add(_folder);
        Add(_browser);
        Add(_optimize);
        SetAction(Run);
    }

    private int Run(ParseResult result)
    {
        var folder = result.GetValue(_folder)!;
        var isBrowser = result.GetValue(_browser);
        var inputs = File.ReadAllLines(Path.Combine(folder, "inputs.txt")).Where(IsManaged).ToArray();
        var isStripped = isBrowser || (inputs.Any(HasRules) && !DeclaresGame(inputs[0]) && !RunsServer(inputs));
        var used = isStripped ? Strip(inputs, folder, isBrowser, result.GetValue(_optimize)) : [.. inputs];
        foreach (var copy in Directory.GetFiles(folder, "*.dll").Except(used))
            File.Delete(copy);
        File.WriteAllLines(Path.Combine(folder, "omitted.txt"), inputs.Except(used));
        return ExitCodes.Success;
    }

    /// <summary>Writes the copies of the rules, and returns the paths of all assemblies that the client uses.</summary>
    private static List<string> Strip(string[] inputs, string folder, bool isBrowser, bool optimizes)
    {
        var game = FindGame(inputs);
        var own = Array.FindAll(inputs, path => !IsBeside(game, path));
        var paths = inputs.DistinctBy(Path.GetFileName).ToDictionary(path => Path.GetFileName(path));
        var type = GameLibrary.Load(game).GetType();
        var secrecy = paths.ContainsKey(LocalRooms) ? Secrecy.OfHost : Secrecy.OfClient;
        if (secrecy.IsHost && new HostCheck(type).Problems is [_, ..] problems)
            throw new EgregoreEnvironmentException($"EGGAME029: {string.Join(' ', problems)}");
        foreach (var file in BrowserAssembly.StripRules(type.Assembly, secrecy, own).Values)
        {
            paths[file.Name] = Path.Combine(folder, file.Name);
            File.WriteAllBytes(paths[file.Name], (optimizes ? file.Optimized : file).Bytes);
        }

        // A program may name its game only in a file or by reflection.
        List<string> roots = [.. own, paths[Path.GetFileName(game)]];
        if (!isBrowser && paths.TryGetValue(Sandbox, out var sandbox))
            roots.Add(sandbox);
        if (secrecy.IsHost)
        {
            // A room finds the parts of modules by their names too.
            var ofGame = BrowserAssembly.CollectOriginals(type.Assembly).Select(one => one.GetName());
            var libraries = ofGame.Where(name => !BrowserAssembly.IsOfEngine(name)).Select(name => name.Name + ".dll");
            roots.AddRange([.. paths.Keys.Except(libraries).Select(name => paths[name]).Except(roots)]);
        }

        return WithReferences(roots, paths);
    }

    /// <summary>Whether the program needs the whole game. What the game itself references does not count.</summary>
    private static bool RunsServer(string[] inputs)
    {
        var projects = Array.FindAll(inputs, IsProjectOfRules);
        return inputs
            .Where(path => !BrowserAssembly.IsOfEngine(AssemblyName.GetAssemblyName(path)))
            .Where(path => !projects.Any(project => IsBeside(project, path)))
            .SelectMany(ReferencesOf)
            .Any(Servers.Contains);
    }

    /// <summary>The project of rules whose output has all the others.</summary>
    private static string FindGame(string[] inputs)
    {
        var rules = Array.FindAll(inputs, IsProjectOfRules);
        return Array.Find(rules, game => rules.All(other => IsBeside(game, other)))
            ?? throw new EgregoreEnvironmentException(
                "a client needs a ProjectReference to exactly one game, so that the build can remove the server's code"
            );
    }

    private static bool IsProjectOfRules(string path) => File.Exists(path + GameProject.Extension);

    private static bool IsBeside(string game, string library) =>
        File.Exists(Path.Combine(Path.GetDirectoryName(game)!, Path.GetFileName(library)));

    /// <summary>A native library for Windows has the same extension.</summary>
    private static bool IsManaged(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        return file.HasMetadata;
    }

    private static bool HasRules(string path)
    {
        using var assembly = AssemblyDefinition.ReadAssembly(path);
        return assembly.CustomAttributes.Any(one => one.AttributeType.FullName == typeof(RulesAttribute).FullName);
    }

    private static bool DeclaresGame(string path)
    {
        using var module = ModuleDefinition.ReadModule(path);
        return module.GetTypes().Any(type => type.BaseType?.FullName == typeof(Game).FullName);
    }

    private static string[] ReferencesOf(string path)
    {
        using var module = ModuleDefinition.ReadModule(path);
        return [.. module.AssemblyReferences.Select(reference => reference.Name)];
    }

    private static List<string> WithReferences(List<string> roots, Dictionary<string, string> paths)
    {
        List<string> found = [.. roots];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var name in ReferencesOf(found[i]))
            {
                if (paths.TryGetValue(name + ".dll", out var path) && !found.Contains(path))
                    found.Add(path);
            }
        }

        return found;
    }
}
