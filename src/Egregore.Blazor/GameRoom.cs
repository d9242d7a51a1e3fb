using Egregore.Client;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;

namespace Egregore.Blazor;

/// <summary>
/// Joins a room, updates its client about 60 times a second, and cascades it to each <see cref="GameComponent"/> in its
/// content. The player leaves when this component is removed.
/// </summary>
/// <remarks>It joins once. To change the room or to try again, give it another <c>@key</c>.</remarks>
/// <typeparam name="TGame">The class that the server runs.</typeparam>
public sealed class GameRoom<TGame> : ComponentBase, IAsyncDisposable
    where TGame : Game, new()
{
    private const int FrameMs = 16;

    private readonly CancellationTokenSource _removed = new();
    private Task _running = Task.CompletedTask;
    private RoomSession? _session;
    private string? _failure;
    private bool _isLive;

    /// <summary>The player's name, the room, and the other settings of the join. Default: the main world.</summary>
    [Parameter]
    public GameClientOptions? Options { get; set; }

    /// <summary>The server's URL. Default: the page's base address.</summary>
    [Parameter]
    public Uri? Server { get; set; }

    /// <summary>Shown once the first rows have arrived. It stays while the client reconnects.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    /// <summary>Shown until the first rows have arrived.</summary>
    [Parameter]
    public RenderFragment Joining { get; set; } = Message("Joining…");

    /// <summary>Shown after the content while there is no connection. Calls wait meanwhile.</summary>
    [Parameter]
    public RenderFragment Reconnecting { get; set; } = Message("Reconnecting…");

    /// <summary>
    /// Replaces the content if the join fails, or the server removes the player. It gets the reason.
    /// </summary>
    [Parameter]
    public RenderFragment<string> Failed { get; set; } = Message;

    /// <summary>Called once, with the client that has joined. It may await calls.</summary>
    [Parameter]
    public EventCallback<GameClient> OnJoined { get; set; }

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    /// <summary>Leaves the room, or cancels the join.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_removed.IsCancellationRequested)
            return;
        await _removed.CancelAsync();
        await _running;
        _removed.Dispose();
    }

    protected override void OnInitialized() => _running = ReportErrorsAsync(PlayAsync);

    protected override void BuildRenderTree(RenderTreeBuilder builder)
    {
        if (_session is null || _failure is not null)
        {
            builder.AddContent(0, _failure is null ? Joining : Failed(_failure));
            return;
        }

        builder.OpenComponent<CascadingValue<RoomSession>>(1);
        builder.AddComponentParameter(2, nameof(CascadingValue<>.Value), _session);
        builder.AddComponentParameter(3, nameof(CascadingValue<>.IsFixed), true);
        builder.AddComponentParameter(4, nameof(CascadingValue<>.ChildContent), ChildContent);
        builder.CloseComponent();
        if (!_isLive)
            builder.AddContent(5, Reconnecting);
    }

    private async Task PlayAsync()
    {
        try
        {
            var server = Server ?? new Uri(Navigation.BaseUri);
            await using var client = await GameClient.JoinAsync(server, new TGame(), Options, null, _removed.Token);
            _removed.Token.ThrowIfCancellationRequested();
            _session = new RoomSession(client);
            // Not awaited, because the calls that it awaits complete in the loop.
            _ = ReportErrorsAsync(() => OnJoined.InvokeAsync(client));
            while (client.Refusal is null)
            {
                if (_isLive != client.IsLive)
                {
                    _isLive = client.IsLive;
                    StateHasChanged();
                }

                await Task.Delay(FrameMs, _removed.Token);
                _session.Update();
            }

            Fail(client.Refusal);
        }
        catch (HttpRequestException e)
        {
            Fail(e.Message);
        }
    }

    private void Fail(string reason)
    {
        _failure = reason;
        StateHasChanged();
    }

    /// <summary>Blazor does not await this work, so its exceptions would not reach an error boundary.</summary>
    private async Task ReportErrorsAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (OperationCanceledException) when (_removed.IsCancellationRequested) { }
        catch (Exception e)
        {
            await DispatchExceptionAsync(e);
        }
    }

    private static RenderFragment Message(string text) =>
        builder =>
        {
            builder.OpenElement(0, "p");
            builder.AddAttribute(1, "class", "egregore-status");
            builder.AddAttribute(2, "role", "status");
            builder.AddContent(3, text);
            builder.CloseElement();
        };
}
