using System.Numerics;
using Egregore.Physics.Internal;

namespace Egregore.Physics.Server;

/// <summary>The broad phase of one frame: groups the bodies that may collide in it into islands.</summary>
/// <remarks>
/// A sleeping body is dynamic if an impact would move it, or if its support has gone. Others within reach are static,
/// so the cost of a frame depends only on what moves (docs/decisions/0023-sleepers-hold-like-the-ground.md). Islands
/// are the connected components of overlapping spheres, found by sweep and prune along x and a union-find.
/// </remarks>
internal sealed class Islands(IBodies bodies, CascadeTuning tuning)
{
    // Further dynamic bodies form another island, and do not collide with these. Further static ones are left out.
    private const int BodiesMax = 512;

    // The side of an island's terrain, in blocks.
    private const int SideMax = 96;

    // How far an impact passes through sleeping bodies in one frame, in blocks.
    private const int ImpactReach = 3;

    // The largest gap that counts as contact, and an allowance for pushes by other bodies. In units.
    private const float ContactGap = 0.1f;
    private const float PushMargin = 0.15f;

    // A body whose centre is this much lower than another's does not lie on it. In 1/4096 unit.
    private const int Below = BodyState.BlockUnits / 4;

    private readonly List<Member> _members = [];
    private readonly HashSet<ulong> _dynamic = [];
    private readonly ILookup<ulong, BodyJoint>? _joints = bodies.Joints;
    private (BodyState Body, BodySphere Sphere)[] _sleepers = [];
    private Dictionary<ulong, BodyState> _newest = [];

    /// <summary>The sleeping bodies that have lost their support. They wake whether they move or not.</summary>
    public HashSet<ulong> Unsupported { get; } = [];

    /// <summary>Returns the islands, ordered by their lowest ids. Call it once.</summary>
    /// <param name="newest">
    /// The awake bodies, and those that fell asleep in an uncommitted frame, ordered by id.
    /// </param>
    /// <param name="vacated">The poses that resting bodies have left in the last frame.</param>
    public List<Island> Find(IReadOnlyCollection<BodyState> newest, IReadOnlyCollection<BodyState> vacated)
    {
        foreach (var body in newest.Where(body => body.Awake))
            AddDynamic(body, body.Velocity.Length() + (body.IsKinematic ? body.Spin.Length() * body.Reach : 0));
        _newest = _joints is null ? _newest : newest.ToDictionary(body => body.Id);
        AddPartners();
        List<BodyState> known = [.. newest];
        foreach (var group in Components())
        {
            var bounds = group.Select(member => member.Sphere.Bounds).Aggregate((a, b) => a.With(b));
            bodies.ReadAsleep(bounds.Grown(ImpactReach), known);
        }

        foreach (var pose in vacated)
            bodies.ReadAsleep(BodySphere.Of(pose, ContactGap).Bounds, known);
        _sleepers =
        [
            .. known
                .DistinctBy(body => body.Id)
                .Where(body => !body.Awake)
                .Select(body =>
                    body.Footing is var (id, _) && _newest.TryGetValue(id, out var ground) ? body.On(ground) : body
                )
                .Select(body => (Body: body, Sphere: BodySphere.Of(body, 0)))
                .OrderBy(sleeper => (sleeper.Sphere.MinX, sleeper.Body.Id)),
        ];
        foreach (var pose in vacated)
            AddUnsupported(pose);
        foreach (var member in _members.FindAll(member => member.Body is { IsKinematic: true, Groups: not 0 }))
            AddCarried(member);
        PropagateImpacts();
        AddPartners();
        return
        [
            .. Components()
                .SelectMany(group => group.Chunk(BodiesMax))
                .Select(WithStatic)
                .OrderBy(one => one.Bodies[0].Id),
        ];
    }

    public IEnumerable<BodyJoint> JointsOf(BodyState body) => body.HasTag ? _joints?[body.Id] ?? [] : [];

    /// <summary>The blocks that an island's dynamic bodies may reach in this frame.</summary>
    public BlockBounds BoundsOf(Island island)
    {
        var all = island
            .Bodies.Take(island.Moving)
            .Where(body => !body.IsKinematic)
            .DefaultIfEmpty(island.Bodies[0])
            .Select(body => BodySphere.Of(body, Travel(body.Awake ? body.Velocity.Length() : tuning.WakeSpeed)).Bounds)
            .Aggregate((a, b) => a.With(b));
        return all with
        {
            MinZ = tuning.IsFlat ? 0 : all.MinZ,
            MaxX = Math.Min(all.MaxX, all.MinX + SideMax - 1),
            MaxY = Math.Min(all.MaxY, all.MinY + SideMax - 1),
            MaxZ = tuning.IsFlat ? 0 : Math.Min(all.MaxZ, all.MinZ + SideMax - 1),
        };
    }

    /// <summary>A body's speed towards a sleeping one. A struck body passes the impact on to all sides.</summary>
    private static float SpeedTowards(Member member, in BodyState sleeper)
    {
        var body = member.Body;
        var offset = new Vector3(sleeper.X - body.X, sleeper.Y - body.Y, sleeper.Z - body.Z);
        return body.Awake && offset.Length() > 0 ? Vector3.Dot(body.Velocity, offset) / offset.Length() : member.Speed;
    }

