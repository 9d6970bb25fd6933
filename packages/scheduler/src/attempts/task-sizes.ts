/** The estimated input bytes of each task of a stage. */
export class TaskSizes {
  readonly bytes: ArrayLike<number> | undefined;
  readonly #meanBytes: number;

  constructor(bytes?: Float64Array) {
    this.bytes = bytes;
    this.#meanBytes = bytes === undefined ? 0 : bytes.reduce((sum, size) => sum + size, 0) / bytes.length;
  }

  /**
   * Returns how many times longer than average a task may take because of its size. It is at least 1, because
   * small tasks have the same fixed costs.
   */
  allowanceOf(task: number): number {
    if (this.bytes === undefined || !(this.#meanBytes > 0)) return 1;
    return Math.max(1, this.bytes[task]! / this.#meanBytes);
  }
}
