using Egregore.Authority.Effects;
using Egregore.World;
using Egregore.World.Zones;

namespace Egregore.Authority;

// The game's own code on the server beyond its transactions: effects and log lines.
internal sealed partial class WorldAuthority
{
    private EffectHost? _effects;

    /// <summary>Whether an effect runs or waits for an attempt, so that it should stay awake. Any thread.</summary>
    public bool HasPendingEffects => _effects?.HasPending == true;

    /// <summary>When the oldest of its failed effects is dropped; null if it keeps none. Any thread.</summary>
    public long? FailedEffectEndsMs => _effects?.FailedEndsMs;

    /// <summary>Whether it is neither a room, nor a zone other than the first.</summary>
    public bool IsMain => _seats is null && !ZoneId.TryParse(Name, out _);

    /// <summary>Whether a call is one of <see cref="FailedEffects"/>, which a closed room still takes.</summary>
    private bool IsForFailedEffects(ReducerCall call) =>
        Definition.FindReducer(KeyedCalls.ReducerOf(call))?.ResultType?.DeclaringType == typeof(FailedEffects.Calls);

    private void StartGameServices(AuthorityServices services)
    {
        var (writer, context) = (new GameLogWriter(_options, services.Game.Log, _time), _truth.Context);
        context.Log = new GameLog(
            (level, text) =>
                writer.Write(
                    level,
                    context.Running?.Name,
                    context.Sender,
                    _sessions.FindBody(context.Sender)?.Name,
                    text
                )
        );
        if (Definition.FindReducer(EffectCalls.Reducer) is not null)
            _effects = new EffectHost(this, _options.Effects, services, writer, _log);
    }
}
