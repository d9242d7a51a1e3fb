using Egregore.Server.Core;

namespace Egregore.Server;

/// <summary>What the servers of one development process hand on to each other.</summary>
internal sealed class Reloads
{
    private readonly CarriedRows _rows = new();

    public void AddTo(IServiceCollection services) => services.AddSingleton(_rows);

    /// <summary>Stops a server. The next one continues with its non-durable rows.</summary>
    public async Task StopAsync(EgregoreServer server)
    {
        _rows.IsReloading = true;
        await server.DisposeAsync();
        _rows.IsReloading = false;
    }

    public void ForgetRows() => _rows.Clear();
}
