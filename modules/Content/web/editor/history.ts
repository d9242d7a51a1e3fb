const STEPS_MAX = 200;

/** Undo and redo over copies of a state. */
export class History<T> {
  #states: T[] = [];
  #index = -1;
  #group = '';

  /** Consecutive changes of one group, such as the keystrokes in a field, are one step. */
  push(state: T, group = ''): void {
    const retainedCount = group && group === this.#group ? this.#index : this.#index + 1;
    this.#states = [...this.#states.slice(0, retainedCount).slice(-STEPS_MAX), structuredClone(state)];
    this.#index = this.#states.length - 1;
    this.#group = group;
  }

  canMove(step: -1 | 1): boolean {
    return this.#index + step in this.#states;
  }

  /** Undoes (-1) or redoes (1) a step. Returns null if there is none. */
  move(step: -1 | 1): T | null {
    if (!this.canMove(step)) return null;
    this.#group = '';
    this.#index += step;
    return structuredClone(this.#states[this.#index]!);
  }
}
