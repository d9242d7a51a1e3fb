using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Egregore.Accounts.Tests.Support;

/// <summary>
/// An OpenID Connect provider at which the victim is signed in and has consented, so it asks nothing.
/// </summary>
internal static class SilentProvider
{
    public static async Task<WebApplication> StartAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var rsa = RSA.Create(2_048);
        app.Lifetime.ApplicationStopped.Register(rsa.Dispose);
        var key = JsonWebKeyConverter.ConvertFromRSASecurityKey(new(rsa.ExportParameters(false)));
        app.MapGet("/.well-known/openid-configuration", () => new
            {
                issuer = app.Urls.Single(),
                authorization_endpoint = app.Urls.Single() + "/authorize",
                token_endpoint = app.Urls.Single() + "/token",
                jwks_uri = app.Urls.Single() + "/keys",
            });
        app.MapGet("/keys", () => new
            {
                keys = new[]
                {
                    new
                    {
                        kty = "RSA",
                        kid = "key",
                        n = key.N,
                        e = key.E,
                    },
                },
            });
        app.MapGet("/authorize", (HttpRequest request, string nonce, string state) =>
            Results.Redirect($"{request.Query["redirect_uri"]}?code={nonce}&state={state}")
        );
        app.MapPost("/token", async (HttpRequest request) =>
        {
            var nonce = (await request.ReadFormAsync())["code"].ToString();
            var token = new SecurityTokenDescriptor
            {
                Issuer = app.Urls.Single(),
                Audience = "club",
                Claims = new Dictionary<string, object> { ["sub"] = "victim", ["nonce"] = nonce },
                SigningCredentials = new(new RsaSecurityKey(rsa) { KeyId = "key" }, "RS256"),
            };
            return new
            {
                token_type = "Bearer",
                access_token = "none",
                id_token = new JsonWebTokenHandler().CreateToken(token),
            };
        });
        await app.StartAsync();
        return app;
    }
}
