using Egregore;
using Egregore.Internal;
using Egregore.Npcs;
using Egregore.Testing;
using Egregore.Voxels;
using Egregore.World;
using static Egregore.Npcs.DialogsModule;
using static Egregore.Npcs.NpcsModule;
using static VoxelArena.Fighting;
using static VoxelArena.Landscape;
using static VoxelArena.Progression;
using static VoxelArena.VillageLife;

namespace VoxelArena.Tests;

/// <summary>A new arena with its village, and Ada, who plays it through a real client.</summary>
internal sealed class VillageWorld : TestWorld
{
    private readonly ulong _seed;

    public VillageWorld(ulong seed = 7, bool hasVillage = true)
        : base(() => new VoxelArenaGame(), options: new() { Server = new() { Seed = seed } })
    {
        _seed = seed;
        Config["Village"] = hasVillage ? "on" : "off";
        Ada = Join("Ada");
        Advance(seconds: 0.5);
    }

    public TestPlayer Ada { get; }

    public Village Village => Rows<Village>()[0];

    public Adventurer Purse => Ada.Sees<Adventurer>(Ada.Id)!;

    public Objective Goal => Ada.Sees<Objective>(Ada.Id)!;

    public Conversation Talk => Ada.Sees<Conversation>(Ada.Id)!;

    /// <summary>The number of blocks that both fences still need to be two blocks high.</summary>
    public int Gaps =>
        VillagePlan.Fields.SelectMany(plot => plot.FenceTops).Count(at => KindAt(at.X, at.Y, at.Z) == BlockKind.Air);

    public PeerId Named(string name) => Rows<Npc>().Single(npc => npc.Name == name).Id;

    public Position PositionOfNpc(string name) => PositionOf(Named(name))!.Value;

    public BlockKind KindAt(int x, int y, int z) =>
        new VoxelWorld(CachedTerrain, World(null).Transactor.Db.Table<Block, ulong>()).KindAt(x, y, z);

    /// <summary>The lowest free block above all others of a column.</summary>
    public BlockAt Above(double x, double z)
    {
        var at = new BlockAt((int)Math.Floor(x), 63, (int)Math.Floor(z));
        while (VoxelWorld.Class(KindAt(at.X, at.Y - 1, at.Z)) != VoxelClass.Solid)
            at = at with { Y = at.Y - 1 };
        return at;
    }

    public void Put(Position at, TestPlayer? player = null)
    {
        Call(Attendance.Calls.MovePlayer((player ?? Ada).Id, at));
        Advance(seconds: 1);
    }

    public void Put(double x, double z, TestPlayer? player = null) => Put(Position.At(x, Above(x, z).Y, z), player);

    /// <summary>Walks straight to a point, and jumps over what is in the way.</summary>
    public void Walk(Func<Position> target, double within = 2)
    {
        AdvanceUntil(() =>
        {
            var (dx, dz) = (Ada.Position.X - target().X, Ada.Position.Z - target().Z);
            var jump = Ada.State<MoveState>() is { VelocityX: 0 } or { VelocityZ: 0 } ? MoveButtons.Jump : default;
            Ada.Move(
                new VoxelInput((ushort)(int)(Math.Atan2(dx, dz) / Math.Tau * 65_536), 0, MoveButtons.Forward | jump)
            );
            return VillagePlan.Across(Ada.Position, target()) <= within;
        });
        Ada.Stop();
        Advance(seconds: 0.2);
    }

    /// <summary>Goes to an NPC, starts a dialog, and takes the options that begin with these words.</summary>
    public void Say(string name, params string[] options)
    {
        if (Ada.Position.DistanceTo(PositionOfNpc(name)) > 3)
        {
            // The wait is too short for the NPC to walk out of range.
            Call(Attendance.Calls.MovePlayer(Ada.Id, PositionOfNpc(name)));
            Advance(seconds: 0.3);
        }

        Ada.Call(DialogsModule.Calls.StartDialog(Named(name)));
        foreach (var option in options)
            Ada.Call(Choice(option));
    }

    public ReducerCall Choice(string option) =>
        DialogsModule.Calls.ChooseOption(
            Talk.Turn,
            Talk.Options.IndexOf(Talk.Options.Single(one => one.StartsWith(option, StringComparison.Ordinal)))
        );

    public void Dig(BlockAt at)
    {
        Ada.Call(Digging.Calls.DigBlock(at.X, at.Y, at.Z));
        Advance(seconds: 0.1);
    }

    public void Place(BlockAt at, BlockKind kind = BlockKind.Cobble)
    {
        Ada.Call(Digging.Calls.PlaceBlock(at.X, at.Y, at.Z, kind));
        Advance(seconds: 0.1);
    }

    /// <summary>Moves the clock forward to an hour, and lets the rules notice.</summary>
    public void SkipTo(int hour)
    {
        Call(VillageLife.Calls.SetHour(hour));
        Advance(seconds: 1.5);
    }

    /// <summary>Strikes at the nearest goblin twice a second, until a condition holds.</summary>
    public void Fight(Func<bool> until)
    {
        var site = Ada.Position;
        for (var endMs = NowMs + 110_000; !until(); Advance(seconds: 0.45))
        {
            if (VillagePlan.IsSafe(Ada.Position))
                Put(site);
            Assert.True(NowMs < endMs, $"The fight does not end. Ada is at {Ada.Position}. {Statuses()}");
            if (Rows<Creature>().MinBy(one => PositionOf(one.Id)?.DistanceTo(Ada.Position) ?? 999) is { } goblin)
                Refusal(Fighting.Calls.Strike(goblin.Id));
        }
    }

    /// <summary>Why the server refuses a call; empty if it does not.</summary>
    public string Refusal(ReducerCall call, TestPlayer? player = null)
    {
        var pending = (player ?? Ada).BeginCall(call);
        AdvanceUntil(() => pending.IsDone);
        return pending.Error ?? "";
    }

    public string Statuses() =>
        string.Join(
            '\n',
            from npc in Rows<Npc>()
            join status in Rows<NpcStatus>() on npc.Id equals status.Id
            select $"{npc.Name} at {PositionOf(npc.Id)}: {status.Goal} {status.Problem}"
        );

    /// <summary>No reducer or mind has failed, and the journal replays.</summary>
    public void AssertSound()
    {
        Assert.True(Log.Count == 0, string.Join('\n', Log));
        var report = JournalReplay.Run(
            WorldDefinition.Of(new VoxelArenaGame(), new WorldOptions { Seed = _seed }),
            Journal("")
        );
        Assert.True(report.IsEqual, string.Join('\n', report.Mismatches));
    }

    private Terrain.TerrainCache CachedTerrain => field ??= new(new Terrain.TerrainGenerator(_seed), 4 << 20);
}
