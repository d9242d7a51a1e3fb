/** Creates an element. Strings become text, never markup; `false` is skipped. */
export function h<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]> = {},
  ...children: (Node | string | false)[]
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag);
  created.append(...children.filter((child) => child !== false));
  return Object.assign(created, properties);
}

export function button(
  text: string,
  press: () => unknown,
  properties: Partial<HTMLButtonElement> = {},
): HTMLButtonElement {
  return h('button', { type: 'button', onclick: () => void press(), ...properties }, text);
}
