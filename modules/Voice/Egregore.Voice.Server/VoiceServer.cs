using Egregore.Modules;
using Egregore.Server;

namespace Egregore.Voice.Server;

/// <summary>The server part of <see cref="VoiceModule"/>.</summary>
public sealed class VoiceServer : ServerModule
{
    /// <inheritdoc/>
    public override bool UsesMicrophone => true;

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) =>
        services.AddSingleton<IVoiceService, VoiceService>();
}

/// <summary>A player's device creates it too, so it uses nothing of ASP.NET Core.</summary>
internal sealed class VoiceService : IVoiceService
{
    public WorldModule Open(VoiceModule voice, IWorldModuleContext world) => new VoiceWorldModule(voice, world);
}
