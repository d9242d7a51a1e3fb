using System.Text;
using System.Xml.Linq;
using Egregore.Cli.Retargeting;
using Egregore.Server.Pages;
using Mono.Cecil;

namespace Egregore.Cli.Export;

/// <summary>
/// A Unity package with the engine's client and a game without its server code, for .NET Standard 2.1.
/// </summary>
internal static class UnityPackage
{
    private const int GapsMax = 20;

    /// <summary>Names what the last export has written. Unity ignores a file whose name begins with a dot.</summary>
    private const string ListOfFiles = ".exported";

    /// <summary>These lie beside the command line's own assembly.</summary>
    private static readonly string[] Engine = "Client Client.Core Game Protocol WebRtc World".Split();

    /// <exception cref="EgregoreEnvironmentException">The game cannot run in Unity, or a build has failed.</exception>
    public static async Task ExportAsync(Game game, string folder, bool allowsDifferences, CancellationToken cancel)
    {
        var files = Assemble(game.GetType(), await BuildPolyfillsAsync(game.GetType(), cancel), allowsDifferences);
        files.WriteTo(folder);
        RemoveEarlier(files, folder);
        foreach (var omitted in OmittedParts.Of(game))
            Console.WriteLine(omitted);
    }

    /// <param name="game">The game's class.</param>
    /// <param name="polyfills">The output of engines/polyfills.</param>
    /// <param name="allowsDifferences">Whether the game may use what computes other results under Mono.</param>
    /// <exception cref="EgregoreEnvironmentException">The game's code uses what Unity lacks.</exception>
    public static EngineFiles Assemble(Type game, string polyfills, bool allowsDifferences)
    {
        var gameFolder = Path.GetDirectoryName(game.Assembly.Location)!;
        using var retargeter = new Retargeter(AssembliesOf(game), polyfills, gameFolder);
        var files = EngineFiles.Of("unity");
        foreach (var (name, image) in retargeter.Run())
            files[$"Plugins/{name}"] = image;
        var ofGame = retargeter.Gaps.Where(gap => !BrowserAssembly.IsOfEngine(new(gap.Assembly)));
        Refuse([.. ofGame.Where(gap => gap.IsMissing || !allowsDifferences)]);

        var scripts = PagePaths.Find().Web
            ?? throw new EgregoreEnvironmentException("the engine's scripts are not built");
        files["Plugins/WebGL/Egregore.jspre"] = File.ReadAllBytes(Path.Combine(scripts, "Egregore.jspre"));
        files.AddSource("link.xml", LinkXml(game, retargeter.Prototypes));
        files.AddSource("Runtime/ExportedGame.cs", Factory(game));
        AdaptSample(files, game);
        return files;
    }

