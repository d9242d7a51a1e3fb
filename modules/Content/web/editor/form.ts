import { ValueKind } from '../content_generated';
import { button, fileButton, h, labelOf, link, row } from '../dom';
import { leaves, reindex, withDefaults, type Fields, type Form, type Value } from '../fields';
import { change, type Binding, type Host } from './binding';
import { dialogEditor } from './dialog';
import { painter } from './painter';

const SLIDER_RANGE_MAX = 10_000;
const SINGLE_LINE_MAX = 100;

/** The controls for a record's fields. */
export function recordFields(host: Host, record: Form, values: Fields, prefix = ''): HTMLElement {
  const fields = record.fields.map((form) =>
    field({
      host,
      form,
      path: prefix + form.name,
      label: labelOf(form.name),
      value: values[form.name]!,
      set: (value) => (values[form.name] = value),
    }),
  );
  return h('div', { className: 'record' }, ...fields);
}

function field(binding: Binding, ...actions: HTMLElement[]): HTMLElement {
  const { host, form, path, label, value } = binding;
  const isIndex = form.kind === ValueKind.Number && form.editor !== '';
  if (form.isOptional && !isIndex)
    actions.push(
      link(value === null ? 'Set' : 'Clear', () => {
        change(binding, value === null ? withDefaults({ ...form, isOptional: false }) : null);
        host.render(path);
      }),
    );
  const view = h(
    'div',
    { className: `field ${ValueKind[form.kind].toLowerCase()}-field` },
    h('div', { className: 'caption' }, h('span', {}, label), ...actions),
    isIndex ? indexSelect(binding) : value !== null && control(binding),
    h('p', { className: 'problem' }),
  );
  view.dataset['path'] = path;
  if (form.fields.length > 0) Object.assign(view, { role: 'group', ariaLabel: label });
  return view;
}

function control(binding: Binding): HTMLElement {
  const { host, form, path, label: ariaLabel, value } = binding;
  switch (form.kind) {
    case ValueKind.Record:
      return recordFields(host, form, value as Fields, `${path}.`);
    case ValueKind.List:
      return list(binding);
    case ValueKind.Grid:
      return painter(binding);
    case ValueKind.Bytes:
      return file(binding);
    case ValueKind.Number:
      return number(binding);
    case ValueKind.Flag: {
      const box = h('input', { type: 'checkbox', ariaLabel, checked: value === true });
      box.onchange = () => change(binding, box.checked);
      return box;
    }
    case ValueKind.Choice: {
      const select = h(
        'select',
        { ariaLabel, value: value as string },
        ...form.options.map((name) => new Option(labelOf(name), name)),
      );
      select.onchange = () => change(binding, select.value);
      return select;
    }
    default: {
      if (form.editor === 'yarn') return dialogEditor(binding);
      const input = h(form.max > SINGLE_LINE_MAX ? 'textarea' : 'input', { ariaLabel, value: value as string });
      input.oninput = () => change(binding, input.value.trim().replace(/\s+/g, ' '), path);
      return input;
    }
  }
}

function number(binding: Binding): HTMLElement {
  const { form, label, path, value } = binding;
  const range = form.max - form.min;
  const bounds = { min: `${form.min}`, max: `${form.max}` };
  const fine = 10 ** Math.floor(Math.log10(range / 100));
  const input = h('input', {
    type: 'number',
    ariaLabel: label,
    ...bounds,
    step: form.isWhole ? '1' : 'any',
    value: `${value}`,
  });
  const slider = h('input', {
    type: 'range',
    ariaLabel: label,
    tabIndex: -1,
    ...bounds,
    step: `${form.isWhole ? 1 : fine}`,
    value: `${value}`,
  });
  for (const [from, to] of [
    [input, slider],
    [slider, input],
  ] as const)
    from.oninput = () => {
      to.value = from.value || '0';
      change(binding, Number(from.value), path);
    };
  return h('div', { className: 'number' }, input, range <= SLIDER_RANGE_MAX && slider);
}

/** Picks an element of another list by its first text, which may change meanwhile. */
function indexSelect(binding: Binding): HTMLElement {
  const { host, form, label } = binding;
  const select = h('select', { ariaLabel: label });
  const itemForm = host.form.fields.find(({ name }) => name === form.editor)!.fields[0]!;
  let selected = `${binding.value ?? ''}`;
  select.onchange = () => {
    selected = select.value;
    change(binding, selected === '' ? null : Number(selected));
  };
  host.onValidated.push(() => {
    if (document.activeElement === select && select.length > 0) return;
    const options = (host.draft.fields[form.editor] as Value[]).map((item, i) => {
      const text = leaves(itemForm, item).find(([{ kind }]) => kind === ValueKind.Text)?.[1] ?? '';
      return new Option(`${i + 1}. ${text}`.slice(0, 60), `${i}`);
    });
    select.replaceChildren(...(form.isOptional ? [new Option('None', '')] : []), ...options);
    select.value = selected;
  });
  return select;
}

function list({ host, form, path, label, value }: Binding): HTMLElement {
  const items = value as Value[];
  const itemForm = form.fields[0]!;
  const finish = (focus: number, move: (index: number) => number | null) => {
    host.draft.fields = reindex(host.form, host.draft.fields, path, move) as Fields;
    host.commit();
    host.render(`${path}.${focus}`);
  };
  const add = () => finish(items.push(withDefaults(itemForm)) - 1, (index) => index);
  const remove = (i: number) => {
    items.splice(i, 1);
    finish(Math.min(i, items.length - 1), (index) => (index === i ? null : index - Number(index > i)));
  };
  const moveUp = (i: number) => {
    items.splice(i - 1, 2, items[i]!, items[i - 1]!);
    finish(i - 1, (index) => (index === i ? i - 1 : index === i - 1 ? i : index));
  };
  const views = items.map((item, i) => {
    const name = `${label}: ${i + 1} of ${items.length}`;
    const action = (text: string, run: (i: number) => void) =>
      button(text, () => run(i), { className: 'link', ariaLabel: `${text}: ${name}` });
    return field(
      { host, form: itemForm, path: `${path}.${i}`, label: name, value: item, set: (next) => (items[i] = next) },
      ...(i > 0 ? [action('Move up', moveUp)] : []),
      action('Remove', remove),
    );
  });
  return h(
    'div',
    { className: 'record' },
    ...views,
    row(button(`Add to ${label.toLowerCase()}`, add, { disabled: items.length >= form.max })),
  );
}

function file(binding: Binding): HTMLElement {
  const { host, form, path, value } = binding;
  const status = h('span', { className: 'refusal', role: 'alert' });
  const choose = fileButton('Choose a file', '', status, (bytes) => {
    if (bytes.length > form.max) throw new Error(`The file has ${bytes.length} bytes; the limit is ${form.max}.`);
    change(binding, bytes);
    host.render(path);
  });
  return row(choose, `${(value as Uint8Array).length} bytes`, status);
}
