using System.Numerics;
using System.Runtime.InteropServices;
using Egregore.Physics.Internal;
using Egregore.World;

namespace Egregore.Physics;

#pragma warning disable EGGAME107 // It reads the bytes of numbers that are validated, so none is NaN.

/// <summary>Moves a <see cref="Character"/> through one tick, with Rapier's character controller.</summary>
/// <remarks>
/// Bodies have moved before it. So it first follows the one that it stands on, and leaves those that have moved into
/// it. Everything else stops that forced move, which therefore never takes it through a wall or into another player: a
/// crushed character passes through the body instead. Then it makes its own move, and looks for the ground.
/// </remarks>
internal struct CharacterMove(Character character, in CharacterState state, Vec wish, Vec velocity, bool isGrounded)
{
    /// <summary>The gap that the kernel keeps around a character, in units.</summary>
    public const double Skin = 0.02;

    // Within this distance, a body carries a character, and another player pushes it.
    private const double Contact = 3 * Skin;

    // A shorter move, in units, is rounding or the controller's nudge.
    private const double Negligible = 0.001;

    // Two sweeps against one edge find normals that differ by up to this angle, in radians.
    private const float NormalError = 0.015f;

    // Players who overlap, as after a spawn, drift apart at this speed.
    private const double SeparationSpeed = 2;

    // A body that comes slower than this only moves the character aside. A faster one also throws it.
    private const double ThrowSpeed = 1;

    // The character's own mass, less the rounding of a body's density.
    private const double DebrisMass = 0.999;

    // How far the kernel moves a character out of the level's solids in a tick.
    private const double Ejection = 0.25;

    // How far, and how often, a character on steep ground looks for what stops its slide.
    private const double SlideProbe = 2 * Skin;
    private const int SlideProbesMax = 4;
    private const int SupportsMax = 12;

    // The kernel lists no more collisions. The controller has then used its iterations without getting anywhere.
    private const int JammedWalls = 8;
    private const double UprightSine = 0.01;

    private const uint WallGroups = (KernelBody.Walls << 16) | 0xFFFF;

    private readonly double _seconds = 1.0 / character.TickRateHz;
    private readonly CharacterState _start = state;

    // The scene has the character, the bodies, the other players and the level's solids, in that order.
    private int _firstPlayer;

    public Vec Feet { get; private set; } = state.Feet;

    public Vec Velocity { get; private set; } = velocity;

    public Vec Ground { get; private set; } = state.Ground.Limited(Character.ForcedSpeedMax);

    public bool IsGrounded { get; private set; } = isGrounded;

    public void Run(in StepContext step)
    {
        var scene = Scene.Begin();
        scene.Add(character.CapsuleAt(Feet));
        var from = new Vec(scene[0].At);
        var box = Aabb.Around(from, new Vec(scene[0].Half));
        var forced = _start.IsGrounded ? default : Ground.Level * _seconds;
        AddBodies(scene, step, box);
        if (AddPlayers(scene, step, out var apart) || _firstPlayer > 1)
            forced = Yield(scene, forced);
        forced = (forced + apart.Limited(SeparationSpeed * _seconds)).Limited(Character.ForcedSpeedMax * _seconds);
        // The mean of the velocities before and after the tick gives the same jump at any tick rate.
        var fall = IsGrounded ? 0 : character.Gravity * _seconds;
        var own = (Velocity - new Vec(0, fall / 2, 0)) * _seconds;
        Velocity -= new Vec(0, fall, 0);
        var climb = IsGrounded ? character.StepHeight : 0;
        var depth = IsGrounded ? Math.Max(climb, own.Length * character.Slope.X * 2) + Skin : Skin;
        character.Level.Collect(box.Grown(forced.Length + own.Length + depth + Ejection + Contact), scene.Found);
        var firstSolid = scene.Count;
        AddFound(scene);
        var moved = scene.Move(forced, own, character.Slope, climb, depth, out var walls);
        var by = new Vec(moved.At) - from;
        var isJammed = walls.Length == JammedWalls && own.Y != 0;
        foreach (var wall in walls)
        {
            Stop(new Vec(wall), (by - forced) * (1 / _seconds));
            isJammed &= wall.Y * Math.Sign(own.Y) > -UprightSine;
        }

        if (isJammed)
            moved = MoveInShaft(scene, moved.At, own.Y - by.Y + forced.Y);
        Feet += OutsidePlayers(scene, new Vec(moved.At), firstSolid) - from;
        var lands = moved.Ground != 0 && moved.GroundNormal.Y >= character.Slope.Y;
        var mayBeHeld = !lands && own.Y <= 0 && (IsGrounded || !walls.IsEmpty);
        var isStill = !isJammed && by.Length < Negligible;
        if (mayBeHeld && (IsWedged(scene, new Vec(moved.At)) || (isStill && CannotFall(scene, moved.At))))
        {
            Land(Feet.Y);
            return;
        }

        IsGrounded = lands && (IsGrounded || Velocity.Y <= Math.Max(0, scene[moved.Ground].Velocity.Y));
        if (!IsGrounded)
            return;
        // Ignoring a smaller gap lets a character who stands still keep its state.
        Land(Math.Abs(moved.Drop) > Negligible ? Feet.Y - moved.Drop : Feet.Y);
        if (moved.Ground < _firstPlayer)
            Ground = Travel(scene[moved.Ground], Feet) * (1 / _seconds);
    }

