using System.Net.Http.Json;
using System.Runtime.Versioning;
using System.Text.Json;
using Egregore.Client.Internal;
using Egregore.Protocol;
using Egregore.Tools.Bench.Net;
using Egregore.Tools.Bench.Worlds;

namespace Egregore.Tools.Bench.Load;

/// <summary>Heroes all over Orchard's valley, or in one crowd. A real client, the probe, watches them move.</summary>
[SupportedOSPlatform("linux")]
internal abstract class Heroes(bool isCrowd) : Scenario
{
    /// <summary>The crowd's hunting ground, among the slimes, and the place of the probe.</summary>
    public static readonly Position Plaza = Position.At(91.5, 46.5);

    private ChildProcess? _probe;
    private Dictionary<string, double[]> _seen = [];

    public override int TickRateHz => 20;

    public override int FirstLoad => 100;

    protected abstract string[] ProbeCommand { get; }

    public override async Task OnStartedAsync(LoadedServer server, CancellationToken cancellation)
    {
        _probe = server.StartOn(LoadedServer.ClientsCore, [.. ProbeCommand, "probe", $"{server.Http.BaseAddress}"]);
        await _probe.ReadAsync("playing", NetProgram.WaitTimeout, cancellation);
    }

    public override async Task BeginStepAsync(CancellationToken cancellation) => _seen = await LookAsync(cancellation);

    public override async Task<string?> CheckStepAsync(CancellationToken cancellation)
    {
        var seen = await LookAsync(cancellation);
        var moved = seen.Count(one => !one.Value.SequenceEqual(_seen.GetValueOrDefault(one.Key, [])));
        return 2 * moved > seen.Count ? null : $"the probe saw {moved} of {seen.Count} players move";
    }

    public override ValueTask DisposeAsync() => _probe?.DisposeAsync() ?? base.DisposeAsync();

    protected Hunter CreateHunter(int index)
    {
        var ground = isCrowd ? Plaza : Adventurer.GroundOf(index);
        return new Hunter(ground, index) { Here = Hunter.Around(ground, new Random(LoadRun.ClientsMax + index)) };
    }

    private Task<Dictionary<string, double[]>> LookAsync(CancellationToken cancellation) =>
        NetProgram.QueryAsync<Dictionary<string, double[]>>(_probe!, cancellation);
}

/// <summary>The sample on our server.</summary>
[SupportedOSPlatform("linux")]
internal sealed class OrchardHeroes(bool isCrowd) : Heroes(isCrowd)
{
    public override string Title => nameof(Orchard);

    protected override string[] ProbeCommand => NetProgram.Command;

    public override string[] Command(string folder) => OurServer(nameof(Orchard), folder);

    public override async Task<LightClient> JoinAsync(LoadedServer server, int index, CancellationToken cancellation)
    {
        var hunter = CreateHunter(index);
        using var key = EcdsaP256.Create();
        var spawn = new Spawn(key.Peer.High, key.Peer.Low, hunter.Here.X, hunter.Here.Y);
        await server.Process.WriteAsync(JsonSerializer.Serialize(spawn));
        var ticket = await new ServerLogin(server.Http).TicketAsync(key, cancellation);
        return new OrchardPlayer(await ConnectAsync(server, "/ws", index), ticket, index, hunter);
    }
}

/// <summary>A plainer twin of the sample on Colyseus.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ColyseusHeroes(BenchContext context, bool isCrowd) : Heroes(isCrowd)
{
    public override string Title => "Colyseus";

    protected override string[] ProbeCommand => ["node", Path.Combine(context.PeersDirectory, "crowd-colyseus.mjs")];

    public override string[] Command(string folder)
    {
        var lairs = JsonSerializer.Serialize(Adventurer.Lairs.Select(at => new[] { at.X, at.Y }));
        return [.. ProbeCommand, "crowd", lairs, LoadedServer.CertificateIn(folder)];
    }

    public override async Task<LightClient> JoinAsync(LoadedServer server, int index, CancellationToken cancellation)
    {
        var hunter = CreateHunter(index);
        var start = JsonSerializer.Serialize(new { x = hunter.Here.X, y = hunter.Here.Y });
        using var options = new StringContent(start, encoding: null, "application/json");
        var route = new Uri("/matchmake/join/valley", UriKind.Relative);
        using var reply = await server.Http.PostAsync(route, options, cancellation);
        var seat = await reply.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Reservation>(cancellation);
        var path = $"/{seat!.ProcessId}/{seat.RoomId}?sessionId={seat.SessionId}";
        return new ColyseusPlayer(await ConnectAsync(server, path, index), hunter);
    }

    private sealed record Reservation(string ProcessId, string RoomId, string SessionId);
}
