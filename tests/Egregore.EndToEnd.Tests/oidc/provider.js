// An OpenID Connect provider for tests: node provider.js PORT. Any name signs in, with any password.
import Provider from 'oidc-provider';

const port = Number(process.argv[2]);
const client = {
  client_id: 'game',
  client_secret: 'the secret of the game',
  // A native client's redirect URI may have any port (RFC 8252), and the game's server starts later.
  application_type: 'native',
  redirect_uris: ['http://localhost/api/account/callback/test', 'http://127.0.0.1/api/account/callback/test'],
};

new Provider(`http://127.0.0.1:${port}`, {
  clients: [client],
  pkce: { required: () => true },
  claims: { openid: ['sub'], profile: ['name', 'groups'] },
  conformIdTokenClaims: false,
  findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, name: sub, groups: ['tester'] }) }),
}).listen(port, '127.0.0.1');
