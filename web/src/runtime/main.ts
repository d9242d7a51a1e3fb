// A bundle of its own, which /egregore.js loads with .NET. The two share no state, except through `Page`.
import type { Alias, CoreHost, Identity } from '../client/core';
import { toBase64, type ByteView } from '../interop/bytes';
import { setTransmit } from '../interop/carry';
import { cryptoRandom, cryptoVerify } from '../interop/crypto';
import { messageOf } from '../interop/errors';
import { kernelCall, kernelLoad, kernelOpen, kernelRun, kernelsFetch } from '../interop/kernel';
import {
  rtcClose,
  rtcConfigure,
  rtcDrain,
  rtcHideAddress,
  rtcLinks,
  rtcOffer,
  rtcSend,
  rtcSignal,
} from '../interop/rtc';
import type { Socket } from '../interop/socket';
import type { ThinCore } from '../thin/core';
import { bootTab } from './boot';
import { fromCdn } from './cdn';
import { storeImports } from './store';
import { RuntimeCore } from './core';
import type { Page } from './page';
import { rehearseStart, rehearseTakeOver } from './rehearsal';

export interface Runtime {
  /** Prepares .NET for a session in short tasks, so that the takeover does not freeze the page. */
  rehearse(thin: ThinCore, identity: Identity): Promise<void>;
  /** Creates the core for a world. The previous one must have stopped. */
  create(identity: Identity, host: CoreHost, socket: Socket): RuntimeCore;
}

/** Starts .NET, once in a page. Rejects with a sentence for the player. */
export async function boot(page: Page): Promise<Runtime> {
  let core: RuntimeCore;
  // The rehearsal comes before the first core. It has no socket, and opens no links.
  let socket: Socket | undefined;
  let alias: Alias | undefined;
  setTransmit(page.carry);
  rtcLinks().toHost = () => socket?.line?.openDatagrams?.();
  const kernels = kernelsFetch(
    page.game.kernels ?? [],
    (path) => `${page.folder}..${path}`,
    (address) => fromCdn(page.game, address),
  ).catch((error: unknown) => {
    throw new Error(`A kernel of the game did not load (${messageOf(error)}).`);
  });
  const tab = bootTab(page, {
    ...storeImports(() => alias ?? page),
    cryptoPublicKey: () => alias?.publicKey ?? page.playerKey(),
    cryptoSign: (bytes: ByteView) => (alias ?? page).sign(bytes.slice()).then(toBase64),
    cryptoRandom,
    cryptoVerify,
    kernelCall,
    kernelLoad,
    kernelOpen,
    kernelRun,
    rtcClose,
    rtcDrain,
    rtcOffer: (peer: string, connection: number) => (socket ? rtcOffer(peer, connection) : -1),
    rtcSend,
    rtcSignal,
    // The host of the WebSocket answers STUN.
    rtcConfigure: (urls: string, user: string, password: string, stunPort: number, relayOnly: boolean) =>
      rtcConfigure(
        stunPort && socket?.host ? `${urls}\nstun:${socket.host}:${stunPort}` : urls,
        user,
        password,
        relayOnly,
      ),
    socketDrain: (destination: ByteView) => core.queue.drain(destination),
    socketSend: (message: ByteView) => socket?.send(message.slice()),
  });
  const [booted] = await Promise.all([tab, kernels]);
  await rehearseStart(booted.tab, page.game);
  return {
    rehearse(thin, identity) {
      alias = identity.alias;
      return rehearseTakeOver(booted.tab, thin, identity);
    },
    create(identity, host, own) {
      [socket, alias] = [own, identity.alias];
      rtcLinks().ownIceServers = alias?.iceServers;
      if (core) core.isReplaced = true;
      if (page.options.hidesAddress) rtcHideAddress();
      return (core = new RuntimeCore(booted, identity, host));
    },
  };
}
