using System.Runtime.InteropServices;
using Egregore.World;

namespace Egregore.Physics;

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

    // Players who overlap, as after a spawn, drift apart at this speed.
    private const double SeparationSpeed = 2;

    // A body that comes slower than this only moves the character aside. A faster one also throws it.
    private const double ThrowSpeed = 1;

    private readonly double _seconds = 1.0 / character.TickRateHz;
    private readonly bool _wasGrounded = state.IsGrounded;
    private int _firstBody;
    private int _firstPlayer;

    public Vec Feet { get; private set; } = state.Feet;

    public Vec Velocity { get; private set; } = velocity;

    public Vec Ground { get; private set; } = state.Ground.Limited(Character.ForcedSpeedMax);

    public bool IsGrounded { get; private set; } = isGrounded;

    public void Run(in StepContext step)
    {
        var scene = Gather(step);
        var forced = Yield(scene).Limited(Character.ForcedSpeedMax * _seconds);
        // The mean of the velocities before and after the tick gives the same jump at any tick rate.
        var fall = IsGrounded ? 0 : character.Gravity * _seconds;
        var own = (Velocity - new Vec(0, fall / 2, 0)) * _seconds;
        Velocity -= new Vec(0, fall, 0);
        var from = new Vec(scene.Bodies[0].At);
        var climb = IsGrounded ? character.StepHeight : 0;
        var depth = IsGrounded ? Math.Max(climb, own.Length * character.Slope.X * 2) + Skin : Skin;
        var moved = scene.Move(forced, own, character.Slope, climb, depth, out var walls);
        var by = new Vec(moved.At) - from;
        foreach (var wall in walls)
            Stop(new Vec(wall), (by - forced) * (1 / _seconds));
        Feet += by;
        var lands = moved.Ground != 0 && moved.GroundNormal.Y >= character.Slope.Y;
        IsGrounded = lands && (IsGrounded || Velocity.Y <= Math.Max(0, scene.Bodies[moved.Ground].Velocity.Y));
        if (!IsGrounded)
            return;
        // Ignoring a smaller gap lets a character who stands still keep its state.
        Land(Math.Abs(moved.Drop) > 0.001 ? Feet.Y - moved.Drop : Feet.Y);
        if (moved.Ground >= _firstBody && moved.Ground < _firstPlayer)
            Ground = Travel(scene.Bodies[moved.Ground], Feet) * (1 / _seconds);
    }

    public void Land(double height) =>
        (Feet, Velocity, Ground, IsGrounded) = (new Vec(Feet.X, height, Feet.Z), Velocity.Level, default, true);

    /// <summary>Bytes give an order that all machines share, whenever each has learned of the bodies.</summary>
    private static int Compare(Solid left, Solid right) =>
        MemoryMarshal
            .AsBytes(new ReadOnlySpan<KernelBody>(in left.Shape))
            .SequenceCompareTo(MemoryMarshal.AsBytes(new ReadOnlySpan<KernelBody>(in right.Shape)));

    private static void AddFound(Scene scene, bool isSorted)
    {
        if (!isSorted && scene.Found.Count > 1)
            scene.Found.Sort(Compare);
        foreach (var solid in scene.Found)
        {
            if ((solid.Shape.Groups & KernelBody.Players) != 0)
                scene.Add(solid.Shape with { Groups = (KernelBody.Walls << 16) | 0xFFFF }, solid.Mesh);
        }

        scene.Found.Clear();
    }

    /// <summary>The character, and then the solids, the bodies and the players that it may reach.</summary>
    private Scene Gather(in StepContext step)
    {
        var scene = Scene.Begin();
        var capsule = character.CapsuleAt(Feet);
        scene.Add(capsule);
        var reach = character.StepHeight + Contact + (((2 * Velocity.Length) + Character.ForcedSpeedMax) * _seconds);
        var box = Aabb.Around(new Vec(capsule.At), new Vec(capsule.Half)).Grown(reach);
        character.Level.Collect(box, scene.Found);
        AddFound(scene, isSorted: true);

        _firstBody = scene.Bodies.Length;
        if (step.Obstacles is BodyIndex index)
            index.CollectFor(box, step.TimeMs, scene.Found);
        AddFound(scene, isSorted: false);

        _firstPlayer = scene.Bodies.Length;
        var avatars = character.SolidPlayers ? step.Avatars : null;
        box = box.Grown(character.Height);
        for (var i = 0; i < avatars?.Count; i++)
        {
            var other = avatars.StateAt(i, out var player);
            if (
                other.IsEmpty
                || MemoryMarshal.Read<CharacterState>(other).Feet is var feet && !box.Meets(new(feet, feet))
                || player == step.Player
            )
            {
                continue;
            }
            var shape = character.CapsuleAt(feet) with
            {
                Velocity = character.WishOf(other).ToFloats(),
                Groups = uint.MaxValue,
            };
            scene.Found.Add(new Solid { Shape = shape });
        }

        AddFound(scene, isSorted: false);
        return scene;
    }

    /// <summary>Returns the move that others force on the character, and takes on their pushes.</summary>
    private Vec Yield(Scene scene)
    {
        var (carried, hasCarrier) = (_wasGrounded ? default : Ground.Level * _seconds, false);
        var touching = scene.Touch(
            _firstBody == _firstPlayer ? Contact : Contact + (Character.ForcedSpeedMax * _seconds)
        );
        foreach (var (index, distance, _, normal) in touching)
        {
            if (
                !_wasGrounded
                || hasCarrier
                || index < _firstBody
                || index >= _firstPlayer
                || normal.Y < character.Slope.Y
            )
            {
                continue;
            }
            var travel = Travel(scene.Bodies[index], Feet);
            if (distance + travel.Dot(new Vec(normal)) > Contact || travel.IsZero)
                continue;
            (carried, hasCarrier) = (travel, true);
            Release(scene, index);
        }

        var forced = carried;
        foreach (var (index, distance, point, floats) in touching)
        {
            var normal = new Vec(floats);
            var gap = distance + forced.Dot(normal);
            if (index >= _firstPlayer)
            {
                forced += MeetPlayer(scene, index, distance, normal);
            }
            else if (index < _firstBody ? distance < Skin / 2 : gap < Skin / 2)
            {
                forced += normal * Math.Max(0, Skin - gap);
                if (index >= _firstBody)
                    MeetBody(scene, index, new Vec(point), normal, carried);
            }
        }

        return forced;
    }

    private Vec MeetPlayer(Scene scene, int index, double distance, Vec normal)
    {
        var away = normal.Level.Length > 0.01 ? normal.Level.Normalized() : Vec.Axis(0);
        if (distance < -Skin / 2)
        {
            scene.Bodies[index].Groups = 0;
            return away * (SeparationSpeed * _seconds);
        }

        // Both have the same mass, so together they move at the mean of what they want.
        var push = new Vec(scene.Bodies[index].Velocity).Dot(away);
        var speed = (push + Math.Min(0, wish.Dot(away))) / 2;
        if (
            distance < Contact + (push * _seconds / 2)
            && Math.Abs(normal.Y) < 0.7
            && speed > Math.Max(0, Velocity.Dot(away))
        )
        {
            Velocity += away * (speed - Velocity.Dot(away));
        }
        return default;
    }

    private void MeetBody(Scene scene, int index, Vec point, Vec normal, Vec carried)
    {
        var speed = (Travel(scene.Bodies[index], point) - carried).Dot(normal) / _seconds;
        if (speed > 0)
            Release(scene, index);
        if (speed > ThrowSpeed && speed > Velocity.Dot(normal) && normal.Y < character.Slope.Y)
            Velocity += normal.Level * (Math.Min(speed, Character.ForcedSpeedMax) - Velocity.Dot(normal));
    }

    /// <summary>Makes a body stop only the character's own move.</summary>
    private static void Release(Scene scene, int index) => scene.Bodies[index].Groups = 0x1_FFFF;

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
