using System.Buffers.Text;
using System.Text.Json;
using Egregore.Accounts.Server.Storage;
using Microsoft.AspNetCore.Identity;

namespace Egregore.Accounts.Server.SignIn;

/// <summary>The data needed to verify a passkey. It is stored as JSON.</summary>
internal sealed record StoredPasskey(byte[] Id, byte[] PublicKey, uint SignCount, bool IsBackupEligible)
{
    public static StoredPasskey Of(UserPasskeyInfo info) =>
        new(info.CredentialId, info.PublicKey, info.SignCount, info.IsBackupEligible);

    public static UserPasskeyInfo Read(string json)
    {
        var (id, key, signCount, isBackupEligible) = JsonSerializer.Deserialize<StoredPasskey>(json)!;
        return new(id, key, default, signCount, null, isUserVerified: true, isBackupEligible, false, [], []);
    }
}

/// <summary>
/// The read-only store for <see cref="PasskeyHandler{TUser}"/>. It never writes: <see cref="Passkeys"/> stores its
/// result in one transaction with the device.
/// </summary>
internal sealed class PasskeyStore(AccountStore store) : IUserPasskeyStore<string>
{
    public Task<string?> FindByIdAsync(string userId, CancellationToken cancellationToken) =>
        Task.FromResult(PeerId.TryParse(userId, out var player) ? player.ToString() : null);

    public Task<string> GetUserIdAsync(string user, CancellationToken cancellationToken) => Task.FromResult(user);

    public async Task<IList<UserPasskeyInfo>> GetPasskeysAsync(string user, CancellationToken cancellationToken) =>
        (await store.FindPasskeysAsync(user)).ConvertAll(passkey => StoredPasskey.Read(passkey.Json));

    public async Task<string?> FindByPasskeyIdAsync(byte[] credentialId, CancellationToken cancellationToken) =>
        await store.FindPasskeysAsync(subject: Base64Url.EncodeToString(credentialId)) is [var passkey]
            ? passkey.Player.ToString()
            : null;

    public async Task<UserPasskeyInfo?> FindPasskeyAsync(
        string user,
        byte[] credentialId,
        CancellationToken cancellationToken
    ) =>
        (await GetPasskeysAsync(user, cancellationToken)).FirstOrDefault(passkey =>
            passkey.CredentialId.SequenceEqual(credentialId)
        );

    public void Dispose() { }

    Task IUserPasskeyStore<string>.AddOrUpdatePasskeyAsync(
        string user,
        UserPasskeyInfo passkey,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    Task IUserPasskeyStore<string>.RemovePasskeyAsync(
        string user,
        byte[] credentialId,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    Task<string?> IUserStore<string>.GetUserNameAsync(string user, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task IUserStore<string>.SetUserNameAsync(string user, string? userName, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task<string?> IUserStore<string>.GetNormalizedUserNameAsync(string user, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task IUserStore<string>.SetNormalizedUserNameAsync(
        string user,
        string? normalizedName,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException();

    Task<IdentityResult> IUserStore<string>.CreateAsync(string user, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task<IdentityResult> IUserStore<string>.UpdateAsync(string user, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task<IdentityResult> IUserStore<string>.DeleteAsync(string user, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    Task<string?> IUserStore<string>.FindByNameAsync(string normalizedUserName, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
