using System.CommandLine;

namespace Egregore.Hosts.Server;

/// <summary><c>egregore GAME.dll host-assemblies FOLDER</c>, a step of <c>dotnet publish</c>.</summary>
internal sealed class HostAssembliesCommand : Command
{
    private readonly Argument<string> _folder = new("folder");

    public HostAssembliesCommand(HostsServer module)
        : base("host-assemblies", "Write the assemblies with which a browser hosts the game")
    {
        Hidden = true;
        Add(_folder);
        SetAction(result =>
        {
            var folder = Directory.CreateDirectory(result.GetValue(_folder)!).FullName;
            foreach (var file in HostProgram.Collect(module.Game!))
                File.WriteAllBytes(Path.Combine(folder, file.Name), file.Optimized.Bytes);
        });
    }
}
