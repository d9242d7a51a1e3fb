using Egregore.Server.Nodes;
using Egregore.Server.Options;
using Egregore.Server.Sqlite;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Egregore.Server;

/// <summary>For <see cref="ServerModule.ConfigureServices"/>.</summary>
public static class ModuleServices
{
    /// <summary>
    /// Registers a module's options as a singleton, read from the section <c>Egregore:SECTION</c>. An unknown key or an
    /// invalid value aborts the server's startup.
    /// </summary>
    /// <typeparam name="T">
    /// A class with public settable properties. Declare bounds with data annotations, such as <c>[Range(1, 100)]</c>,
    /// and rules among options with <see cref="System.ComponentModel.DataAnnotations.IValidatableObject"/>.
    /// </typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="section">The section's name, such as <c>Shop</c>.</param>
    public static IServiceCollection AddModuleOptions<T>(this IServiceCollection services, string section)
        where T : class, new()
    {
        services.TryAddSingleton(s => s.GetRequiredService<ServerOptions>().ReadSection<T>(section));
        return services.AddSingleton(new ModuleSection(section, typeof(T)));
    }

    /// <summary>
    /// Whether the server is a region other than home. A module whose data is common to all regions then opens no
    /// database, and uses <see cref="Regions.HomeRegion"/> instead.
    /// </summary>
    public static bool IsDistantRegion(this IServiceCollection services) =>
        services.Any(service => service.ServiceType == typeof(Regions.HomeRegion));

    /// <summary>
    /// Opens a database for a module's own SQL tables: the file <c>NAME.db</c> in the data folder, or a cluster's
    /// PostgreSQL database, which all modules share. Open it once, and dispose of it with the server.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="name">In lower case, such as <c>shop</c>.</param>
    public static SqlDatabase OpenDatabase(this IServiceProvider services, string name)
    {
        var time = services.GetRequiredService<TimeProvider>();
        var folder = services.GetRequiredService<ServerOptions>().DataFolder;
        return services.GetService<INodes>() is { } cluster
            ? cluster.OpenDatabase(name, time)
            : SqlDatabase.InFile(Path.Combine(folder, $"{name}.db"), time);
    }
}
