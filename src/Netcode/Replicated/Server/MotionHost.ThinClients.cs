using Egregore.Authority.Sessions;
using Egregore.Wire;
using Egregore.World.Replication;

namespace Egregore.Authority.Movement;

// A thin client has no game rules, so it draws the server's positions, also that of its own player.
internal sealed partial class MotionHost
{
    /// <summary>
    /// Upgrades a thin client that has loaded the game's rules: it predicts from now on, and joins the mesh.
    /// </summary>
    public void Upgrade(Session session)
    {
        if (!session.IsThin)
            return;
        session.IsThin = false;
        if (session.Handle != 0)
            _interest.SetThin(session.Handle, isThin: false);
        if (!session.IsSpectator && _world.Transactor.Sessions.Find(session.Id)?.Viewer is { } viewer)
        {
            viewer.Skips = static table => table.IsSimulated;
            Publisher.CloseSkipped(viewer);
        }

        // Its prediction starts from a state that is a round trip old.
        session.Inputs?.NeedsCorrection = true;
        _world.Links.WarnOfStrangers(session);
        if (HasMesh)
            Reintroduce(session);
    }

    /// <summary>
    /// After a player's client has changed, sends its viewers its name and whether they can link to it.
    /// </summary>
    public void Reintroduce(Session session)
    {
        foreach (var viewer in _byHandle)
        {
            if (viewer is { Connection: not null } && Sees(viewer, session) && Introduce(session) is { } neighbour)
            {
                _world.Sender.Send(viewer, Kind.Neighbours, new Neighbours { Peers = [neighbour] }.ToArray());
            }
        }
    }

    private void SendOwnState(Session session)
    {
        session.HasUnsentState = false;
        var position = _motion.Position(session.LastState);
        var velocity = _interest.BodyOf(session.Handle).Velocity;
        var own = new OwnState
        {
            Tick = TickOf(session),
            State = (byte[])[.. session.LastState, (byte)session.Marks],
            X = position.RawX,
            Y = position.RawY,
            Z = position.RawZ,
            VelocityX = velocity[0],
            VelocityY = velocity[_motion.IsFlat ? 2 : 1],
            VelocityZ = velocity[_motion.IsFlat ? 1 : 2],
        };
        session.Send(Kind.OwnState, _frame.AsSpan(0, own.Write(_frame)));
    }
}
