using Egregore.Modules;
using Egregore.World;
using static Egregore.Npcs.DialogsModule;

namespace Egregore.Npcs;

/// <summary>Continues conversations when the model has answered, and ends those that players have left.</summary>
[ServerOnly]
internal sealed class DialogWorld(IWorldModuleContext world) : WorldModule
{
    private const int CheckIntervalMs = 500;

    // A reducer can read 256 positions, and a conversation has two.
    private const int ChecksPerCall = 128;

    private readonly NpcModel _model = NpcModel.Of(world.Services);
    private long _checkAtMs;

    public override bool IsIdle => Conversations.Count == 0 && !IsUnannounced;

    private Table<Conversation, PeerId> Conversations => world.Transactor.Db.Table<Conversation, PeerId>();

    private bool IsUnannounced => _model.IsPresent && world.Transactor.Db.Table<DialogModel, int>().Count == 0;

    public override void Tick(long nowMs)
    {
        if (IsUnannounced)
            world.Call(Calls.AnnounceModel());
        if (world.Transactor.Db.Table<ModelAnswer, PeerId>() is { Count: > 0 } answers)
        {
            foreach (var answer in answers.Rows.ToArray())
            {
                _ =
                    Run(Calls.ContinueDialog(isFallback: false), answer.Player, nowMs)
                    || Run(Calls.ContinueDialog(isFallback: true), answer.Player, nowMs)
                    || Run(Calls.EndDialog(), answer.Player, nowMs);
            }
        }
        if (nowMs < _checkAtMs || Conversations.Count == 0)
            return;
        _checkAtMs = nowMs + CheckIntervalMs;
        foreach (var players in Conversations.Rows.Select(one => one.Player).ToArray().Chunk(ChecksPerCall))
            world.Call(Calls.CheckDialogs([.. players]));
    }

    public override object Report(long nowMs) =>
        new { Conversations = Conversations.Count, Model = _model.IsPresent ? _model.Report() : null };

    /// <summary>
    /// Returns false if the script fails. While its shared rows are unavailable, each tick tries again.
    /// </summary>
    private bool Run(ReducerCall call, PeerId player, long nowMs) =>
        world.Transactor.Run(call, player, nowMs).Code
            is Egregore.Protocol.RefusalCode.None
                or Egregore.Protocol.RefusalCode.StorageUnavailable;
}
