// The few helpers that all scenes share.
export const $ = (selector, parent = document) => parent.querySelector(selector);

export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

export const percent = (share) => `${Math.round(100 * share)} %`;

export async function until(isTrue) {
  while (!isTrue()) await sleep(50);
}

export function setText(selector, text, parent = document) {
  const element = $(selector, parent);
  if (element.textContent !== `${text}`) element.textContent = text;
}

export function fail(message) {
  setText('#problem', message);
  $('#scene').disabled = true;
}

/** Runs an action for each click. The button shows that it is busy, and an error appears beside it. */
export function onPress(button, action) {
  const error = Object.assign(document.createElement('small'), { role: 'alert' });
  button.onclick = async () => {
    if (button.ariaBusy) return;
    button.ariaBusy = 'true';
    error.remove();
    try {
      await action();
    } catch ({ message }) {
      error.textContent = message;
      button.after(error);
    }
    button.ariaBusy = null;
  };
}

/** A labelled bar, which `setBar` fills. */
export const bar = (id, label) => `<div class="bar" id="${id}"><span>${label}</span><b>–</b><i></i></div>`;

export function setBar(id, share, text) {
  $(`#${id}`).style.setProperty('--share', Math.min(1, share || 0));
  setText(`#${id} b`, text);
}

/** Loads another copy of the engine's client in an invisible frame, with a key of its own. */
export async function openClient(name, { identity = crypto.randomUUID(), runtime } = {}) {
  $(`iframe[name=${name}]`)?.remove();
  const frame = Object.assign(document.createElement('iframe'), { name, inert: true });
  frame.src = `client.html?identity=${identity}`;
  document.body.append(frame);
  await until(() => frame.contentWindow.client);
  await frame.contentWindow.client.load({ runtime });
  return frame.contentWindow.client;
}
