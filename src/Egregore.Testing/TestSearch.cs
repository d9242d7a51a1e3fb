using Egregore.Protocol;
using Egregore.Server.Core.Matchmaking;

namespace Egregore.Testing;

/// <summary>
/// A player who searches for a match. Like a browser client, it resumes its search after a restart and joins
/// automatically.
/// </summary>
public sealed class TestSearch
{
    private const int RetryMs = 1_000;

    private readonly TestWorld _world;
    private readonly string _name;
    private readonly EcdsaP256 _key;
    private MatchRequest _request;
    private int _attempts = 1;
    private VirtualServer? _server;
    private MatchWait? _wait;
    private TestPlayer? _player;
    private MatchResult? _failure;

    internal TestSearch(TestWorld world, string name, EcdsaP256 key, object? options, MatchParty? party, int seats = 1)
    {
        _world = world;
        _name = name;
        _key = key;
        _request = new(
            PeerId.FromPublicKey(world.PlayerKeyOf(key)),
            world.NextAddress(),
            $"{world.Random.NextUInt64()}",
            world.NewGame().EncodeMatchOptions(options),
            party
        )
        {
            Seats = seats,
        };
        Poll();
    }

    /// <summary>The player's id, as in <c>ctx.Sender</c>.</summary>
    public PeerId Id => _request.Player;

    /// <summary>The match in which the player has a seat; null until then.</summary>
    public string? Room { get; private set; }

    /// <summary>Why the search has failed; null if it has not.</summary>
    public string? Error => _failure?.Text;

    /// <summary>Whether the search has found a match, has failed or was cancelled.</summary>
    public bool IsDone => Room is not null || _failure is not null;

    /// <summary>Set it to make the player a no-show: it gets a seat, but does not join.</summary>
    public bool IsNoShow { get; set; }

    /// <summary>Whether the player is still joining a match that may reject it, or has just been rejected.</summary>
    private bool MaySearchAgain =>
        _player
            is {
                IsConnected: false,
                Client.HasEnded: false,
                ClientCore.ServerRefusal: null or { Code: RefusalCode.RoomLocked }
            }
        && _request.Party is null
        && _attempts < ProtocolLimits.MatchAttemptsMax;

    /// <summary>Advances time until the player has joined its match.</summary>
    /// <exception cref="ReducerRejectedException">
    /// The game's <c>OnMatch</c> or <c>OnCreate</c> has rejected it.
    /// </exception>
    /// <exception cref="InvalidOperationException">The search has failed otherwise. The message says why.</exception>
    /// <exception cref="TimeoutException">There is no match after 60 s.</exception>
    public TestPlayer Wait()
    {
        _world.AdvanceUntil(() => IsDone && !MaySearchAgain);
        return _failure switch
        {
            null => _player?.WaitUntilJoined() ?? throw new InvalidOperationException($"{_name} is a no-show."),
            { Code: "rejected" } => throw new ReducerRejectedException(_failure.Text),
            _ => throw new InvalidOperationException(
                _failure.Text,
                _failure.Code == "game-error" ? _world.Logger.LastException : null
            ),
        };
    }

    /// <summary>Stops searching. It has no effect once the search is done.</summary>
    public void Cancel()
    {
        if (IsDone)
            return;
        _wait?.End(_world.NowMs);
        _failure = MatchResult.Cancelled;
    }

    private void Poll()
    {
        if (IsDone && !MaySearchAgain)
            return;
        _world.Clock.After(RetryMs, Poll);
        if (_player?.ClientCore.ServerRefusal is not null)
        {
            _player.Client.End();
            _request = _request with { Id = $"{_world.Random.NextUInt64()}" };
            _player = null;
            Room = null;
            _server = null;
            _attempts++;
        }

        if (IsDone || _server == _world.Server)
            return;
        _server = null;
        if (_world.Server?.TryOpen("") is not { } main)
            return;
        _server = _world.Server;
        _server.Matchmaker.Search(_request, _key.Peer, main.Game, main.Parts.Accounts, _wait = new MatchWait(OnResult));
    }

    private void OnResult(MatchResult result)
    {
        if (result.Code == MatchResult.Unreachable)
            _server = null;
        else if ((Room = result.Room) is null)
            _failure = result;
        else if (!IsNoShow)
            _player = _world.Add(_name, Room, null, _key);
    }
}
