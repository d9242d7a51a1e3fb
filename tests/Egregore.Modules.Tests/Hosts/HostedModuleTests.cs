using System.Numerics;
using Egregore.Accounts;
using Egregore.Homesteads;
using Egregore.Npcs;
using Egregore.Payments;
using Egregore.Physics;
using Egregore.Physics.Tests;
using Egregore.Protocol;
using Egregore.Tasks;
using Egregore.Tasks.Work;
using Egregore.Voice.Server;
using static Egregore.Homesteads.Homestead;

namespace Egregore.Hosts.Tests;

/// <summary>The modules in a room that a player hosts.</summary>
public sealed partial class HostedModuleTests
{
    /// <summary>A bowl whose lowest point is (110, 0, 10).</summary>
    private static readonly CollisionMesh Bowl = CollisionMesh.HeightField(
        "bowl",
        columns: 21,
        [.. Enumerable.Range(0, 21 * 21).Select(i => new Vector2((i % 21) - 10, (i / 21) - 10).Length() / 2)]
    );

    [Theory]
    [InlineData(Netcode.Rollback)]
    [InlineData(Netcode.Replicated)]
    public async Task A_ball_rolls_down_a_mesh_and_sleeps(Netcode netcode)
    {
        var level = new Level([Course.Floor, RigidBody.Of(Bowl, Position.At(100, 0))], Bowl);
        using var ada = await Desktop.StartAsync(() =>
            new Course
            {
                Code = netcode,
                Moves = new Character { Level = level },
            }
        );

        ada.Call(Course.Calls.Put(1, RigidBody.Sphere(Position.At(107, 4, 12), 0.5)));
        ada.PlayUntil(() => ada.Find<Course.Prop, int>(1) is { Body.IsAsleep: true });

        Assert.InRange(ada.Find<Course.Prop, int>(1)!.Body.At.DistanceTo(110, 0.56, 10), 0, 0.2);
    }

    [Fact]
    public async Task Bodies_stack_report_contacts_and_stop_rays()
    {
        using var ada = await Desktop.StartAsync(() => new Homestead());

        for (var id = 1; id <= 2; id++)
        {
            ada.Call(Calls.Drop(id));
            ada.PlayUntil(() => ada.Find<Bale, int>(id)!.Body.IsAsleep);
        }

        Assert.Equal(18.5, ada.Find<Bale, int>(2)!.Body.At.Y, 0.1);
        Assert.True(ada.Tally("contacts") >= 2);
        Assert.Equal(2, ada.Call(Calls.Look()));
    }

    [Fact]
    public async Task Npcs_walk_act_and_talk_without_helpers_or_a_model()
    {
        using var ada = await Desktop.StartAsync(() => new Homestead());
        ada.PlayUntil(() => ada.Tally("eggs") > 0);

        ada.Call(DialogsModule.Calls.StartDialog(ada.Meet("Mira").Id));
        var talk = ada.Find<DialogsModule.Conversation, PeerId>(ada.Client.Self)!;
        ada.Call(DialogsModule.Calls.ChooseOption(talk.Turn, 0));

        Assert.Equal("May I have some apples?", Assert.Single(talk.Options));
        Assert.Equal(3, ada.Tally("apples"));
    }

    [Fact]
    public async Task Tasks_run_standard_kernels_and_those_of_the_game()
    {
        using var ada = await Desktop.StartAsync(() => new Homestead());

        ada.Call(Calls.Survey());
        ada.Play(seconds: 1);

        Assert.Equal((4, 7, 1), (ada.Tally("cells"), ada.Tally("heat"), ada.Tally("failures")));
    }

    [Fact]
    public void A_flood_of_tasks_is_refused_and_urgent_ones_go_first()
    {
        var world = new Testing.TestWorld(() => new Plain());
        var work = new DeviceWork(new DeviceServices(world.Service<TimeProvider>()));
        List<TaskPriority> settled = [];
        for (var i = 1; i < DeviceWork.QueuedMax; i++)
            Assert.True(Submit(TaskPriority.Normal).Taken);

        Assert.True(Submit(TaskPriority.Urgent).Taken);
        Assert.Equal(TaskFailure.Overloaded, Submit(TaskPriority.Urgent).Refusal);
        world.Advance(seconds: 0.01);

        Assert.Equal(TaskPriority.Urgent, settled[0]);
        Assert.InRange(settled.Count, 2, 11);

        SubmitResult Submit(TaskPriority priority) =>
            work.Submit(
                new()
                {
                    Kernel = work.Use(GridPaths.Kernel),
                    Input = default,
                    Priority = priority,
                    OnSettled = _ => settled.Add(priority),
                }
            );
    }

    [Fact]
    public async Task A_player_can_join_the_voice_chat()
    {
        using var ada = await Desktop.StartAsync(() => new Homestead());
        VoiceMessage? last = null;
        ada.Client.ModuleMessageReceived += (module, bytes) =>
        {
            if (module == "voice")
                VoiceMessage.TryRead(bytes.Span, out last);
        };

        ada.Client.SendToModule("voice", new VoiceMessage { Join = new() }.ToArray());

        ada.PlayUntil(() => last?.State is not null);
    }

    [Fact]
    public async Task A_game_with_a_shop_runs_with_guests_who_own_nothing()
    {
        using var ada = await Desktop.StartAsync(() =>
            new Plain(new PaymentsModule { Products = [new("hat", "A hat", 100)] })
        );

        Assert.Empty(ada.Client.Table<PaymentsModule.Entitlement, string>().Rows);
    }

    [Fact]
    public async Task What_needs_a_server_says_so()
    {
        var hour = new Product("hour", "An hour", 100) { PlayMinutes = 60 };
        await RefusesAsync("sells play time, which needs", () => new Plain(new PaymentsModule { Products = [hour] }));
        await RefusesAsync("a sign-in, which needs", () => new Plain(new AccountsModule { RequiredProvider = "x" }));
        await RefusesAsync("has zones, which need", () => new Zoned());
        await RefusesAsync("Matchmaking needs", () => new Plain(), Client.RoomChoice.Match());

        static async Task RefusesAsync(string text, Func<Game> game, Client.RoomChoice? room = null)
        {
            var error = await Assert.ThrowsAsync<EgregoreEnvironmentException>(() =>
                Desktop.StartAsync(game, room: room)
            );
            Assert.Contains($"{text} a server", error.Message, StringComparison.Ordinal);
        }
    }

    private sealed partial class Plain(params Module[] modules) : Game
    {
        public Plain()
            : this([]) { }

        public override IReadOnlyList<Module> Modules => modules;
    }

    private sealed partial class Zoned : Game
    {
        public override int ZoneCells => 64;

        protected override IMotion Motion => new TopDown { Width = 1_000, Height = 1_000 };
    }
}