    public void Land(double height) =>
        (Feet, Velocity, Ground, IsGrounded) = (new Vec(Feet.X, height, Feet.Z), Velocity.Level, default, true);

    /// <summary>Bytes give an order that all machines share, whenever each has learned of the bodies.</summary>
    private static int Compare(Solid left, Solid right) =>
        MemoryMarshal
            .AsBytes(new ReadOnlySpan<KernelBody>(in left.Shape))
            .SequenceCompareTo(MemoryMarshal.AsBytes(new ReadOnlySpan<KernelBody>(in right.Shape)));

    private static void AddFound(Scene scene)
    {
        for (var i = 0; i < scene.Found.Count; i++)
        {
            var solid = scene.Found[i];
            if ((solid.Shape.Groups & KernelBody.Players) != 0)
                scene[scene.Add(solid.Shape, solid.Mesh)].Groups = WallGroups;
        }

        scene.Found.Reset();
    }

    private static void AddSorted(Scene scene)
    {
        if (scene.Found.Count > 1)
            scene.Found.Sort(Compare);
        AddFound(scene);
    }

    /// <summary>
    /// Finishes a rise or a fall with a thinner capsule. Between upright walls that leave no gap, the controller takes
    /// them for obstacles in every direction.
    /// </summary>
    private readonly Scene.Moved MoveInShaft(Scene scene, Vector3 from, double rise)
    {
        var (capsule, radius) = (scene[0], (float)(character.Radius - (2 * Skin)));
        scene[0] = capsule with { At = from, Half = new(radius, capsule.Half.Y, radius) };
        var moved = scene.Move(default, new Vec(0, rise, 0), character.Slope, stepHeight: 0, Skin, out _);
        scene[0] = capsule;
        return moved;
    }

    /// <summary>
    /// Whether the controller refuses to slide it down. It does so on some edges that the search for ground finds just
    /// too steep, and in some creases. A character that stayed airborne there could never jump out.
    /// </summary>
    private readonly bool CannotFall(Scene scene, Vector3 from)
    {
        scene[0].At = from;
        var slope = character.Slope with { X = character.Slope.X + NormalError };
        var moved = scene.Move(default, new Vec(0, -Ejection, 0), slope, stepHeight: 0, Skin, out _);
        return (new Vec(moved.At) - new Vec(from)).Length < Negligible;
    }

    /// <summary>
    /// Whether steep surfaces together hold it as ground does, as in a ditch or among boulders: the steepest way down
    /// that they leave is half as steep as ground may be. With more, it could climb the corner between two banks.
    /// </summary>
    private readonly bool IsWedged(Scene scene, Vec centre)
    {
        Span<Vec> normals = stackalloc Vec[SupportsMax];
        var (slide, count) = (new Vec(0, -1, 0), 0);
        // A mesh reports only its deepest contact, so each probe follows the slide to the next one.
        for (var probe = 0; probe < SlideProbesMax; probe++)
        {
            var known = count;
            scene[0].At = (centre + (slide.Normalized() * SlideProbe)).ToFloats();
            foreach (var touching in scene.Touch(Skin))
            {
                if (count < SupportsMax && Blocks(new Vec(touching.Normal), slide))
                    normals[count++] = new Vec(touching.Normal);
            }

            if (count == known)
                return false;
            slide = SlideAmong(normals[..count]);
            // Its length is the sine of its slope.
            if (4 * slide.Dot(slide) <= 1 - (character.Slope.Y * character.Slope.Y))
                return true;
        }

        return false;

        static bool Blocks(Vec normal, Vec slide) => slide.Dot(normal) < -0.01;
    }

