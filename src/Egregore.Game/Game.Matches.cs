using System.ComponentModel;
using Egregore.Protocol;
using Egregore.World;

namespace Egregore;

// The game's rules for matchmaking.
public abstract partial class Game
{
    internal const string MatchName = "$match";
    internal const int MatchOptionsBytesMax = 1_024;

    private Func<ReducerContext, object, MatchRules>? _onMatch;

    /// <summary>
    /// The room options with which players can search for a <see cref="MatchRules.Rated">rated</see> match, as records
    /// of the type that <c>OnCreate</c> takes. Each is a queue. Other options are rejected, since two players could
    /// choose some that nobody else does, and so each other. Default: only the record's defaults.
    /// </summary>
    /// <example><code>RatedOptions => [new Mode(TeamSize: 1), new Mode(TeamSize: 2)];</code></example>
    protected virtual IReadOnlyList<object> RatedOptions => [];

    /// <summary>
    /// Runs as a reducer in the main world when a player begins to search for a match; <c>ctx.Sender</c> is the player.
    /// It can read shared tables, and a rejection reaches the player. By default, a player gets the fullest match that
    /// has a free seat, or else a new one at once.
    /// </summary>
    /// <remarks>
    /// To read the room options that the player wants, write <c>MatchRules OnMatch(ReducerContext ctx, Rules
    /// rules)</c> without <c>override</c>, with the record that <c>OnCreate</c> takes.
    /// </remarks>
    protected virtual MatchRules OnMatch(ReducerContext ctx) =>
        new()
        {
            PlayersMin = 1,
            FillSeconds = 0,
            Backfill = true,
            AllowInvites = true,
        };

    /// <summary>For generated code: registers the <c>OnMatch</c> that takes options.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    protected void RegisterMatch<TOptions>(Func<ReducerContext, TOptions, MatchRules> onMatch)
        where TOptions : class, IFlatTable<TOptions> => _onMatch = (ctx, options) => onMatch(ctx, (TOptions)options);

    /// <summary>
    /// Like <see cref="EncodeOptions"/>, for a game that cannot be defined yet, since it has no room.
    /// </summary>
    internal byte[] EncodeMatchOptions(object? options)
    {
        if (options is not null)
            Register(new WorldBuilder(Options));
        return EncodeOptions(options);
    }

    private void DefineMatches(WorldBuilder world)
    {
        Matches.RegisterTables(world);
        if (Role.IsClient)
            return;
        var handlesMatch = _onMatch is not null || ((Delegate)OnMatch).Method.DeclaringType != typeof(Game);
        if (handlesMatch && PlayersMax == 0)
            throw new InvalidOperationException("Matches need rooms. Remove PlayersMax or OnMatch.");
        Matches.RegisterReducers(world, Hooks.OnNoShow);
        RatedMatches.Register(world, Hooks.OnMatchEnd);
        world.Lifecycle<MatchWish>(MatchName, (ctx, wish) =>
        {
            var create = ctx.Db.Definition.FindReducer(CreateName)!;
            var bytes =
                wish.Options.IsEmpty && OptionsRecord is not null ? ReducerDefinition.NoArguments : wish.Options.Span;
            var options = create.ReadArguments(bytes) ?? throw ctx.Reject($"These are not the room options of {Name}.");
            if (create.Validate(options) is { } problem)
                throw ctx.Reject(problem);
            // Clients encode equal options in different ways.
            var encoded = OptionsRecord?.Encode(options) ?? [];
            if (encoded.Length > MatchOptionsBytesMax)
                throw ctx.Reject($"Match options must not exceed {MatchOptionsBytesMax} bytes.");
            var rules = _onMatch is null ? OnMatch(ctx) : _onMatch(ctx, options);
            if (rules.Rated && !RatedQueues(create).Any(queue => queue.AsSpan().SequenceEqual(encoded)))
                throw ctx.Reject($"{Name} has no rated matches with these options. They are not in its RatedOptions.");
            return rules.ToTerms(encoded, PlayersMax).ToArray();
        });
    }

    /// <summary>The encoded options of each rated queue.</summary>
    private IEnumerable<byte[]> RatedQueues(ReducerDefinition create) =>
        RatedOptions is { Count: > 0 } listed
            ? listed.Select(EncodeOptions)
            : [OptionsRecord?.Encode(create.ReadArguments(ReducerDefinition.NoArguments)!) ?? []];
}
