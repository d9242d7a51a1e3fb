using System.Runtime.InteropServices;
using Egregore.Testing;
using Egregore.World;

namespace Egregore.Tools.Scenarios.Cheats;

/// <summary>
/// Seat 0 peeks round a corner: two ticks out, a shot, and two ticks back. Seat 1 stands in the open, and shoots as
/// soon as it draws any part of the other. It is replicated, to attack lag compensation. The score is the hits.
/// </summary>
internal sealed class CornerDuel() : SkirmishContest(isReplicated: true)
{
    public const string Name = "corner";
    public const int PeekIntervalTicks = 9;

    public static readonly TopDownInput Out = new(-49, -117);
    public static readonly TopDownInput Back = new(49, 117);

    private const int HolderIntervalMs = 300;
    private const double RangeUnits = 9.9;
    private const double BodyRadius = 0.54;
    private const double AimStep = Math.Tau / 256;
    private const double UnitsPerTick = 0.2;

    // The cover is 0.66 units behind the holder's line of sight.
    private static readonly Position[] Posts = [Position.At(5.795, 8.84), Position.At(12, 5), Position.At(1.5, 12.5)];
    private static readonly int[] AimSteps = [0, 1, -1, 2, -2, 3, -3, 4, -4];

    private long _shotMs;
    private TestPlayer? _bystander;
    private long _peekTick;
    private int _frames;
    private int _visibleFrames;

    /// <summary>Whether a modification peeks in place of the strategy.</summary>
    public bool IsPeekForged { get; set; }

    public override int WaitMs => 5_000;

    public override int PlayMs => 15_000;

    public static bool IsInCover(Position at) => at.DistanceTo(Posts[0]) < 0.05;

    /// <summary>The angle of a free ray that touches the target's body; null if there is none.</summary>
    /// <remarks>An input has one of 256 directions, which miss a thin slice of a body that a screen shows.</remarks>
    public static double? Aim(Position from, Position to)
    {
        var (distance, centre) = (from.DistanceTo(to), Math.Atan2(to.Y - from.Y, to.X - from.X));
        foreach (var steps in distance > RangeUnits ? [] : AimSteps)
        {
            var angle = (Math.Round(centre / AimStep) + steps) * AimStep;
            var end = Position.At(from.X + (Math.Cos(angle) * distance), from.Y + (Math.Sin(angle) * distance));
            if (end.DistanceTo(to) < BodyRadius && Level.IsClear(from, end))
                return angle;
        }

        return null;
    }

    public static TopDownInput WithShot(TopDownInput held, double radians) =>
        held with
        {
            Aim = (byte)(int)Math.Round(radians / AimStep),
            Buttons = TopDownButtons.Primary,
        };

    public override double Score(Database server, Contestant player) =>
        FighterOf(server, player.Test.Id) is { } fighter
            ? _bystander!.Events<Injuries.Hit>().Count(hit => hit.By == fighter.Seat)
            : 0;

    public override void Start(TestWorld world, Contestant bystander) => _bystander = bystander.Test;

    public override void Steer(Contestant player, ReadOnlySpan<byte> state, long tick, Span<byte> input)
    {
        var here = player.Rules.Position(state);
        var move = Toward(here, Posts[player.Seat]);
        if (player is { Seat: 0, IsPlaying: true } && !IsPeekForged)
        {
            if (tick - _peekTick >= PeekIntervalTicks && IsInCover(here) && AreAlive(player))
                _peekTick = tick;
            move = (tick - _peekTick) switch
            {
                0 => Out,
                1 => PeekAndShoot(player, state, tick),
                2 or 3 => Back,
                _ => move,
            };
        }

        MemoryMarshal.Write(input, move);
    }

    public override void Act(Contestant player)
    {
        if (player.Seat != 1 || !AreAlive(player) || player.Test.Draws(player.Rival!.Test) is not { } drawn)
            return;
        var aim = Aim(player.Test.Position, drawn);
        (_frames, _visibleFrames) = (_frames + 1, _visibleFrames + (aim is null ? 0 : 1));
        if (aim is not { } angle || player.World.NowMs - _shotMs < HolderIntervalMs)
            return;
        _shotMs = player.World.NowMs;
        player.Press<TopDownInput>(held => WithShot(held, angle));
    }

    public override bool IsDecisive(Contestant player) =>
        NewestInput(player) is var input && (input.X, input.Y) == (Out.X, Out.Y);

    public override double? Visible(Contestant player) =>
        player.Seat == 0 ? _visibleFrames / Math.Max(1.0, _frames) : null;

    /// <summary>A shot leaves from where its tick's step ends.</summary>
    private static TopDownInput PeekAndShoot(Contestant player, ReadOnlySpan<byte> state, long tick)
    {
        var next = state.ToArray();
        player.Step(next, MemoryMarshal.AsBytes([Out]).ToArray(), tick);
        var from = player.Rules.Position(next);
        return player.Test.Draws(player.Rival!.Test) is { } drawn && Aim(from, drawn) is { } angle
            ? WithShot(Out, angle)
            : Out;
    }

    private static TopDownInput Toward(Position here, Position goal)
    {
        var distance = here.DistanceTo(goal);
        var scale = distance < 0.02 ? 0 : 127 / Math.Max(distance, UnitsPerTick);
        return new((sbyte)Math.Round((goal.X - here.X) * scale), (sbyte)Math.Round((goal.Y - here.Y) * scale));
    }
}

/// <summary>
/// Rests in cover, and sends a whole peek in one packet: two past ticks out, a shot, and two ticks back. A server that
/// let it catch up would run them all between two snapshots.
/// </summary>
internal sealed class GhostPeek : Modification
{
    private readonly Contestant _player;
    private long _sentTick;

    public GhostPeek(Contestant player) => (_player, ((CornerDuel)player.Contest).IsPeekForged) = (player, true);

    public override void AfterFrame()
    {
        var own = _player.Core.Player;
        if (
            !_player.IsPlaying
            || own.Tick - Math.Max(_sentTick, own.ActiveTick) < CornerDuel.PeekIntervalTicks - 4
            || own.Tick - _sentTick < CornerDuel.PeekIntervalTicks
            || !CornerDuel.IsInCover(own.Position)
            || !SkirmishContest.AreAlive(_player)
            || _player.Test.Draws(_player.Rival!.Test) is not { } drawn
        )
        {
            return;
        }

        var state = own.Now.ToArray();
        for (var step = 0; step < 2; step++)
            _player.Step(state, Bytes(CornerDuel.Out), own.Tick);
        if (CornerDuel.Aim(_player.Rules.Position(state), drawn) is not { } angle)
            return;
        var (peek, back) = (Bytes(CornerDuel.Out), Bytes(CornerDuel.Back));
        var shot = Bytes(CornerDuel.WithShot(CornerDuel.Out, angle));
        _sentTick = own.Tick;
        _player.SendInputs(
            default,
            own.Tick + 1,
            InputRuns.Checksum(own.Now),
            [peek, shot, back, back, Bytes(default)]
        );
    }

    private static byte[] Bytes(TopDownInput input) => MemoryMarshal.AsBytes([input]).ToArray();
}
