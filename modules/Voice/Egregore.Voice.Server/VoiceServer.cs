using Egregore.Modules;
using Egregore.Server;

namespace Egregore.Voice.Server;

/// <summary>The server part of <see cref="VoiceModule"/>.</summary>
public sealed class VoiceServer : ServerModule, IVoiceService
{
    /// <inheritdoc/>
    public override bool UsesMicrophone => true;

    /// <inheritdoc/>
    public override void ConfigureServices(IServiceCollection services) => services.AddSingleton<IVoiceService>(this);

    /// <inheritdoc/>
    public WorldModule Open(VoiceModule voice, IWorldHost world) => new VoiceHost(voice, world);
}
