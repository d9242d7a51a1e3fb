using System.Text;
using Egregore.Modules;
using Egregore.Server.Core.Telemetry;
using Egregore.World;

namespace Egregore.Server.Core;

/// <summary>Calls one <see cref="WorldModule"/> under a budget, and keeps its exceptions out of the loop.</summary>
internal sealed class GuardedModule(string name, Database db, WorldLog log)
{
    private WorldModule _part = null!;
    private bool _hasBudget;

    public string Name => name;

    public byte[] NameUtf8 { get; } = Encoding.UTF8.GetBytes(name);

    public bool IsIdle
    {
        get
        {
            try
            {
                using var scope = BeginScope();
                return _part.IsIdle;
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                LogFailure(nameof(IsIdle), e);
                return false;
            }
        }
    }

    /// <summary>Creates a module's world part. Returns false if it has none.</summary>
    public bool TryStart(Module module, IWorldModuleContext host)
    {
        if (module.CreateWorld(host) is not { } part)
            return false;
        _part = part;
        _hasBudget = StepMeter.IsWoven(part.GetType());
        return true;
    }

    /// <summary>The caller handles exceptions, together with those of serialization.</summary>
    public object? Report(long nowMs)
    {
        using var scope = BeginScope();
        return _part.Report(nowMs);
    }

    /// <returns>False if the module threw.</returns>
    public bool TryReceive(PeerId player, ReadOnlySpan<byte> message, long nowMs)
    {
        try
        {
            using var scope = BeginScope();
            _part.Receive(player, message, nowMs);
            return true;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogFailure(nameof(WorldModule.Receive), e);
            return false;
        }
    }

    public void Guard<T>(string member, T argument, Action<WorldModule, T> call)
    {
        try
        {
            using var scope = BeginScope();
            call(_part, argument);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            LogFailure(member, e);
        }
    }

    public void LogFailure(string activity, Exception exception) => log.ModuleFailed(name, activity, exception);

    /// <summary>The engine's own modules bound their work themselves, and may call much of a game's code.</summary>
    private StepScope BeginScope() => _hasBudget ? db.Meter.Begin() : db.Meter.BeginBackstop();
}
