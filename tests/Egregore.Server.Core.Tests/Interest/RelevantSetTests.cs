using Egregore.Server.Core.Replication;

namespace Egregore.Server.Core.Tests.Interest;

/// <summary>One viewer at the origin, among more bodies than it can be sent.</summary>
public sealed class RelevantSetTests
{
    private const int Near = InterestManager.NearBodies;
    private const int RelevantMax = 128;

    private readonly InterestManager _interest;
    private readonly Dictionary<ushort, double> _distances = [];
    private readonly HashSet<ushort> _hidden = [];
    private readonly HashSet<ushort> _known = [];
    private readonly Random _random = new(1);
    private readonly ushort _viewer;
    private int _visibilityChecks;

    public RelevantSetTests()
    {
        _interest = new(new(), capacity: 4_096, rateHz: 20, packedBytes: 0) { IsVisible = IsVisible };
        _interest.TryJoin(out _viewer);
        _interest.SetBody(_viewer, 0, 0, 0, []);
    }

    [Theory]
    [InlineData(300)]
    [InlineData(1_000)]
    [InlineData(4_000)]
    public void A_larger_crowd_causes_no_more_introductions_and_the_nearest_are_always_known(int bodies)
    {
        var crowd = Add(bodies, from: 0, to: 30);
        Update();
        for (var round = 0; round < 20; round++)
        {
            foreach (var body in crowd)
                Place(body, from: 0, to: 30);
            _visibilityChecks = 0;

            Assert.InRange(Update(), 0, Near);
            Assert.InRange(_visibilityChecks, RelevantMax, 3 * RelevantMax);
            Assert.Equal(RelevantMax, _known.Count);
            Assert.Subset(_known, crowd.OrderBy(body => _distances[body]).Take(Near).ToHashSet());
        }
    }

    [Fact]
    public void Bodies_that_mill_around_at_the_edge_of_the_set_do_not_replace_each_other()
    {
        Add(Near, from: 1, to: 2);
        var ring = Add(500, from: 20, to: 25);
        Update();
        foreach (var body in ring)
            Place(body, from: 20, to: 25);

        Assert.Equal(0, Update());
    }

    [Theory]
    [InlineData(0, 9.9)]
    [InlineData(100, 7.4)]
    public void Accomplices_who_filled_the_set_first_do_not_hide_a_nearer_cheater(int besideVictim, double distance)
    {
        Add(besideVictim, from: 1, to: 2);
        Add(300, from: 10, to: 10);
        Update();

        var cheater = Add(1, distance, distance)[0];
        Update();

        Assert.Contains(cheater, _known);
    }

    [Fact]
    public void Hidden_and_departed_bodies_leave_a_full_set_at_once_and_take_no_place_in_it()
    {
        var (hiding, leaving) = (Add(100, from: 1, to: 2), Add(100, from: 1, to: 2));
        var others = Add(RelevantMax, from: 40, to: 50);
        Update();

        _hidden.UnionWith(hiding);
        Array.ForEach(leaving, _interest.Leave);
        Update();

        Assert.Equal(others, _known.Order());
    }

    [Fact]
    public void An_arrival_in_a_crowd_hurries_the_updates_of_only_a_few_viewers()
    {
        foreach (var body in Add(1_000, from: 0, to: 30))
            _interest.UpdateRelevance(body);

        Assert.InRange(_interest.CloseViewersOf(Add(1, from: 15, to: 15)[0]).Length, 1, 2 * Near);
    }

    private bool IsVisible(ushort viewer, ushort other)
    {
        _visibilityChecks++;
        return !_hidden.Contains(other);
    }

    private ushort[] Add(int count, double from, double to)
    {
        var bodies = new ushort[count];
        foreach (ref var body in bodies.AsSpan())
        {
            Assert.True(_interest.TryJoin(out body));
            Place(body, from, to);
        }

        return bodies;
    }

    private void Place(ushort body, double from, double to)
    {
        var distance = Position.RawPerUnit * double.Lerp(from, to, Math.Sqrt(_random.NextDouble()));
        var (sin, cos) = Math.SinCos(Math.Tau * _random.NextDouble());
        var (x, z) = ((int)(distance * cos), (int)(distance * sin));
        _distances[body] = double.Hypot(x, z);
        _interest.SetBody(body, x, 0, z, []);
    }

    /// <summary>Applies an update as a client does, and returns the number of introductions.</summary>
    private int Update()
    {
        _interest.UpdateRelevance(_viewer);
        Assert.All(_interest.Left.ToArray(), body => Assert.True(_known.Remove(body)));
        Assert.All(_interest.Entered.ToArray(), body => Assert.True(_known.Add(body)));
        Assert.Equal(_known.Order(), Enumerable.Range(0, _interest.RelevantCount(_viewer)).Select(Member));
        return _interest.Entered.Length;

        ushort Member(int index)
        {
            Assert.True(_interest.TryGetRelevant(_viewer, index, out var handle));
            return handle;
        }
    }
}
