// A diagram of the two routes between Ada and Bob.
import { $ } from './ui.js';

export const routes = `
  <svg class="routes" viewBox="0 0 320 104" role="img" aria-label="The routes between Ada, Bob and the server">
    <path id="server-route" d="M30 78L160 18L290 78" />
    <path id="direct-route" d="M30 78H290" />
    <rect x="122" y="3" width="76" height="30" rx="8" /><text x="160" y="23">Server</text>
    <circle cx="30" cy="78" r="22" /><text x="30" y="83">Ada</text>
    <circle cx="290" cy="78" r="22" /><text x="290" y="83">Bob</text>
    <text x="160" y="98">direct link</text>
  </svg>`;

export function showRoutes({ server, direct }) {
  $('#server-route').classList.toggle('open', server);
  $('#direct-route').classList.toggle('open', direct);
}
