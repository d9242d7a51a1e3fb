namespace Egregore.Server.Options;

/// <summary>A configuration section that a module has registered, and the class of its options.</summary>
internal sealed record ModuleSection(string Name, Type Type)
{
    public static ModuleSection[] Of(IEnumerable<ServerModule> modules)
    {
        var services = new ServiceCollection();
        foreach (var module in modules)
            module.ConfigureServices(services);
        return [.. services.Select(service => service.ImplementationInstance).OfType<ModuleSection>()];
    }
}
