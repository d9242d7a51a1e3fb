using Egregore.Modules;

namespace Egregore.Physics.Server;

/// <summary>
/// Opens the physics of a room that a player hosts. There are no helpers, so it needs no tasks: it steps the islands on
/// the room's thread, with the kernel's instance that rays and characters use.
/// </summary>
internal sealed class DevicePhysics : IPhysicsService
{
    public WorldModule? Open(PhysicsModule module, IWorldModuleContext world) =>
        CascadeTuning.Of(module, world.Transactor) is { } tuning ? new Room(tuning, world) : null;

    private sealed class Room : WorldModule, IIslandWork
    {
        private readonly IWorldModuleContext _world;
        private readonly BodyWorld _bodies;

        // The islands of one frame: the next one starts only when they are complete.
        private readonly List<IslandTask> _waiting = [];

        public Room(CascadeTuning tuning, IWorldModuleContext world)
        {
            _world = world;
            _bodies = new BodyWorld(tuning, world.Transactor, this);
        }

        public override bool IsIdle => _bodies.IsIdle;

        public override void Poll(long nowMs)
        {
            if (_waiting.Count == 0)
                return;
            _bodies.Observe(nowMs);
            _waiting.ForEach(Step);
            _waiting.Clear();
            _bodies.Poll(nowMs);
        }

        public override void Tick(long nowMs)
        {
            _bodies.Observe(nowMs);
            _bodies.Tick(nowMs);
        }

        public override void BeforeCommit(long nowMs) => _bodies.Observe(nowMs);

        public void Submit(IslandTask task)
        {
            _waiting.Add(task);
            _world.Wake();
        }

        public void Cancel(ulong key) => _waiting.RemoveAll(task => task.Key == key);

        private void Step(IslandTask task)
        {
            try
            {
                var (bodies, impacts) = RapierIslands.Step(task);
                _bodies.Cascade.Complete(task.Key, bodies, impacts);
            }
            // Stopping one island keeps the other bodies from waiting for ever.
            catch (Exception e) when (e is InvalidOperationException or OverflowException)
            {
                _bodies.Cascade.Freeze(task.Key);
                _world.LogFailure($"stepping an island of {task.Moving} bodies, which is now frozen", e);
            }
        }
    }
}