    /// <summary>The engine's client, and the game's assemblies as browsers get them.</summary>
    public static List<byte[]> AssembliesOf(Type game)
    {
        var folder = Path.GetDirectoryName(game.Assembly.Location)!;
        var rules = BrowserAssembly.CollectRules(game.Assembly).Select(one => one.GetName().Name).ToArray();
        var stripped = BrowserAssembly
            .Collect(game.Assembly, static _ => true)
            .Select(one => rules.Contains(one.AssemblyName) ? WithConstants(one, folder) : one.Bytes);
        List<byte[]> images = [.. Engine.Select(OfEngine), .. stripped];
        if (images.Exists(NamesEffects))
            images.Add(OfEngine("Effects"));
        return images;

        static byte[] OfEngine(string name) =>
            File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, $"Egregore.{name}.dll"));

        static bool NamesEffects(byte[] image)
        {
            using var module = ModuleDefinition.ReadModule(new MemoryStream(image));
            return module.AssemblyReferences.Any(one => one.Name == "Egregore.Effects");
        }
    }

    /// <summary>Deletes the files of an earlier export that this one does not have, and none of the maker's.</summary>
    private static void RemoveEarlier(EngineFiles files, string folder)
    {
        var list = Path.Combine(folder, ListOfFiles);
        var gone = File.Exists(list) ? File.ReadLines(list).Except(files.Keys).ToHashSet() : [];
        foreach (var file in Directory.GetFiles(folder, "*", SearchOption.AllDirectories))
        {
            if (!gone.Contains(Path.GetRelativePath(folder, file).Replace('\\', '/')))
                continue;
            File.Delete(file);
            // Unity keeps the identity of a file beside it.
            File.Delete(file + ".meta");
        }

        File.WriteAllLines(list, files.Keys.Order(StringComparer.Ordinal));
    }

    /// <summary>Puts the game's name in the place of the sample's <c>MyGame</c>.</summary>
    private static void AdaptSample(EngineFiles files, Type game)
    {
        foreach (var name in files.Keys.Where(name => name.StartsWith("Samples~", StringComparison.Ordinal)).ToArray())
        {
            var script = Encoding.UTF8.GetString(files[name]);
            files.AddSource(name, script.Replace("MyGame", game.FullName, StringComparison.Ordinal));
        }
    }

    /// <summary>Restores the public numbers, which scripts compile against. A string may be a secret.</summary>
    private static byte[] WithConstants(BrowserAssembly stripped, string folder)
    {
        using var whole = ModuleDefinition.ReadModule(Path.Combine(folder, stripped.Name));
        var constants = whole
            .GetTypes()
            .Where(type => !Secrecy.OfClient.Hides(type))
            .SelectMany(type => type.Fields)
            .Where(field => field is { IsPublic: true, IsLiteral: true, FieldType.IsPrimitive: true });
        return ServerCodeStripper.Rewrite(stripped.Bytes, folder, module =>
        {
            foreach (var constant in constants)
            {
                var type = module.ImportReference(constant.FieldType);
                var copy = new FieldDefinition(constant.Name, constant.Attributes, type)
                {
                    Constant = constant.Constant,
                };
                module.GetType(constant.DeclaringType.FullName)?.Fields.Add(copy);
            }
        });
    }

    /// <summary>Returns the folder of the assembly and its libraries.</summary>
    private static async Task<string> BuildPolyfillsAsync(Type game, CancellationToken cancel)
    {
        var sources = EngineFiles.Of("polyfills");
        // Each version has its own folder, so that none gets the files of another.
        var folder = ExportBuild.FolderFor(game, $"polyfills-{sources.Hash()}");
        sources.WriteTo(folder);
        string[] alone =
        [
            "-p:ImportDirectoryBuildProps=false",
            "-p:ImportDirectoryBuildTargets=false",
            "-p:ImportDirectoryPackagesProps=false",
        ];
        await ExportBuild.RunAsync(
            folder,
            ["msbuild", "-restore", "-p:OutDir=bin/", .. alone],
            "packages from nuget.org",
            cancel
        );
        return Path.Combine(folder, "bin");
    }

    private static void Refuse(Gap[] gaps)
    {
        // A missing type goes without saying if one of its members is listed.
        var listed = gaps.Where(gap => gap.User.Length > 0 || !gaps.Any(other => IsMemberOf(other, gap)));
        var lines = listed.Select(gap => $"\n  {gap.Describe()}").Distinct().ToArray();
        if (lines is [])
            return;
        var more = lines.Length > GapsMax ? $"\n  and {lines.Length - GapsMax} more" : "";
        var allow = gaps.All(gap => gap.IsMissing)
            ? ""
            : ". If no prediction depends on a difference, pass --allow-differences";
        throw new EgregoreEnvironmentException(
            $"the game's client cannot run in Unity:{string.Concat(lines.Take(GapsMax))}{more}\n"
                + $"Write that another way, or move it into code that only the server runs{allow}"
        );

        static bool IsMemberOf(Gap member, Gap type) =>
            member.Name.StartsWith(type.Name + ".", StringComparison.Ordinal);
    }

    /// <summary>The engine finds parts of a game by reflection, and creates prototypes without a constructor.</summary>
    private static string LinkXml(Type game, List<TypeDefinition> prototypes)
    {
        var rules = BrowserAssembly.CollectRules(game.Assembly).Select(one => one.GetName().Name!).ToArray();
        var whole = rules.Select(name => Kept("assembly", name));
        var inPart =
            from type in prototypes
            group type by type.Module.Assembly.Name.Name into assembly
            where !rules.Contains(assembly.Key)
            select new XElement(
                "assembly",
                new XAttribute("fullname", assembly.Key),
                assembly.Select(type => Kept("type", type.FullName, new XAttribute("required", 0)))
            );
        return new XElement("linker", new XComment($" {SourceText.Notice} "), whole, inPart).ToString();

        static XElement Kept(string kind, string name, params XAttribute[] more) =>
            new(kind, new XAttribute("fullname", name), new XAttribute("preserve", "all"), more);
    }

    private static string Factory(Type game) =>
        $$"""
            // {{SourceText.Notice}}
            namespace Egregore.Unity
            {
                /// <summary>The game that this package was exported from.</summary>
                public static class ExportedGame
                {
                    /// <summary>Each client needs its own instance.</summary>
                    public static Game Create() => new {{SourceText.FullName(game)}}();
                }
            }
            """;
}
