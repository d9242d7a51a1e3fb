using System.Runtime.Versioning;
using Egregore.Client.Internal;

namespace Egregore.Tools.Bench.Load;

/// <summary>Full rooms of Football without direct links, as rated ones are.</summary>
[SupportedOSPlatform("linux")]
internal sealed class FootballRooms : Scenario
{
    public override string Title => nameof(Football);

    public override int TickRateHz => Football.TicksPerSecond;

    public override int FirstLoad => 16;

    public override int ClientsPerLoad => Seating.Seats;

    public override int WorldsAt(int load) => load;

    public override string[] Command(string folder) => OurServer(nameof(Football), folder);

    public override async Task<LightClient> JoinAsync(LoadedServer server, int index, CancellationToken cancellation)
    {
        var room = await new ServerLogin(server.Http).RoomAsync($"room{index / ClientsPerLoad}", cancellation);
        var ticket = await LogInAsync(server, cancellation);
        return new FootballPlayer(await ConnectAsync(server, $"/ws/{room}", index), ticket, index);
    }
}
