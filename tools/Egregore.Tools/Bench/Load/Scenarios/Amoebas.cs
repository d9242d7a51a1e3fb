using System.Runtime.Versioning;

namespace Egregore.Tools.Bench.Load;

/// <summary>Players in the one dish of Amoeba.</summary>
[SupportedOSPlatform("linux")]
internal sealed class Amoebas : Scenario
{
    public override string Title => nameof(Amoeba);

    public override int TickRateHz => Amoeba.TicksPerSecond;

    public override int FirstLoad => 100;

    public override string[] Command(string folder) => OurServer(nameof(Amoeba), folder);

    public override async Task<LightClient> JoinAsync(LoadedServer server, int index, CancellationToken cancellation)
    {
        var ticket = await LogInAsync(server, cancellation);
        return new AmoebaPlayer(await ConnectAsync(server, "/ws", index), ticket, index);
    }
}
