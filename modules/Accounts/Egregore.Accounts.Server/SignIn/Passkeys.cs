using System.Buffers.Text;
using System.Text.Json;
using Egregore.Accounts.Server.Storage;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Egregore.Accounts.Server.SignIn;

/// <summary>The first half of a WebAuthn ceremony.</summary>
/// <param name="Options">For <c>navigator.credentials</c>, in their JSON form.</param>
/// <param name="State">Comes back with the credential. It is sealed for one device, and works once.</param>
internal sealed record PasskeyChallenge(JsonElement Options, string State);

/// <summary>Registers and verifies passkeys with ASP.NET Core's <see cref="PasskeyHandler{TUser}"/>.</summary>
/// <remarks>A user of that handler is a player's id.</remarks>
internal sealed class Passkeys(
    AccountStore store,
    SignIns signIns,
    AccountOptions options,
    SignInPages pages,
    Seal seal,
    Game game
) : IDisposable
{
    private const int CeremonyMs = 300_000;

    private readonly UserManager<string> _users = new(
        new PasskeyStore(store),
        null!,
        null!,
        [],
        [],
        null!,
        null!,
        null!,
        NullLogger<UserManager<string>>.Instance
    );

    public async Task<PasskeyChallenge> BeginAddAsync(HttpContext context, PeerId device, string player)
    {
        // Passkey managers show this name, and tell several accounts of one game apart by it.
        var name = $"{game.Name} {player[..6]}";
        var user = new PasskeyUserEntity
        {
            Id = player,
            Name = name,
            DisplayName = name,
        };
        var created = await HandlerFor(context).MakeCreationOptionsAsync(user, context);
        return ChallengeOf(created.CreationOptionsJson, created.AttestationState, $"add {device}");
    }

    /// <exception cref="AccountRefusal">The state or the credential is not valid.</exception>
    public async Task AddAsync(HttpContext context, PeerId device, string label, string? state, string credential)
    {
        var opened = seal.For($"add {device}").Open<string>(state, store.NowMs);
        var result = await HandlerFor(context)
            .PerformAttestationAsync(
                new()
                {
                    HttpContext = context,
                    CredentialJson = credential,
                    AttestationState = opened.Value,
                }
            );
        if (!result.Succeeded)
            throw Refusal(result.Failure);
        await signIns.SignInAsync(device, label, ProofOf(result.Passkey, label, opened), IdOf(result.UserEntity.Id));
    }

    public async Task<PasskeyChallenge> BeginSignInAsync(HttpContext context, PeerId device)
    {
        var created = await HandlerFor(context).MakeRequestOptionsAsync(null, context);
        return ChallengeOf(created.RequestOptionsJson, created.AssertionState, $"use {device}");
    }

    /// <exception cref="AccountRefusal">The state or the credential is not valid.</exception>
    public async Task SignInAsync(HttpContext context, PeerId device, string label, string? state, string credential)
    {
        var opened = seal.For($"use {device}").Open<string>(state, store.NowMs);
        var result = await HandlerFor(context)
            .PerformAssertionAsync(
                new()
                {
                    HttpContext = context,
                    CredentialJson = credential,
                    AssertionState = opened.Value,
                }
            );
        if (!result.Succeeded)
            throw Refusal(result.Failure);
        await signIns.SignInAsync(device, label, ProofOf(result.Passkey, "", opened), IdOf(result.User));
    }

    public void Dispose() => _users.Dispose();

    private static PeerId IdOf(string user) => PeerId.TryParse(user, out var player) ? player : default;

    private static Exception Refusal(PasskeyException failure) =>
        failure.InnerException is { } cause && AccountStore.IsOutage(cause)
            ? cause
            : AccountRefusal.Failed(
                $"The passkey was not accepted. It may have been removed. Details: {failure.Message}"
            );

    private static Proof ProofOf(UserPasskeyInfo passkey, string label, Sealed<string> state) =>
        new(Proof.Passkey, Base64Url.EncodeToString(passkey.CredentialId), label, [])
        {
            Once = (state.Value, state.EndsMs),
            PasskeyJson = JsonSerializer.Serialize(StoredPasskey.Of(passkey)),
        };

    private PasskeyChallenge ChallengeOf(string json, string? state, string purpose) =>
        new(JsonSerializer.Deserialize<JsonElement>(json), seal.For(purpose).Close(state, store.NowMs + CeremonyMs));

    /// <summary>
    /// The page may come from another origin than the server's. The handler compares that header with the origin that
    /// the authenticator has signed.
    /// </summary>
    private PasskeyHandler<string> HandlerFor(HttpContext context)
    {
        var page = SignInPages.Parse(context.Request.Headers.Origin)
            ?? throw AccountRefusal.Bad("Passkeys work only on a page with an origin.");
        pages.RequireOrigin(context.Request, page);
        var settings = new IdentityPasskeyOptions
        {
            ServerDomain = options.PasskeyDomain.Length > 0 ? options.PasskeyDomain : page.IdnHost,
            ResidentKeyRequirement = "required",
            AuthenticatorTimeout = TimeSpan.FromMilliseconds(CeremonyMs),
        };
        return new PasskeyHandler<string>(_users, Options.Create(settings));
    }
}
