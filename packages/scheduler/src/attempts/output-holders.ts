/**
 * An index from each worker to the tasks whose outputs it holds, so that handling a worker's death does not
 * scan the whole stage. Each worker has a doubly linked list, stored in two arrays.
 */
const none = -1;

export class OutputHolders {
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  readonly #holder: (string | undefined)[];
  readonly #first: Map<string, number> = new Map();

  constructor(tasks: number) {
    this.#next = new Int32Array(tasks).fill(none);
    this.#previous = new Int32Array(tasks).fill(none);
    this.#holder = new Array(tasks).fill(undefined);
  }

  /** Records the only holder of a task's output. */
  set(task: number, workerId: string): void {
    this.clear(task);
    const first = this.#first.get(workerId) ?? none;
    this.#holder[task] = workerId;
    this.#next[task] = first;
    this.#previous[task] = none;
    if (first !== none) this.#previous[first] = task;
    this.#first.set(workerId, task);
  }

  /** Records that a task has no output. */
  clear(task: number): void {
    const workerId = this.#holder[task];
    if (workerId === undefined) return;
    const next = this.#next[task]!;
    const previous = this.#previous[task]!;
    if (next !== none) this.#previous[next] = previous;
    if (previous !== none) this.#next[previous] = next;
    else if (next !== none) this.#first.set(workerId, next);
    else this.#first.delete(workerId);
    this.#holder[task] = undefined;
  }

  holderOf(task: number): string | undefined {
    return this.#holder[task];
  }

  /** Returns the tasks whose outputs a worker holds, in ascending order. */
  tasksOf(workerId: string): number[] {
    const tasks: number[] = [];
    for (let task = this.#first.get(workerId) ?? none; task !== none; task = this.#next[task]!)
      tasks.push(task);
    return tasks.sort((a, b) => a - b);
  }

  /** Returns whether the worker holds an output whose task passes the test. */
  some(workerId: string, test: (task: number) => boolean): boolean {
    for (let task = this.#first.get(workerId) ?? none; task !== none; task = this.#next[task]!)
      if (test(task)) return true;
    return false;
  }

  /** Returns how many outputs the worker holds. */
  countOf(workerId: string): number {
    return this.tasksOf(workerId).length;
  }

  /** Whether the worker holds any output. */
  has(workerId: string): boolean {
    return this.#first.has(workerId);
  }

  workerIds(): string[] {
    return [...this.#first.keys()];
  }
}