    private float Travel(float speed)
    {
        var seconds = tuning.FrameMs / 1000f;
        return (speed * seconds) + (tuning.Gravity * seconds * seconds / 2);
    }

    private Member AddDynamic(in BodyState body, float speed)
    {
        _dynamic.Add(body.Id);
        _members.Add(new Member(body, speed, BodySphere.Of(body, Travel(speed))));
        return _members[^1];
    }

    /// <summary>The sleeping bodies that are not dynamic yet, and within a gap of a body.</summary>
    private IEnumerable<BodyState> StaticNear(BodyState body, BodySphere sphere, float gap)
    {
        for (var i = 0; i < _sleepers.Length && _sleepers[i].Sphere.MinX <= (long)sphere.X + sphere.Radius; i++)
        {
            if (
                _sleepers[i].Sphere.Meets(sphere)
                && !_dynamic.Contains(_sleepers[i].Body.Id)
                && BodyGap.IsWithin(body, _sleepers[i].Body, gap)
            )
            {
                yield return _sleepers[i].Body;
            }
        }
    }

    private IEnumerable<BodyState> StaticNear(Member member) =>
        StaticNear(member.Body, member.Sphere, Travel(member.Speed) + PushMargin);

    private void AddUnsupported(BodyState pose)
    {
        foreach (var sleeper in StaticNear(pose, BodySphere.Of(pose, ContactGap), ContactGap))
        {
            if (
                sleeper.Id == pose.Id
                || !sleeper.CanYield
                || (tuning.IsFlat ? sleeper.Y - pose.Y : pose.Y - sleeper.Y) > Below
            )
            {
                continue;
            }
            Unsupported.Add(sleeper.Id);
            AddDynamic(sleeper, 0);
        }
    }

    /// <summary>Wakes the bodies that a kinematic one carries or pushes.</summary>
    private void AddCarried(Member platform)
    {
        foreach (var sleeper in StaticNear(platform).Where(sleeper => sleeper.CanYield))
        {
            Unsupported.Add(sleeper.Id);
            AddDynamic(sleeper, platform.Speed);
        }
    }

    /// <summary>The bodies at the other ends of a member's joints.</summary>
    private IEnumerable<BodyState> PartnersOf(Member member)
    {
        foreach (var id in JointsOf(member.Body).Select(joint => joint.Partner(member.Body.Id)))
        {
            if (_newest.TryGetValue(id, out var partner) || bodies.TryRead(id, out partner))
                yield return partner;
        }
    }

    private void AddPartners()
    {
        for (var i = 0; i < _members.Count && _joints is not null; i++)
        {
            foreach (var partner in PartnersOf(_members[i]).Where(body => body.CanYield && !_dynamic.Contains(body.Id)))
                AddDynamic(partner, _members[i].Speed);
        }
    }

    /// <summary>Passes impacts from body to body as inelastic collisions, the fastest first.</summary>
    private void PropagateImpacts()
    {
        var queue = new Queue<Member>(
            _members.Where(member => member.Speed > tuning.WakeSpeed).OrderBy(member => (-member.Speed, member.Body.Id))
        );
        while (queue.TryDequeue(out var member))
        {
            foreach (var sleeper in StaticNear(member))
            {
                var speed = SpeedTowards(member, sleeper) * member.Body.Mass / (member.Body.Mass + sleeper.Mass);
                if (speed > tuning.WakeSpeed && sleeper.CanYield)
                    queue.Enqueue(AddDynamic(sleeper, speed));
            }
        }
    }

    /// <summary>The groups of members whose spheres overlap or that are joined, each ordered by id.</summary>
    private IEnumerable<IEnumerable<Member>> Components()
    {
        Member[] sorted = [.. _members.OrderBy(member => member.Sphere.MinX)];
        int[] parents = [.. Enumerable.Range(0, sorted.Length)];
        for (var i = 0; i < sorted.Length; i++)
        {
            var sphere = sorted[i].Sphere;
            for (var j = i + 1; j < sorted.Length && sorted[j].Sphere.MinX <= (long)sphere.X + sphere.Radius; j++)
            {
                if (sphere.Meets(sorted[j].Sphere))
                    parents[Root(i)] = Root(j);
            }
        }

        var indices = _joints is null ? [] : Enumerable.Range(0, sorted.Length).ToDictionary(i => sorted[i].Body.Id);
        foreach (var (id, i) in indices)
        {
            foreach (var joint in JointsOf(sorted[i].Body))
                parents[Root(i)] = Root(indices.GetValueOrDefault(joint.Partner(id), i));
        }

        return Enumerable.Range(0, sorted.Length).OrderBy(i => sorted[i].Body.Id).GroupBy(Root, i => sorted[i]);

        int Root(int index)
        {
            while (parents[index] != index)
                index = parents[index] = parents[parents[index]];
            return index;
        }
    }

    private Island WithStatic(Member[] members)
    {
        var near = members
            .SelectMany(StaticNear)
            .Concat(members.SelectMany(PartnersOf).Where(body => !_dynamic.Contains(body.Id)))
            .DistinctBy(body => body.Id)
            .OrderBy(body => body.Id)
            .Take(BodiesMax);
        return new Island([.. members.Select(member => member.Body), .. near], members.Length);
    }

    private sealed record Member(BodyState Body, float Speed, BodySphere Sphere);
}
