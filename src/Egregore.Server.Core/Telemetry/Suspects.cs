using System.Text.Json.Serialization;
using Egregore.Server.Core.Sessions;

namespace Egregore.Server.Core.Telemetry;

/// <summary>How far the immune system has gone against a player.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<SuspectStage>))]
public enum SuspectStage : byte
{
    /// <summary>A neighbour's client has observed a broken rule.</summary>
    Detected = 0,

    /// <summary>Neighbours with more than half of the voting weight agree.</summary>
    Outvoted,

    /// <summary>The server has its own evidence, and has disabled the player's peer-to-peer inputs.</summary>
    Isolated,

    /// <summary>The server has removed the player.</summary>
    Removed,
}

/// <summary>A player that a world's immune system has acted against in the last minutes.</summary>
/// <param name="Peer">The player's id.</param>
/// <param name="Name">The player's name.</param>
/// <param name="Stages">The stages that it has reached. The server needs no vote to convict a player.</param>
/// <param name="Accusers">The players whose clients have voted against it.</param>
/// <param name="AtMs">When it reached the latest one.</param>
public sealed record SuspectInfo(
    string Peer,
    string Name,
    IReadOnlyList<SuspectStage> Stages,
    IReadOnlyList<string> Accusers,
    long AtMs
);

/// <summary>One world's suspects, for the log and the console's mesh graph. Only its loop may change them.</summary>
internal sealed class Suspects(WorldLog log)
{
    private const int CountMax = 16;
    private const int AccusersMax = 16;
    private const int ShownMs = 300_000;

    private volatile SuspectInfo[] _all = [];

    /// <summary>The furthest stage first, and then the newest. Any thread.</summary>
    public SuspectInfo[] Recent(long nowMs) => Array.FindAll(_all, suspect => nowMs - suspect.AtMs < ShownMs);

    /// <summary>Records a stage or an accuser, and logs the stage if it is new.</summary>
    public void Advance(Session player, SuspectStage stage, string reason, long nowMs, Session? accuser = null)
    {
        var (peer, recent) = (player.Peer.ToString(), Recent(nowMs));
        var before = Array.Find(recent, suspect => suspect.Peer == peer);
        var after = before;
        if (after?.Stages.Contains(stage) != true)
        {
            after = new SuspectInfo(peer, player.Name, [.. before?.Stages ?? [], stage], before?.Accusers ?? [], nowMs);
            log.SuspectAdvanced(player.Peer, player.Name, stage, reason);
        }

        if (accuser is not null)
            after = after with { Accusers = [.. after.Accusers.Union([accuser.Peer.ToString()]).Take(AccusersMax)] };
        // False votes cannot push out a player that the server has convicted.
        _all =
        [
            .. recent
                .Where(suspect => suspect.Peer != peer)
                .Append(after)
                .OrderByDescending(suspect => (suspect.Stages.Max(), suspect.AtMs))
                .Take(CountMax),
        ];
    }
}
