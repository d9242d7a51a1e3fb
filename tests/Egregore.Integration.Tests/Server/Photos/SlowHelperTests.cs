using Egregore.Modules;
using Egregore.Photos;
using Egregore.Photos.Server;
using Egregore.Protocol;
using Egregore.Server.Tests.Support;
using Egregore.Tasks;
using Egregore.Testing;
using Egregore.Voxels;
using Microsoft.Extensions.DependencyInjection;

namespace Egregore.Server.Tests.Photos;

/// <summary>Photos with the default options and one helper, on the virtual clock.</summary>
public sealed class SlowHelperTests
{
    // A tile takes this helper about 3 s and 12 s. Its first deadline is 6 s.
    [Theory]
    [Trait("Suite", "Full")]
    [InlineData(200)]
    [InlineData(800)]
    public void A_photo_with_one_slow_helper_finishes(int slowdown)
    {
        var (end, _) = TakePhoto(helper => helper.Slowdown = slowdown);
        Assert.Equal((PhotoEnd.Whole, 48), (end.End, end.Done));
    }

    [Fact]
    public void A_photo_whose_helper_never_answers_is_given_up()
    {
        var (end, seconds) = TakePhoto(helper => helper.Kind = TestHelperKind.Silent);
        Assert.Equal((PhotoEnd.Unfinished, "the helpers did not answer in time"), (end.End, end.Text));
        Assert.InRange(seconds, 6 + 12 + 24 + 48, 100);
    }

    [Fact]
    public void Without_a_helper_a_photo_is_given_up_and_the_server_traces_none_of_it()
    {
        var (end, seconds) = TakePhoto(helper => helper.Leave());
        Assert.Equal((PhotoEnd.Unfinished, "there is no helper", 0), (end.End, end.Text, end.Done));
        Assert.InRange(seconds, 4 * 6, 30);
    }

    [Fact]
    public void A_world_has_16_photos_in_progress_at_most()
    {
        var (end, _) = TakePhoto(helper => helper.Leave(), earlier: 16);
        Assert.Equal((PhotoEnd.Refused, "too many photos are in progress: try again"), (end.End, end.Text));
    }

    private static (PhotoState End, int Seconds) TakePhoto(Action<Tasks.TestHelper> prepare, int earlier = 0)
    {
        var services = new ServiceCollection().AddSingleton<IPhotosService, Service>().BuildServiceProvider();
        var world = new TestWorld(() => new PhotoGame(), options: new() { Services = services });
        prepare(world.Service<TestHelpers>().Add());
        var player = world.Join("Ada");
        var others = Enumerable.Range(0, earlier).Select(i => world.Join($"Player {i}")).ToList();
        var state = new PhotoState();
        player.ModuleMessageReceived += (_, bytes) =>
        {
            if (bytes.Span[0] == 2 && PhotoState.TryRead(bytes.Span[1..], out var read) == VerifyError.None)
                state = read!;
        };
        world.Advance(seconds: 0.5);
        var request = new PhotoRequest
        {
            Photo = 1,
            Y = (PhotoGame.FloorY + 2) * MoveState.BlockUnits,
            Pitch = -0.8f,
            HalfHeight = 0.3f,
            Width = 256,
            Height = 192,
            Samples = 16,
        };
        others.ForEach(other => other.SendToModule("photos", request.ToArray()));
        world.Advance(seconds: 0.5);
        player.SendToModule("photos", request.ToArray());
        var seconds = 0;
        for (; state.End == PhotoEnd.None && seconds < 900; seconds++)
            world.Advance(seconds: 1);
        return (state, seconds);
    }

    private sealed class Service : IPhotosService
    {
        public WorldModule Open(IPhotoSource source, IWorldModuleContext world)
        {
            var work = world.Services.GetRequiredService<IWorkService>();
            work.Use(Kernel.Standard("ray-tile"));
            return new PhotoWorldModule(new PhotoOptions(), source, work, world);
        }
    }
}
