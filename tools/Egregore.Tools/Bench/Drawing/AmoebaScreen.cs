using System.Numerics;
using Egregore.Testing;
using static Bodies;
using static Feeding;

namespace Egregore.Tools.Bench.Drawing;

/// <summary>Compares what a player of Amoeba draws with the server's rows on its screen.</summary>
internal sealed class AmoebaScreen(TestPlayer player)
{
    public const float Aspect = 16 / 9f;

    private Dictionary<(Type Table, int Id), long> _missingSinceMs = [];

    /// <summary>The longest time for which a row on the screen was not drawn, less the delay.</summary>
    public long MissingMsMax { get; private set; }

    /// <summary>For each frame: the rows held, divided by four times those on the screen, or by 100.</summary>
    public List<double> HeldShares { get; } = [];

    public int MassMax { get; private set; }

    /// <summary>Call it for each frame, with the server's rows.</summary>
    public void Look(IReadOnlyList<Blob> blobs, IReadOnlyList<Pellet> pellets, long nowMs)
    {
        var drawnBlobs = player.Smoothed<Blob, int>();
        var own = drawnBlobs.Where(blob => blob.Owner == player.Id).ToArray();
        var mass = own.Sum(blob => blob.Mass);
        if (mass == 0)
        {
            _missingSinceMs.Clear();
            return;
        }

        var centre = own.Aggregate(Vector2.Zero, (sum, blob) => sum + (blob.At * blob.Mass)) / mass;
        var half = Amoeba.ZoomFor(mass) * new Vector2(MathF.Sqrt(Aspect), 1 / MathF.Sqrt(Aspect));
        (Type, int)[] onScreen =
        [
            .. blobs.Where(blob => IsOnScreen(blob.At, blob.Radius)).Select(blob => (typeof(Blob), blob.Id)),
            .. pellets
                .Where(pellet => IsOnScreen(pellet.At, 0) && !IsUnderOwnBlob(pellet))
                .Select(pellet => (typeof(Pellet), pellet.Id)),
        ];
        var missing = onScreen
            .Except(drawnBlobs.Select(blob => (typeof(Blob), blob.Id)))
            .Except(player.Smoothed<Pellet, int>().Select(pellet => (typeof(Pellet), pellet.Id)));
        _missingSinceMs = missing.ToDictionary(row => row, row => _missingSinceMs.GetValueOrDefault(row, nowMs));
        foreach (var sinceMs in _missingSinceMs.Values)
            MissingMsMax = Math.Max(MissingMsMax, nowMs - sinceMs - player.SmoothDelayMs);

        var held = player.Rows<Blob>().Count + player.Rows<Pellet>().Count;
        HeldShares.Add((double)held / Math.Max(100, 4 * onScreen.Length));
        MassMax = Math.Max(MassMax, mass);

        // The player has predicted that it eats such a pellet.
        bool IsUnderOwnBlob(Pellet pellet) => own.Any(blob => Vector2.Distance(blob.At, pellet.At) <= blob.Radius + 1);

        bool IsOnScreen(Vector2 at, float radius) =>
            Vector2.Max(Vector2.Abs(at - centre) - half, Vector2.Zero).Length() <= radius;
    }
}
