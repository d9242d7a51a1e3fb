using System.CommandLine;
using Egregore.Cli.Bots;
using Egregore.Cli.Commands;
using Egregore.Peer;
using Egregore.Server;
using Egregore.Wire;

namespace Egregore.Tools;

/// <summary>Makes a bot break the rules in one way.</summary>
internal sealed class CheatingBot(Cheat cheat) : IBotHooks
{
    private CheatingHost? _host;
    private long _startMs;

    public bool RepeatsCalls => cheat == Cheat.Spam;

    /// <summary><c>egregore bots</c> with the option <c>--cheat</c>.</summary>
    public static Command CreateCommand()
    {
        var option = new Option<Cheat>("--cheat") { Description = "The first bot breaks the rules" };
        var bots = new BotsCommand
        {
            Hooks = result => result.GetValue(option) is not Cheat.None and var chosen ? new CheatingBot(chosen) : null,
        };
        bots.Add(option);
        return bots;
    }

    public (IMotion Motion, IClientCoreHost Host) Wrap(IMotion motion, IClientCoreHost host, PeerId self, long nowMs)
    {
        if (!CheatingMotion.Knows(motion, cheat))
            throw new EgregoreEnvironmentException("this game has nothing to fly over or walk through");
        _startMs = nowMs;
        _host = new CheatingHost(host, cheat, motion);
        return (new CheatingMotion(motion, cheat, self), _host);
    }

    public long MotionTimeMs(long nowMs) => cheat == Cheat.Pace ? nowMs + ((nowMs - _startMs) / 4) : nowMs;

    public void Tick(long nowMs) => _host!.Tick(nowMs);
}
