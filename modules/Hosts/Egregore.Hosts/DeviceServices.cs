using System.Reflection;
using Egregore.Modules;
using Egregore.World;

namespace Egregore.Hosts;

/// <summary>What modules get on a player's device: the room's clock, and the classes that they name for it.</summary>
internal sealed class DeviceServices(TimeProvider time) : IServiceProvider
{
    private readonly Dictionary<Type, object> _created = [];

    /// <exception cref="EgregoreEnvironmentException">The game needs a server.</exception>
    public static void Check(Game game, WorldDefinition definition)
    {
        if (definition is { ZoneCells: > 0, Options.Room.Length: 0 })
        {
            throw new EgregoreEnvironmentException(
                $"{game.Name} has zones, which need a server. Join the game's server, or remove ZoneCells."
            );
        }
        if (game.AccountRules?.Refusal(PlayerAccount.Guest, nowMs: 0) is not null)
        {
            throw new EgregoreEnvironmentException(
                $"{game.Name} requires a sign-in, which needs a server. Join the game's server, or remove "
                    + "RequiredProvider and AgeMin from AccountsModule."
            );
        }
    }

    public object? GetService(Type serviceType)
    {
        if (serviceType == typeof(TimeProvider))
            return time;
        if (_created.TryGetValue(serviceType, out var service))
            return service;
        if (serviceType.GetCustomAttribute<DeviceServiceAttribute>() is not { } attribute)
            return null;
        if (Type.GetType(attribute.TypeName)?.GetConstructors() is not [var constructor])
        {
            throw new EgregoreEnvironmentException(
                $"{serviceType.Name} needs the class '{attribute.TypeName}', with one public constructor. Reference "
                    + "its project or package from the game."
            );
        }
        object[] arguments = constructor.GetParameters().Length == 0 ? [] : [this];
        return _created[serviceType] = constructor.Invoke(BindingFlags.DoNotWrapExceptions, null, arguments, null);
    }
}
