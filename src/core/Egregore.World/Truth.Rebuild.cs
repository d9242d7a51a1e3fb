using Egregore.Wire;
using Egregore.World.Journal;

namespace Egregore.World;

/// <content>
/// A world opens with empty non-durable tables. The hooks that filled them run again, and everything else that they do
/// is discarded, because the journal already has it from their first run.
/// </content>
public sealed partial class Truth
{
    /// <summary>Runs a hook again, and keeps only its changes of non-durable tables.</summary>
    /// <param name="hook">The game's name of it, for the log.</param>
    /// <param name="call">The reducer, and the arguments of its first run.</param>
    /// <param name="sender">The sender of its first run.</param>
    /// <param name="nowMs">The server's clock.</param>
    internal void Rebuild(string hook, ReducerCall call, PeerId sender, long nowMs)
    {
        if (!Definition.HasNonDurableTables)
            return;
        Advance(nowMs);
        var reducer = Definition.FindReducer(call.Reducer)!;
        var arguments = reducer.ReadArguments(call.Arguments.Span);
        if (
            (arguments is null ? "Its stored arguments do not fit this version." : reducer.Validate(arguments)) is
            { } why
        )
        {
            _output.ReducerRejected(hook, $"{why} It could not rebuild its non-durable rows.");
            return;
        }

        _context.IsRebuild = true;
        var outcome = Execute(new Call(RecordKind.Action, reducer, arguments!) { Sender = sender, Write = Discard });
        _context.IsRebuild = false;
        if (outcome.Code == RefusalCode.Rejected)
        {
            _output.ReducerRejected(
                hook,
                $"It ran again to rebuild non-durable rows; skip this check if ctx.IsRebuild: {outcome.Text}"
            );
        }

        void Discard()
        {
            Db.UndoDurable();
            Db.Shared?.End();
            _context.BeginEvents();
            _context.DiscardMoves();
        }
    }
}
