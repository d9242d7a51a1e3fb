import { element, h, link } from '../dom';
import type { Problem, Reply } from '../wire';
import type { Host } from './binding';

const fields = element('editor-fields');

/** Shows each problem at its field, and in a list whose entries lead there. */
export function showProblems(host: Host, problems: Problem[]): void {
  for (const note of fields.querySelectorAll('.problem')) note.replaceChildren();
  for (const control of fields.querySelectorAll('[aria-invalid]')) control.ariaInvalid = null;
  for (const { path, message } of problems) {
    const field = fieldAt(path);
    field?.lastElementChild!.append(`${message} `);
    if (field && field.role !== 'group') controlOf(field)?.setAttribute('aria-invalid', 'true');
  }
  const reveal = (problem: Problem) => {
    focusField(problem.path);
    host.reveal.get(fieldAt(problem.path)?.dataset['path'] ?? '')?.(problem);
  };
  element('problems').replaceChildren(
    ...problems.map((problem) =>
      h(
        'li',
        {},
        link(problem.message, () => reveal(problem)),
      ),
    ),
  );
  for (const listener of host.onValidated) listener(problems);
}

export function showBudgets(budgets: Reply['budgets']): void {
  const meters = budgets.map(({ label, used, max }) =>
    h(
      'label',
      { className: used > max ? 'over' : '' },
      `${label}: ${used} of ${max}`,
      h('meter', { max: Math.max(max, used), low: max, high: max, optimum: 0, value: used }),
    ),
  );
  element('budgets').replaceChildren(...meters);
}

export function focusField(path: string): void {
  controlOf(fieldAt(path) ?? fields.querySelector('.field')!)?.focus();
}

function controlOf(field: Element): HTMLElement | null {
  return (
    field.querySelector<HTMLElement>('.primary') ??
    field.querySelector('input:not([hidden]), select, textarea, button:not(.link)') ??
    field.querySelector('button')
  );
}

/** The innermost field that contains a path. */
function fieldAt(path: string): HTMLElement | undefined {
  return [...fields.querySelectorAll<HTMLElement>('[data-path]')].findLast(({ dataset }) =>
    `${path}.`.startsWith(`${dataset['path']}.`),
  );
}
