using System.Runtime.InteropServices;
using Egregore.Client;
using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Protocol;
using Egregore.WebRtc;
using Egregore.World;
using Egregore.World.Journal;

namespace Tour.Host;

internal enum Cheat
{
    None,

    /// <summary>Its clock runs twice as fast.</summary>
    Speed,

    /// <summary>It sends its peers one direction, and the server the opposite one.</summary>
    Lie,
}

/// <summary>
/// A client with its own key, socket and WebRTC links, which walks in circles. <see cref="GameClient"/> cannot cheat,
/// so this one is assembled from the same parts.
/// </summary>
internal sealed class Bot : IAsyncDisposable
{
    private const double MsPerRadian = 900;
    private const double PullPerUnit = 15;

    /// <summary>Like a person, it holds a direction for a while.</summary>
    private const int HoldMs = 800;

    private readonly EcdsaP256 _key = EcdsaP256.Create();
    private readonly double _phase = Random.Shared.NextDouble() * Math.Tau;
    private readonly IMotion _motion;
    private readonly RtcEndpoint _port;
    private readonly NativePlatform _host;
    private readonly Task _connecting;
    private TopDownInput _input;
    private long _steeredMs;
    private long? _cheatsSinceMs;

    public Bot(
        string name,
        WorldDefinition world,
        string room,
        ServerLogin login,
        RtcEndpoint port,
        CancellationToken cancel
    )
    {
        Name = name;
        _motion = (IMotion)world.Motion!;
        _port = port;
        _host = new NativePlatform(room, login, _key, new DirectLinks(port, RtcCertificate.Generate(), _ => { }));
        var sockets = new Equivocator(_host, _motion.InputSizeBytes, () => IsCheating && Cheat == Cheat.Lie);
        var options = new ClientCoreOptions { Schemas = new GameLayouts(world).Bytes };
        Core = new ClientCore(_key.PublicKey, name, world, options, (ulong)Random.Shared.NextInt64(), sockets, NowMs);
        Core.IceServersReceived += _host.UseIce;
        _host.ClientCore = Core;
        _connecting = _host.ConnectAsync(NowMs, cancel);
    }

    public string Name { get; }

    public ClientCore Core { get; }

    public Position Home { get; init; }

    public Cheat Cheat { get; init; }

    public bool IsCheating => _cheatsSinceMs is not null;

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public void StartCheating() => _cheatsSinceMs = NowMs;

    /// <summary>Where this client sees another one, if it does.</summary>
    public Position? Locate(Bot other) =>
        Core.FindNeighbour(other.Core.Self) is { IsInSight: true, Track.IsEmpty: false } seen
            ? _motion.Position(seen.Track.Newest)
            : null;

    public void Step()
    {
        if (!_connecting.IsCompleted)
            return;
        _connecting.GetAwaiter().GetResult(); // Throws if the login has failed.
        var nowMs = NowMs;
        _host.Pump(nowMs);
        Core.Tick(nowMs);
        var motionMs = Cheat == Cheat.Speed && _cheatsSinceMs is { } sinceMs ? nowMs + (nowMs - sinceMs) : nowMs;
        if (Core.Player.HasBegun)
            Walk(motionMs);
        _host.Flush();
    }

    public async ValueTask DisposeAsync()
    {
        if (_connecting.IsCompletedSuccessfully)
            await _host.LeaveAsync(NowMs);
        await _host.DisposeAsync();
        _port.Dispose();
        _key.Dispose();
    }

    private void Walk(long motionMs)
    {
        if (motionMs - _steeredMs >= HoldMs)
        {
            _input = Steer(motionMs);
            _steeredMs = motionMs;
        }

        Core.Player.Advance(motionMs, MemoryMarshal.AsBytes([_input]));
    }

    private TopDownInput Steer(long motionMs)
    {
        var (sin, cos) = Math.SinCos(_phase + (motionMs / MsPerRadian));
        var pace = Cheat == Cheat.None ? 20 : 45;
        // The server moves a liar the opposite way, so it has to steer away from its home to stay there.
        var pull = IsCheating && Cheat == Cheat.Lie ? -PullPerUnit : PullPerUnit;
        var here = Core.Player.Position;
        return new TopDownInput(Axis(cos, Home.X - here.X), Axis(sin, Home.Y - here.Y));

        sbyte Axis(double circle, double toHome) => (sbyte)Math.Clamp((pace * circle) + (pull * toHome), -127, 127);
    }
}
