import { button, download, fileButton, h, row } from '../dom';
import { joinNodes, locate, readYarn, renameNode, splitNodes, withOption } from '../formats/yarn';
import { change, viewState, type Binding } from './binding';
import { drawGraph } from './graph';

/** Edits a Yarn file as a graph, one node at a time. */
export function dialogEditor(binding: Binding): HTMLElement {
  const { host, form, path } = binding;
  const nodes = splitNodes(binding.value as string);
  const view = viewState(binding, { selected: 0 });
  const viewport = h('div', { className: 'viewport' });
  const title = h('input', { ariaLabel: 'Node title' });
  const body = h('textarea', { className: 'primary', ariaLabel: 'Node text', rows: 9, spellcheck: false });
  const target = h('select', { ariaLabel: 'Target of the option' });
  const status = h('p', { className: 'refusal', role: 'alert' });
  const save = (group?: string) => change(binding, joinNodes(nodes), group && `${path}/${view.selected}/${group}`);
  const highlight = () =>
    viewport.querySelectorAll('button').forEach((node, i) => (node.ariaPressed = String(i === view.selected)));
  const select = (index: number) => {
    view.selected = Math.min(index, nodes.length - 1);
    ({ title: title.value, body: body.value } = nodes[view.selected]!);
    highlight();
  };

  body.oninput = () => {
    nodes[view.selected]!.body = body.value;
    save('body');
  };
  title.oninput = () => {
    const isRenamed = renameNode(nodes, view.selected, title.value.trim());
    status.textContent = isRenamed ? '' : 'A title is one word that no other node has.';
    body.value = nodes[view.selected]!.body;
    if (isRenamed) save('title');
  };
  const addOption = button('Add an option', () => {
    let name = target.value;
    for (let i = nodes.length + 1; !name; i++) if (nodes.every((node) => node.title !== `Node${i}`)) name = `Node${i}`;
    if (!target.value) nodes.push({ title: name, body: 'Guide: Farewell.' });
    nodes[view.selected]!.body = body.value = withOption(body.value, name);
    save();
  });
  const remove = button('Remove the node', () => {
    nodes.splice(view.selected, 1);
    select(view.selected);
    save();
  });
  const load = fileButton('Import Yarn', '.yarn,.txt', status, (bytes) => {
    change(binding, readYarn(bytes, form.max));
    host.render(path);
  });

  host.onValidated.push((problems) => {
    viewport.replaceChildren(drawGraph(nodes, select));
    target.replaceChildren(
      new Option('to a new node', ''),
      ...nodes.map((node) => new Option(`to ${node.title}`, node.title)),
    );
    remove.disabled = nodes.length === 1;
    for (const { message } of problems)
      viewport.querySelectorAll('button')[locate(nodes, message)?.node ?? -1]?.classList.add('invalid');
    highlight();
  });
  host.reveal.set(path, ({ message }) => {
    const position = locate(nodes, message);
    if (!position) return;
    select(position.node);
    body.setSelectionRange(position.start, position.end);
  });
  select(view.selected);
  requestAnimationFrame(() => (viewport.scrollLeft = (viewport.scrollWidth - viewport.clientWidth) / 2));
  return h(
    'div',
    { className: 'dialog' },
    viewport,
    h(
      'div',
      { className: 'edit' },
      title,
      body,
      row(addOption, target, remove),
      row(
        load,
        button('Export Yarn', () => download('dialog.yarn', joinNodes(nodes))),
      ),
      status,
    ),
  );
}
