using Egregore.Client;
using Egregore.Protocol;
using Microsoft.AspNetCore.Components;

namespace Egregore.Blazor;

/// <summary>
/// A component inside a <see cref="GameRoom{TGame}"/>. It renders again when a table that it has read or a value that
/// it watches changes, at most once a frame.
/// </summary>
public abstract class GameComponent : ComponentBase, IDisposable
{
    private readonly HashSet<Type> _watchedTables = [];
    private readonly List<Func<bool>> _changeChecks = [];
    private Action? _unsubscribe;
    private bool _isDisposed;
    private long _calls;
    private long _failedCall;

    /// <summary>The room's client. Reading from it directly does not make the component render again.</summary>
    /// <exception cref="InvalidOperationException">The component is not inside a room.</exception>
    protected GameClient World => Session.Client;

    /// <summary>Why a <see cref="CallAsync"/> has failed; null once a later call succeeds.</summary>
    protected string? CallError { get; private set; }

    [CascadingParameter]
    private RoomSession Session
    {
        get => field ?? throw new InvalidOperationException($"Put {GetType().Name} into the content of a GameRoom.");
        set;
    }

    /// <summary>Stops watching and listening. An override must call it.</summary>
    public virtual void Dispose()
    {
        _isDisposed = true;
        _unsubscribe?.Invoke();
        GC.SuppressFinalize(this);
    }

    /// <summary>A table's rows, with predictions. From now on, their changes render this component again.</summary>
    /// <exception cref="KeyNotFoundException">The game has no table with these row and key types.</exception>
    protected Table<TRow, TKey> Table<TRow, TKey>()
        where TRow : class, IFlatTable<TRow>
        where TKey : notnull
    {
        if (_watchedTables.Add(typeof(TRow)))
            Watch(Session.CountChanges<TRow, TKey>);
        return World.Table<TRow, TKey>();
    }

    /// <summary>Renders this component again whenever a value changes. Call it in <c>OnInitialized</c>.</summary>
    /// <param name="read">Runs in every frame. Its results are compared with <c>Equals</c>.</param>
    /// <example><code>Watch(() => (int)(World.TimeMs / 1000));</code></example>
    protected void Watch<TValue>(Func<TValue> read)
    {
        var last = read();
        if (_changeChecks.Count == 0 && !_isDisposed)
        {
            Session.Updated += RenderIfChanged;
            _unsubscribe += () => Session.Updated -= RenderIfChanged;
        }

        _changeChecks.Add(() =>
        {
            var before = last;
            last = read();
            return !EqualityComparer<TValue>.Default.Equals(before, last);
        });
    }

    /// <summary>
    /// Calls a listener with each event of one type, and then renders this component again. Call it in
    /// <c>OnInitialized</c>.
    /// </summary>
    /// <exception cref="ArgumentException">The record is not an <c>[Event]</c> of the game or its modules.</exception>
    protected void On<TEvent>(Action<TEvent> listener)
        where TEvent : class, IFlatTable<TEvent>
    {
        var count = 0;
        Watch(() => count);
        _unsubscribe += World.On<TEvent>(value =>
        {
            count++;
            listener(value);
        });
    }

    /// <summary>Calls a reducer, and waits for the server's answer.</summary>
    /// <returns>False if the call has failed; <see cref="CallError"/> then says why.</returns>
    /// <exception cref="OperationCanceledException">The player has left. Blazor ignores that in a handler.</exception>
    protected async Task<bool> CallAsync(ReducerCall call)
    {
        var number = ++_calls;
        string? error = null;
        try
        {
            await World.CallAsync(call);
        }
        catch (Exception e) when (e is ReducerRejectedException or InvalidOperationException)
        {
            error = e.Message;
            _failedCall = number;
        }

        // A rejection can overtake the answers to earlier calls.
        if (number >= _failedCall && CallError != error)
        {
            CallError = error;
            StateHasChanged();
        }

        return error is null;
    }

    private void RenderIfChanged()
    {
        // Its parent may have removed it earlier in this frame.
        if (_isDisposed)
            return;
        var hasChanged = false;
        // A check that reads another table adds to the list.
        for (var i = 0; i < _changeChecks.Count; i++)
            hasChanged |= _changeChecks[i]();
        if (hasChanged)
            StateHasChanged();
    }
}
