/** Finds collisions among the files of `wholeFiles()`, whose names come from rows. */
import { FanfoldError } from "@fanfold/job";

export class OwnNames {
  readonly #plain: ReadonlySet<string>;
  /**
   * The earlier names that are prefixes of the current one. Only these can be a parent folder of a later
   * name.
   */
  readonly #beginnings: string[] = [];

  /** @param plain the names of the output's other files */
  constructor(plain: Iterable<string>) {
    this.#plain = new Set(plain);
  }

  /**
   * Must be called with the names in ascending order. `writers` is the number of rows with this name. @throws
   * `OUTPUT_NAME_INVALID`
   */
  check(name: string, writers: number): void {
    const beginnings = this.#beginnings;
    while (beginnings.length > 0 && !name.startsWith(beginnings.at(-1)!)) beginnings.pop();
    if (writers > 1 || this.#plain.has(name))
      throw collision(`${JSON.stringify(name)} is written ${Math.max(2, writers)} times`);
    const top = name.split("/")[0]!;
    const file = this.#plain.has(top) ? top : beginnings.find((each) => name[each.length] === "/");
    if (file !== undefined)
      throw collision(`${JSON.stringify(file)} is a file, and also a folder of ${JSON.stringify(name)}`);
    beginnings.push(name);
  }
}

function collision(problem: string): FanfoldError {
  const message = `wholeFiles(): ${problem}; each row needs a unique path`;
  return new FanfoldError("OUTPUT_NAME_INVALID", message, { details: { retry: "never" } });
}
