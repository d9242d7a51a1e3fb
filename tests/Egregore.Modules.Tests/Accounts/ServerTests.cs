using Egregore.Accounts.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Egregore.Accounts.Tests;

/// <summary>Configuration, restarts and outages.</summary>
public sealed class ServerTests : IAsyncLifetime
{
    private readonly ClubServer _club = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _club.DisposeAsync();

    [Theory]
    [InlineData("Token:Secret", "short", "Accounts:Token:Secret must have at least 32 bytes")]
    [InlineData("Token:Audience", "", "Accounts:Token:Audience must match")]
    [InlineData("Providers:down:Authority", "http://id.example", "Accounts:Providers:down:Authority must be")]
    [InlineData("Providers:passkey:ClientId", "club", "Accounts:Providers:passkey needs a name")]
    [InlineData("Providers:down:Secret", "hush", "Accounts:Providers:down:Secret is not an option")]
    public void A_wrong_setting_is_named(string key, string value, string expected)
    {
        _club.Settings["Accounts:" + key] = value;
        Assert.StartsWith(expected, Assert.Throws<EgregoreEnvironmentException>(() => _club.Options).Message);
    }

    [Fact]
    public async Task Accounts_outlive_the_server_and_no_outage_makes_a_player_a_guest()
    {
        await _club.InitializeAsync();
        using Device first = _club.NewDevice(),
            second = _club.NewDevice();
        var token = _club.Token("ada");
        await first.LogInAsync(token);
        await second.LogInAsync(_club.Token("ada"));

        await _club.Server.DisposeAsync();
        (_club.Settings["Accounts:Token:Secret"], _club.Settings["Accounts:Token:Authority"]) = (
            "",
            "http://127.0.0.1:9"
        );
        await _club.InitializeAsync();
        second.Server = _club.Server.Address;
        Assert.StartsWith("provider-unavailable", await SignInTests.RefusalAsync(() => second.LogInAsync(token)));
        Assert.Equal($"{first.Id}", await second.LogInAsync());

        await using var file = new SqliteConnection($"Data Source={_club.DataFolder}/accounts.db;Pooling=false");
        await file.OpenAsync();
        await using var damage = file.CreateCommand();
        damage.CommandText = "DROP TABLE account_device";
        await damage.ExecuteNonQueryAsync();
        Assert.StartsWith("Accounts cannot be reached", await SignInTests.RefusalAsync(() => second.JoinAsync()));
    }
}
