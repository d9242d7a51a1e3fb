import { account, join } from './egregore.js';

const byId = (id) => document.getElementById(id);
const me = await account();
const showAccount = () => (byId('who').textContent = me.problem ?? (me.isGuest ? 'guest' : `member ${me.roles}`));
me.onChange(showAccount);
showAccount();
byId('account').href = me.pageUrl;
byId('sign-in').onclick = () => me.signIn('test').catch(({ code }) => (byId('who').textContent = code));

try {
  const world = await join({
    token: new URLSearchParams(location.search).get('token') ?? undefined,
    private: location.search === '?private',
    onStatus: ({ code }) => code && (byId('state').textContent = code),
  });
  globalThis.world = world;
  world.onChange(() => (byId('state').textContent = `${world.members.get(world.self)?.wins} wins`));
  byId('win').onclick = () => world.win();
} catch ({ code }) {
  byId('state').textContent = code;
}