    /// <summary>The part of gravity that some surfaces do not stop, by projected Gauss-Seidel iterations.</summary>
    private static Vec SlideAmong(ReadOnlySpan<Vec> normals)
    {
        const int Iterations = 32;
        Span<double> forces = stackalloc double[normals.Length];
        forces.Clear();
        var slide = new Vec(0, -1, 0);
        for (var iteration = 0; iteration < (normals.Length > 1 ? Iterations : 1); iteration++)
        {
            for (var i = 0; i < normals.Length; i++)
            {
                var added = Math.Max(-forces[i], -slide.Dot(normals[i]));
                forces[i] += added;
                slide += normals[i] * added;
            }
        }

        return slide;
    }

    /// <summary>How far it may move in this tick, if others force it at a speed.</summary>
    private readonly double ReachAt(double forcedSpeed) =>
        character.StepHeight + Contact + (((2 * Velocity.Length) + forcedSpeed) * _seconds);

    /// <summary>A small, light body, such as a grenade, never stops or moves the character.</summary>
    private readonly bool IsDebris(in KernelBody body) =>
        2 * Math.Max(body.Half.X, Math.Max(body.Half.Y, body.Half.Z)) <= character.Radius && body.Mass < DebrisMass;

    private void AddBodies(Scene scene, in StepContext step, in Aabb box)
    {
        if (step.Obstacles is BodyIndex index)
            index.CollectFor(box.Grown(ReachAt(Character.ForcedSpeedMax)), step.TimeMs, scene.Found);
        for (var i = scene.Found.Count - 1; i >= 0; i--)
        {
            if (IsDebris(scene.Found[i].Shape))
                scene.Found.RemoveAt(i);
        }

        AddSorted(scene);
        _firstPlayer = scene.Count;
    }

    /// <summary>Adds the players that it may reach. Returns whether one is near enough to push it.</summary>
    /// <remarks>Those that it overlaps do not stop it. They only give it the direction <c>apart</c>.</remarks>
    private readonly bool AddPlayers(Scene scene, in StepContext step, out Vec apart)
    {
        apart = default;
        if (!character.SolidPlayers || step.Avatars is not { } avatars)
            return false;
        var forcedSpeed = _firstPlayer > 1 ? Character.ForcedSpeedMax : Ground.Length + SeparationSpeed;
        var (width, reach, touches) = (2 * character.Radius, ReachAt(forcedSpeed) + Ejection, false);
        // Most players are far away, and integers rule them out fastest.
        var (x, z, fineReach) = (_start.FineX, _start.FineZ, DeterministicMath.ToInt((width + reach) * 4096));
        for (var i = 0; i < avatars.Count; i++)
        {
            var bytes = avatars.StateAt(i, out var player);
            if (bytes.IsEmpty)
                continue;
            var other = MemoryMarshal.Read<CharacterState>(bytes);
            if (Math.Abs((long)other.FineX - x) > fineReach || Math.Abs((long)other.FineZ - z) > fineReach)
                continue;
            var offset = other.Feet - Feet;
            var gap = offset.Level.Length - width;
            if (gap > reach || Math.Abs(offset.Y) > character.Height + reach || player == step.Player)
                continue;
            var above = Math.Max(0, Math.Abs(offset.Y) - (character.Height - Skin - width));
            if (new Vec(offset.X, above, offset.Z).Length < width - (Skin / 2))
            {
                // At the same spot, each takes a direction of its own.
                var angle = (ushort)step.Player.Low;
                apart -= (
                    offset.Level.IsZero ? new(IntegerMath.Cos(angle), 0, IntegerMath.Sin(angle)) : offset.Level
                ).Normalized();
                continue;
            }

            var shape = character.CapsuleAt(other.Feet);
            (shape.Velocity, shape.Groups) = (character.WishOf(bytes).ToFloats(), uint.MaxValue);
            scene.Found.Add(new Solid { Shape = shape });
            touches |= gap < Contact;
        }

        AddSorted(scene);
        return touches;
    }

