using System.Numerics;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>A world's bodies and walls, as a <see cref="Cascade"/> reads and writes them.</summary>
internal interface IBodies
{
    /// <summary>Adds every body that is awake, ordered by id.</summary>
    void ReadAwake(List<BodyState> bodies);

    /// <summary>Adds every sleeping body and every player that may reach into these blocks.</summary>
    void ReadAsleep(in BlockBounds bounds, List<BodyState> bodies);

    /// <summary>A body as the tables have it now; false when it is gone.</summary>
    bool TryRead(ulong id, out BodyState body);

    /// <summary>Whether <see cref="IsSolid"/> can be true.</summary>
    bool HasBlocks => true;

    /// <summary>The shapes that never move; null if there is none.</summary>
    Level? Level => null;

    /// <summary>The joints, by each of their bodies.</summary>
    ILookup<ulong, BodyJoint>? Joints => null;

    /// <summary>Whether a block stops bodies.</summary>
    bool IsSolid(int x, int y, int z);

    /// <summary>
    /// Writes a frame's results, except for bodies that are gone or have another <see cref="BodyState.Touched"/>.
    /// </summary>
    /// <param name="frame">The frame's number.</param>
    /// <param name="bodies">Their new states.</param>
    /// <param name="impacts">What they have hit in this frame.</param>
    /// <param name="nowMs">The server's time.</param>
    void Commit(uint frame, ReadOnlySpan<BodyState> bodies, ReadOnlySpan<Impact> impacts, long nowMs);
}

/// <summary>A joint between two bodies, by their ids; 0 is the world.</summary>
internal sealed record BodyJoint(Joint Joint, ulong Body, ulong Other)
{
    public ulong Partner(ulong id) => id == Body ? Other : Body;
}

/// <summary>A body has hit something.</summary>
/// <param name="Body">Its id.</param>
/// <param name="Touched">Its <see cref="BodyState.Touched"/> when the frame began.</param>
/// <param name="Other">The id of the other body or of a player; 0 for a wall.</param>
/// <param name="Speed">The approach speed, in units a second.</param>
/// <param name="Normal">Points from the other to the body.</param>
internal readonly record struct Impact(ulong Body, uint Touched, ulong Other, float Speed, Vector3 Normal);
