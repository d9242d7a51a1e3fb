// /modules/hosts.js, which /egregore.js loads for a room that a player hosts. See docs/internals/hosts.md.
import type { GameDescription } from '@web/src/client/description';
import type { HostsScript } from '@web/src/client/hosts';
import type { JoinOptions } from '@web/src/client/main';
import type { Progress } from '@web/src/client/progress';
import type { Device } from '@web/src/interop/device';
import { setFragment } from './address';
import { loadAlias } from './alias';
import { Hosted } from './hosted';
import { page } from './page';
import { claimPlayer, FIRST_PLAYER } from './players';
import { listSaves, readSave } from './saves';
import { FRAGMENT, newSecret, parseSecret } from './secret';
import { amongFriends, onDevice } from './venues';

/** A page is in one room at a time, and the next one may need the same files. */
let previous: Promise<Hosted | void> = Promise.resolve();

export function connect(device: Device): HostsScript {
  const use = async (game: GameDescription) => {
    const { address, error, storeOf } = device;
    Object.assign(page, { address, error, game, owner: (await loadAlias(storeOf(FIRST_PLAYER))).self });
  };
  return {
    open(game, options, progress) {
      const opening = previous.then(async (hosted) => {
        await hosted?.close();
        await use(game);
        progress.signal.throwIfAborted();
        return open(device, options, progress);
      });
      previous = opening.catch(() => {});
      return opening;
    },
    listSaves: (game) => use(game).then(listSaves),
    downloadSave: (slot, game) => use(game).then(async () => new Blob([await readSave(slot)])),
  };
}

async function open(device: Device, options: JoinOptions, progress: Progress): Promise<Hosted> {
  const invited = options.host === 'device' ? null : invitationOf(options);
  if (!invited) check(options);
  page.hidesAddress ||= !!options.hideAddress;
  const secret = invited ?? (options.host === 'friends' ? newSecret() : null);
  const hosted = new Hosted(secret, progress, options.hostUi);
  progress.begin(invited ? 'Looking for the host…' : 'Starting the room on this device…');
  try {
    const player = secret ? await claimPlayer(secret, hosted.ended) : FIRST_PLAYER;
    Object.assign(page, await loadAlias(device.storeOf(player)));
    await hosted.open((listener) =>
      secret ? amongFriends(secret, !invited, options, listener) : onDevice(options, listener),
    );
  } catch (error) {
    await hosted.close();
    throw error;
  }
  progress.signal.addEventListener('abort', () => void hosted.close());
  if (progress.signal.aborted) await hosted.close();
  progress.signal.throwIfAborted();
  return hosted;
}

function invitationOf({ invitation }: JoinOptions): string | null {
  if (invitation === undefined && !location.hash.startsWith(FRAGMENT)) return null;
  const secret = parseSecret(invitation ?? location.hash);
  if (secret) return secret;
  if (invitation === undefined) setFragment('');
  throw page.error('bad-room-name', 'That is not a whole invitation. Its code has 20 letters and digits.');
}

function check({ host = 'device', match, token }: JoinOptions): void {
  if (host !== 'device' && host !== 'friends')
    throw page.error('bad-arguments', `host is '${host}'; it must be server, device or friends.`);
  if (match) throw page.error('no-server', 'Matchmaking needs a server. Join without match to play without one.');
  if (token !== undefined)
    throw page.error('no-server', 'Accounts need a server. Join without token to play without one.');
}