    /// <summary>The kernel now and then lets a capsule slide a little into another one beside it.</summary>
    private readonly Vec OutsidePlayers(Scene scene, Vec centre, int firstSolid)
    {
        var width = 2 * character.Radius;
        for (var index = _firstPlayer; index < firstSolid; index++)
        {
            var away = centre - new Vec(scene[index].At);
            var isBeside = Math.Abs(away.Y) <= character.Height - Skin - width;
            if (isBeside && away.Level.Length is > 0 and var apart && apart < width)
                centre += away.Level * ((width - apart) / apart);
        }

        return centre;
    }

    /// <summary>Returns the move that others force on the character, and takes on their pushes.</summary>
    private Vec Yield(Scene scene, Vec carried)
    {
        var hasCarrier = false;
        var touching = scene.Touch(_firstPlayer == 1 ? Contact : Contact + (Character.ForcedSpeedMax * _seconds));
        foreach (var (index, distance, _, normal) in touching)
        {
            if (!_start.IsGrounded || hasCarrier || index >= _firstPlayer || normal.Y < character.Slope.Y)
                continue;
            var travel = Travel(scene[index], Feet);
            if (distance + travel.Dot(new Vec(normal)) > Contact || travel.IsZero)
                continue;
            carried = travel;
            hasCarrier = true;
            Release(scene, index);
        }

        var forced = carried;
        foreach (var (index, distance, point, floats) in touching)
        {
            var normal = new Vec(floats);
            var gap = distance + forced.Dot(normal);
            if (index >= _firstPlayer)
            {
                MeetPlayer(scene, index, distance, normal);
            }
            else if (gap < Skin / 2)
            {
                forced += normal * (Skin - gap);
                MeetBody(scene, index, new Vec(point), normal, carried);
                if (distance < 0)
                    Release(scene, index);
            }
        }

        return forced;
    }

    private void MeetPlayer(Scene scene, int index, double distance, Vec normal)
    {
        var away = normal.Level.Length > 0.01 ? normal.Level.Normalized() : Vec.Axis(0);
        // Both have the same mass, so together they move at the mean of what they want.
        var push = new Vec(scene[index].Velocity).Dot(away);
        var speed = (push + Math.Min(0, wish.Dot(away))) / 2;
        if (
            distance < Contact + (push * _seconds / 2)
            && Math.Abs(normal.Y) < 0.7
            && speed > Math.Max(0, Velocity.Dot(away))
        )
        {
            Velocity += away * (speed - Velocity.Dot(away));
        }
    }

    private void MeetBody(Scene scene, int index, Vec point, Vec normal, Vec carried)
    {
        var speed = (Travel(scene[index], point) - carried).Dot(normal) / _seconds;
        if (speed > 0)
            Release(scene, index);
        // A character has the mass 1, so a lighter body passes on only a share of its speed.
        speed *= Math.Min(1, scene[index].Mass);
        if (speed > ThrowSpeed && speed > Velocity.Dot(normal) && normal.Y < character.Slope.Y)
            Velocity += normal.Level * (Math.Min(speed, Character.ForcedSpeedMax) - Velocity.Dot(normal));
    }

    /// <summary>Makes a body stop only the character's own move.</summary>
    private static void Release(Scene scene, int index) => scene[index].Groups = 0x1_FFFF;

    /// <summary>Removes the part of the velocity that a wall or a ceiling has stopped.</summary>
    private void Stop(Vec normal, Vec achieved)
    {
        if (normal.Y >= character.Slope.Y)
            return;
        if (normal.Y < -0.5 && Velocity.Y > 0)
            Velocity = Velocity.Level;
        var away = normal.Level.Length > 0.1 ? normal.Level.Normalized() : default;
        Velocity += away * Math.Max(0, Math.Min(0, achieved.Dot(away)) - Velocity.Dot(away));
    }

    /// <summary>How far a body has moved a point in this tick, by the first terms of Rodrigues' formula.</summary>
    private readonly Vec Travel(in KernelBody body, Vec point)
    {
        var (shift, turn) = (new Vec(body.Velocity) * _seconds, new Vec(body.Spin) * _seconds);
        var across = turn.Cross(point - (new Vec(body.At) - shift));
        return shift + (across * (1 - (turn.Dot(turn) / 6))) + (turn.Cross(across) * 0.5);
    }
}
