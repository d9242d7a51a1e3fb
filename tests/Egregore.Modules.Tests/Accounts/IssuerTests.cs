using Egregore.Accounts.Tests.Support;
using static Egregore.Accounts.Tests.SignInTests;
using static Egregore.Accounts.Tests.Support.Device;

namespace Egregore.Accounts.Tests;

/// <summary>A portal's tokens, beside those of the game's own site.</summary>
public sealed class IssuerTests : IAsyncLifetime
{
    private readonly ClubServer _club = new();
    private PortalIssuer _portal = null!;

    private DateTimeOffset Now => _club.Time.GetUtcNow();

    public async Task InitializeAsync() => _portal = await PortalIssuer.StartAsync();

    public async Task DisposeAsync()
    {
        await _club.DisposeAsync();
        await _portal.DisposeAsync();
    }

    [Fact]
    public async Task A_guest_keeps_its_progress_and_a_second_tab_repeats_the_token()
    {
        await StartAsync("KeysUrl", $"{_portal.Address}/publicKey.json");
        using var first = _club.NewDevice();
        using var second = _club.NewDevice();
        await using (var guest = await first.JoinAsync())
            await CallAsync(guest, Club.Calls.Win());

        var token = _portal.Token("Ada", Now);
        Assert.Equal($"{first.Id}", await first.LogInAsync(token));
        await using var ada = await second.JoinAsync(token);

        Assert.Equal(2, await CallAsync(ada, Club.Calls.Win()));
        Assert.Equal("Ada", ada.Me.Name);
        // The token has a claim "roles", which this issuer may not use.
        Assert.Equal("portal", await CallAsync(ada, Club.Calls.Describe()));
        // A thief could repeat the token too.
        Assert.StartsWith("sign-in-required", await RefusalAsync(() => second.RequestAsync("delete")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("key.pem")]
    [InlineData("jwks")]
    public async Task Forged_expired_and_foreign_tokens_are_refused(string keyPath)
    {
        await (
            keyPath.Length == 0
                ? StartAsync("PublicKey", _portal.PublicKey)
                : StartAsync("KeysUrl", $"{_portal.Address}/{keyPath}")
        );
        using var eve = _club.NewDevice();
        var (own, victims) = (_portal.Token("Eve", Now).Split('.'), _portal.Token("Ada", Now));
        (string Token, string Why)[] attacks =
        [
            ($"{own[0]}.{victims.Split('.')[1]}.{own[2]}", "signature is not valid"),
            (PortalIssuer.SignWithSecret(victims, _portal.PublicKey), "signature is not valid"),
            (PortalIssuer.SignWithSecret(victims, ClubServer.Secret), "signature is not valid"),
            (_portal.Token("Ada", Now.AddHours(-2)), "has expired"),
            (_portal.Token("Ada", Now, gameId: "666"), "for another game"),
            ($"{own[0]}.bm90IGpzb24.{own[2]}", "not a signed JSON Web Token"),
        ];
        foreach (var (attack, reason) in attacks)
            Assert.Matches($"^bad-token: .*{reason}", await RefusalAsync(() => eve.LogInAsync(attack)));

        using var ada = _club.NewDevice();
        Assert.Equal($"{ada.Id}", await ada.LogInAsync(victims));
        // The same subject at another issuer is another person.
        Assert.Equal($"{eve.Id}", await eve.LogInAsync(_club.Token("id of Ada")));
    }

    [Fact]
    public async Task A_token_of_a_second_issuer_joins_the_account_after_a_recent_sign_in_and_never_switches_it()
    {
        await StartAsync("PublicKey", _portal.PublicKey);
        using var laptop = _club.NewDevice();
        using var phone = _club.NewDevice();
        await laptop.LogInAsync(_club.Token("ada"));
        _club.Time.Advance(TimeSpan.FromMinutes(11));
        Assert.StartsWith("sign-in-required", await RefusalAsync(() => laptop.LogInAsync(_portal.Token("Ada", Now))));

        await laptop.LogInAsync(_club.Token("ada"));

        Assert.Equal($"{laptop.Id}", await laptop.LogInAsync(_portal.Token("Ada", Now)));
        Assert.Equal($"{laptop.Id}", await phone.LogInAsync(_portal.Token("Ada", Now)));
        Assert.NotEqual($"{laptop.Id}", await laptop.LogInAsync(_portal.Token("Bob", Now)));
    }

    [Fact]
    public async Task Unreadable_keys_are_an_outage()
    {
        await StartAsync("KeysUrl", $"{_portal.Address}/broken");
        using var ada = _club.NewDevice();

        Assert.StartsWith("provider-unavailable", await RefusalAsync(() => ada.LogInAsync(_portal.Token("Ada", Now))));
    }

    private Task StartAsync(string keyOption, string key)
    {
        foreach (var (name, value) in PortalIssuer.Settings.Append(new(keyOption, key)))
            _club.Settings[$"Accounts:Issuers:portal:{name}"] = value;
        return _club.InitializeAsync();
    }
}
