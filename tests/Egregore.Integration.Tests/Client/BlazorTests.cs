using System.Diagnostics;
using Egregore.Blazor;
using Egregore.Games;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Rendering;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.AspNetCore.Components.Web.HtmlRendering;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Egregore.Client.Tests;

/// <summary>The components in Blazor's HTML renderer, with a real server.</summary>
public sealed class BlazorTests : IAsyncLifetime
{
    private static readonly GameClientOptions Blue = new() { Direct = false, Room = "blue" };

    private GameServer _server = null!;
    private HtmlRootComponent _page;
    private Probe _probe = null!;

    private HtmlRenderer Renderer { get; set; } = null!;

    public async Task InitializeAsync()
    {
        _server = await GameServer.StartAsync(() => new Parlour());
        var services = new ServiceCollection().AddSingleton<NavigationManager>(new AddressBar(_server.Address));
        Renderer = new HtmlRenderer(services.BuildServiceProvider(), NullLoggerFactory.Instance);
    }

    public async Task DisposeAsync()
    {
        await Renderer.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task A_component_renders_for_its_own_tables_events_and_errors_and_for_nothing_else()
    {
        await OpenAsync(Blue);
        await ShowsAsync("render 1: playing False, 0 bangs");

        Assert.True(await CallAsync(Parlour.Calls.Cheer()));
        Assert.True(await CallAsync(Parlour.Calls.Play(true)));
        await ShowsAsync("render 2: playing True, 0 bangs");
        Assert.True(await CallAsync(Parlour.Calls.Go(12)));
        await ShowsAsync("render 3: playing True, 1 bangs");
        Assert.False(await CallAsync(Parlour.Calls.Ring(1, false)));
        await ShowsAsync("render 4: playing True, 1 bangs, failed True");
        Assert.True(await CallAsync(Parlour.Calls.Cheer()));
        await ShowsAsync("render 5: playing True, 1 bangs, failed False");
    }

    [Fact]
    public async Task An_earlier_call_that_succeeds_later_does_not_clear_the_error()
    {
        await OpenAsync(Blue);
        await ShowsAsync("render 1");
        var results = await Task.WhenAll(CallAsync(Parlour.Calls.Play(true)), CallAsync(Parlour.Calls.Ring(1, false)));

        Assert.Equal([true, false], results);
        Assert.Contains("failed True", await ShowsAsync("playing True"));
    }

    [Fact]
    public async Task A_room_shows_an_outage_and_then_why_it_was_closed()
    {
        await OpenAsync(Blue);
        await ShowsAsync("render 1");
        await _server.StopAsync();
        await ShowsAsync("Reconnecting");
        await _server.StartAgainAsync();
        await CallAsync(Parlour.Calls.Play(true));
        Assert.DoesNotContain("Reconnecting", await ShowsAsync("playing True"));

        await CallAsync(Parlour.Calls.Finish());
        Assert.DoesNotContain("render", await ShowsAsync("Ada has won."));
    }

    [Fact]
    public async Task A_room_shows_why_the_join_has_failed()
    {
        await OpenAsync(Blue with { RoomOptions = new Parlour.Rules(HandSize: 11) });
        await ShowsAsync("A hand has 1 to 10 cards.");
    }

    [Fact]
    public async Task Removing_the_room_leaves_it_without_a_grace_period()
    {
        await OpenAsync(Blue);
        await ShowsAsync("render 1");
        await Renderer.DisposeAsync();

        await using var bob = await _server.JoinAsync("Bob", Blue);
        var notes = bob.Table<Parlour.Note, int>();
        await GameServer.UntilAsync(() => notes.Any(note => note.What == "leave"), [bob]);
        Assert.DoesNotContain(notes, note => note.What == "drop");
    }

    [Fact]
    public async Task A_component_outside_a_room_says_where_it_belongs()
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            Renderer.Dispatcher.InvokeAsync(() => Renderer.RenderComponentAsync<Probe>())
        );
        Assert.Equal("Put Probe into the content of a GameRoom.", error.Message);
    }

    private async Task OpenAsync(GameClientOptions options)
    {
        RenderFragment content = builder =>
        {
            builder.OpenComponent<Probe>(0);
            builder.AddComponentReferenceCapture(1, probe => _probe = (Probe)probe);
            builder.CloseComponent();
        };
        var parameters = new Dictionary<string, object?> { ["Options"] = options, ["ChildContent"] = content };
        _page = await Renderer.Dispatcher.InvokeAsync(() =>
            Renderer.RenderComponentAsync<GameRoom<Parlour>>(ParameterView.FromDictionary(parameters))
        );
    }

    private Task<bool> CallAsync(ReducerCall call) =>
        Renderer.Dispatcher.InvokeAsync(() => _probe.SendAsync(call)).WaitAsync(TimeSpan.FromMinutes(1));

    private async Task<string> ShowsAsync(string text)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(5))
        {
            var html = await Renderer.Dispatcher.InvokeAsync(_page.ToHtmlString);
            if (html.Contains(text, StringComparison.Ordinal))
                return html;
            Assert.True(clock.Elapsed.TotalMinutes < 1, $"'{text}' is not in: {html}");
        }
    }

    private sealed class AddressBar : NavigationManager
    {
        public AddressBar(Uri address) => Initialize(address.ToString(), address.ToString());
    }

    private sealed class Probe : GameComponent
    {
        private int _renders;
        private int _bangs;

        public Task<bool> SendAsync(ReducerCall call) => CallAsync(call);

        protected override void OnInitialized() => On<Parlour.Bang>(_ => _bangs++);

        protected override void BuildRenderTree(RenderTreeBuilder builder)
        {
            builder.AddContent(0, $"render {++_renders}: playing {Table<Parlour.Setup, int>().Single().IsPlaying}");
            builder.AddContent(1, $", {_bangs} bangs, failed {CallError is not null}");
        }
    }
}
