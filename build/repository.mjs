// The repository that packages name as their source.
import { spawnSync } from 'node:child_process';
import { inClone } from './system.mjs';

/** The clone's commit, and the web address of its origin. Each is empty if it is not known. */
export function findRepository() {
  return { url: webAddress(git('config', 'remote.origin.url')), commit: git('rev-parse', 'HEAD') };
}

/** A remote as an HTTPS address without credentials. It is empty for a folder, and for a host without a domain. */
export function webAddress(remote) {
  const form = /^(?:(?:https|ssh):\/\/(?:[^/]*@)?|[\w-]+@)([\w.-]+\.[a-z]+)[:/](?!\d+\/)(\w[\w./-]*?)(?:\.git)?\/?$/i;
  const [, host, path] = form.exec(remote) ?? [];
  return host ? `https://${host}/${path}` : '';
}

function git(...args) {
  const { status, stdout } = spawnSync('git', ['--git-dir', inClone('.git'), ...args], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}
