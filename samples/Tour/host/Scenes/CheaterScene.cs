using Egregore.Client.Core;
using Egregore.Client.Internal;
using Egregore.Internal;
using Egregore.WebRtc;
using Egregore.World;

namespace Tour.Host;

/// <summary>Five honest players in a ring, and on request a cheater in their midst.</summary>
internal sealed class CheaterScene(Relay relay, string room) : IScene
{
    /// <summary>A distant server, so that players see each other over their direct links.</summary>
    private const int RoundTripMs = 200;

    private const int FrameMs = 20;
    private const int FramesPerReport = 2;

    /// <summary>A cheater plays fair until this many players have received its direct inputs for a while.</summary>
    private const int WitnessesMin = 4;
    private const int FairFrames = 75;

    private static readonly Position Centre = Position.At(TourGame.Width / 2, 12);
    private static readonly (string Name, Position Home)[] Ring =
    [
        ("Ada", Position.At(16, 4.5)),
        ("Bob", Position.At(27, 8)),
        ("Cleo", Position.At(24, 18.5)),
        ("Dev", Position.At(8, 18.5)),
        ("Eli", Position.At(5, 8)),
    ];

    private readonly List<Bot> _honest = [];
    private Bot? _cheater;
    private Cheat _requested;
    private int _witnessedFrames;

    public async Task RunAsync(Func<object, Task> report, CancellationToken cancel)
    {
        relay.RoundTripMs = RoundTripMs;
        using var http = ServerLogin.CreateHttpClient(relay.Address);
        using var rtc = new RtcEndpoint(new RtcEndpointOptions { IncludeLoopback = true });
        using var frames = new PeriodicTimer(TimeSpan.FromMilliseconds(FrameMs));
        var login = new ServerLogin(http);
        var world = WorldDefinition.Of(new TourGame(), new WorldOptions { Seed = await login.SeedAsync(cancel) });
        await login.RoomAsync(room, cancel);
        try
        {
            _honest.AddRange(Ring.Select(player => Join(player.Name, player.Home, Cheat.None)));
            for (var frame = 0; await frames.WaitForNextTickAsync(cancel); frame++)
            {
                if (Interlocked.Exchange(ref _requested, Cheat.None) is not Cheat.None and var cheat)
                {
                    _ = _cheater?.DisposeAsync().AsTask();
                    _cheater = Join(cheat == Cheat.Speed ? "Speed hacker" : "Liar", Centre, cheat);
                    _witnessedFrames = 0;
                }

                Step();
                if (frame % FramesPerReport == 0)
                    await report(DescribeAll());
            }
        }
        finally
        {
            await Task.WhenAll(_honest.Append(_cheater).OfType<Bot>().Select(bot => bot.DisposeAsync().AsTask()));
        }

        Bot Join(string name, Position home, Cheat cheat) =>
            new(name, world, room, new ServerLogin(http), rtc.OpenPort(), cancel) { Home = home, Cheat = cheat };
    }

    public bool Press(string button, int value)
    {
        if (button is not ("speed" or "liar"))
            return false;
        _requested = button == "speed" ? Cheat.Speed : Cheat.Lie;
        return true;
    }

    private void Step()
    {
        _honest.ForEach(bot => bot.Step());
        _cheater?.Step();
        var witnesses = _honest.Count(bot =>
            CheaterSeenBy(bot)?.Exchange is ExchangeState.Ahead or ExchangeState.Behind
        );
        if (witnesses >= WitnessesMin && ++_witnessedFrames == FairFrames)
            _cheater!.StartCheating();
    }

    private Neighbour? CheaterSeenBy(Bot bot) => _cheater is null ? null : bot.Core.FindNeighbour(_cheater.Core.Self);

    private object DescribeAll() =>
        new
        {
            room,
            Players = _honest.Select(Describe),
            Cheater = DescribeCheater(),
        };

    private object Describe(Bot bot) =>
        new
        {
            Id = $"{bot.Core.Self}",
            bot.Name,
            At = Point(bot.Core.Player.HasBegun ? bot.Core.Player.Position : null),
            Links = bot
                .Core.Neighbours.Where(other => other is { Exchange: not ExchangeState.None, CheatedAtMs: null })
                .Select(other => $"{other.Peer}"),
            HasCorrected = CheaterSeenBy(bot) is { CheatedAtMs: not null, Path: NeighbourPath.Server },
        };

    /// <summary>Its position is the one that an honest player sees.</summary>
    private object? DescribeCheater() =>
        _cheater is null
            ? null
            : new
            {
                Id = $"{_cheater.Core.Self}",
                _cheater.Name,
                _cheater.IsCheating,
                At = Point(_honest[0].Locate(_cheater)),
            };

    private static object? Point(Position? position) => position is { } at ? new { at.X, at.Y } : null;
}
