using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Server;

/// <summary>For <see cref="ServerModule.ConfigureServices"/>.</summary>
public static class ModuleServices
{
    /// <summary>
    /// Registers a module's options as a singleton, bound from its section of <see
    /// cref="ServerOptions.Configuration"/>. An invalid value ends the server's start.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="section">The section's name, such as <c>Shop</c>.</param>
    /// <param name="problem">Describes the first invalid option, or returns null.</param>
    public static IServiceCollection AddModuleOptions<T>(
        this IServiceCollection services,
        string section,
        Func<T, string?> problem
    )
        where T : class, new()
    {
        services.TryAddSingleton(s =>
        {
            var options = new T();
            s.GetRequiredService<ServerOptions>().Configuration?.GetSection(section).Bind(options);
            return options;
        });
        return services.AddSingleton(s => new OptionsCheck(section, problem(s.GetRequiredService<T>())));
    }
}

/// <summary>The result of validating one module's options.</summary>
internal sealed record OptionsCheck(string Section, string? Problem);
