using Egregore.Effects;

namespace Egregore.Server.Core.Effects;

/// <summary>What a host supplies for the game's own code on the server.</summary>
/// <param name="Log">Receives the lines of <c>ctx.Log</c>.</param>
/// <param name="Effects">Runs effects.</param>
internal sealed record GameServices(ILogger Log, EffectEnvironment Effects);
