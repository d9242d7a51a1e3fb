namespace Egregore.World;

/// <summary>The boundaries of areas that avatars have crossed in one tick, in the order of their crossing.</summary>
internal sealed class Crossings(AreaTriggers triggers)
{
    private readonly Area[] _areas = [.. triggers.Areas];
    private readonly List<Crossing> _found = [];

    /// <summary>Tests the whole path of a step, so that a fast player cannot skip a thin area.</summary>
    public void Find(Avatar avatar, Position from, Position to)
    {
        var isFirstStep = avatar.IsInside is null;
        avatar.IsInside ??= new bool[_areas.Length];
        var (minX, maxX) = (Math.Min(from.RawX, to.RawX), Math.Max(from.RawX, to.RawX));
        var (minY, maxY) = (Math.Min(from.RawY, to.RawY), Math.Max(from.RawY, to.RawY));
        var (minZ, maxZ) = (Math.Min(from.RawZ, to.RawZ), Math.Max(from.RawZ, to.RawZ));
        for (var i = 0; i < _areas.Length; i++)
        {
            var area = _areas[i];
            var (min, max) = (area.Min, area.Max);
            var isFar = maxX < min.RawX || minX > max.RawX || maxY < min.RawY || minY > max.RawY;
            if ((isFar || maxZ < min.RawZ || minZ > max.RawZ) && !avatar.IsInside[i])
                continue;
            // Only a reducer can have put it there.
            avatar.IsInside[i] |= !isFirstStep && !area.IsEnteredByTeleport && area.Contains(from);
            var (wasInside, isInside) = (avatar.IsInside[i], area.Contains(to));
            if (isInside == wasInside && (isInside || from == to))
                continue;
            var (enter, exit) = area.Intersect(from, to);
            var hasEntered = !wasInside && (isInside || (enter <= exit && !area.Contains(from)));
            if (hasEntered)
                Add(new Crossing(avatar, avatar.Teleports, i, IsExit: false, Math.Clamp(enter, 0, 1)));
            if ((wasInside || hasEntered) && !isInside)
                Add(new Crossing(avatar, avatar.Teleports, i, IsExit: true, Math.Clamp(exit, 0, 1)));
        }
    }

    /// <summary>Runs <c>OnEnter</c> and <c>OnExit</c> for a step between two world times.</summary>
    public void Fire(ITransactionRunner host, long fromMs, long toMs)
    {
        foreach (var (avatar, teleports, area, isExit, fraction) in _found)
        {
            // A player who was teleported meanwhile never reaches its later crossings.
            if (avatar.Teleports != teleports)
                continue;
            avatar.IsInside![area] = !isExit;
            var atMs = fromMs + (long)((toMs - fromMs) * fraction);
            host.RunHook(triggers.CallOf(_areas[area], isExit, atMs), avatar.Id);
        }

        _found.Clear();
    }

    private void Add(in Crossing crossing)
    {
        var index = _found.Count;
        while (index > 0 && _found[index - 1].Fraction > crossing.Fraction)
            index--;
        _found.Insert(index, crossing);
    }

    private readonly record struct Crossing(Avatar Avatar, byte Teleports, int Area, bool IsExit, double Fraction);
}
