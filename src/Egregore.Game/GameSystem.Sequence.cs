namespace Egregore;

public abstract partial class GameSystem
{
    /// <summary>Runs each hook in all systems of a world. It is nested because hooks are protected.</summary>
    internal sealed class Sequence(GameSystem[] systems)
    {
        public bool HandlesCreate => Overrides(system => system.OnCreate);

        public bool HandlesTick => Overrides(system => system.OnTick);

        public bool HandlesAreas => Overrides(system => system.OnEnter) || Overrides(system => system.OnExit);

        public bool HandlesDrops => Overrides(system => system.OnDrop) || Overrides(system => system.OnReturn);

        public bool HandlesOutage => Overrides(system => system.OnOutage);

        public bool HandlesRoomEnd => Overrides(system => system.OnRoomEnd);

        public bool FiltersChat => Overrides(system => system.OnChat);

        /// <param name="ctx">The reducer's context.</param>
        /// <param name="withOptions">Runs in place of the game's hook, if that takes options.</param>
        public void OnCreate(ReducerContext ctx, Action? withOptions = null)
        {
            foreach (var system in systems)
            {
                if (system is Game && withOptions is not null)
                    withOptions();
                else
                    system.OnCreate(ctx);
            }
        }

        // These two run in each tick, so they allocate no closure.
        public void OnTick(ReducerContext ctx)
        {
            foreach (var system in systems)
            {
                World.Checkpoint.Reached?.Invoke();
                system.OnTick(ctx);
            }
        }

        public void OnCross(ReducerContext ctx, Area area, bool isExit)
        {
            foreach (var system in systems)
            {
                if (isExit)
                    system.OnExit(ctx, area);
                else
                    system.OnEnter(ctx, area);
            }
        }

        /// <summary>Each system gets the text that the one before it has returned.</summary>
        public string? OnChat(ReducerContext ctx, string text)
        {
            foreach (var system in systems)
            {
                if (system.OnChat(ctx, text) is not { Length: > 0 } filtered)
                    return null;
                text = filtered;
            }
            return text;
        }

        public void OnJoin(ReducerContext ctx) => InOrder(system => system.OnJoin(ctx));

        public void OnLeave(ReducerContext ctx) => InReverse(system => system.OnLeave(ctx));

        public void OnDrop(ReducerContext ctx) => InOrder(system => system.OnDrop(ctx));

        public void OnReturn(ReducerContext ctx) => InOrder(system => system.OnReturn(ctx));

        public void OnSpectatorJoin(ReducerContext ctx) => InOrder(system => system.OnSpectatorJoin(ctx));

        public void OnSpectatorLeave(ReducerContext ctx) => InReverse(system => system.OnSpectatorLeave(ctx));

        public void OnSanction(ReducerContext ctx, Sanction sanction) =>
            InOrder(system => system.OnSanction(ctx, sanction));

        public void OnNoShow(ReducerContext ctx, PeerId player) => InOrder(system => system.OnNoShow(ctx, player));

        public void OnMatchEnd(ReducerContext ctx, MatchOutcome outcome) =>
            InOrder(system => system.OnMatchEnd(ctx, outcome));

        public void OnRoomEnd(ReducerContext ctx, RoomEnd end) => InReverse(system => system.OnRoomEnd(ctx, end));

        public void OnLoad(ReducerContext ctx, SavedRoom save) => InOrder(system => system.OnLoad(ctx, save));

        public void OnOutage(ReducerContext ctx, long durationMs) =>
            InOrder(system => system.OnOutage(ctx, durationMs));

        private void InOrder(Action<GameSystem> hook) => Array.ForEach(systems, hook);

        private void InReverse(Action<GameSystem> hook)
        {
            for (var i = systems.Length - 1; i >= 0; i--)
                hook(systems[i]);
        }

        private bool Overrides(Func<GameSystem, Delegate> hookOf) =>
            Array.Exists(systems, system => hookOf(system).Method.DeclaringType != typeof(GameSystem));
    }
}
