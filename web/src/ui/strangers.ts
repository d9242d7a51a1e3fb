import { linkWithStrangers } from '../interop/consent';
import { h } from './dom';

export function linkSwitch(): HTMLLabelElement {
  const box = h('input', { type: 'checkbox', checked: linkWithStrangers() });
  box.onchange = () => linkWithStrangers(box.checked);
  addEventListener('storage', () => (box.checked = linkWithStrangers()));
  const note = h('small', {}, 'You see their moves sooner, and they learn your IP address.');
  return h('label', { className: 'egregore-links' }, box, h('span', {}, 'Link directly with strangers ', note));
}
